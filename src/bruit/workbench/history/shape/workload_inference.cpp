#include "bruit/workbench/history/shape/workload_inference.h"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <initializer_list>
#include <optional>
#include <set>
#include <vector>

#include "bruit/workbench/basics/phrases.h"
#include "bruit/workbench/history/compressed_input.h"
#include "bruit/workbench/history/history_io.h"
#include "bruit/workbench/history/reading/op_reader.h"

namespace bruit::workbench {
namespace {

// Collects the names of operations and micro-operations, and the types of the values read.
class OperationSurvey final : public OpReader {
 public:
  OperationSurvey(std::istream& in, std::string_view file)
      : OpReader(in, file, Form::survey, txn_history_entries_max) {
    read_all();
  }

  // The workloads for which the history has evidence.
  std::set<AnyWorkload> candidates() const {
    std::set<AnyWorkload> found = candidates_of_maelstrom();
    if (!found.empty()) return found;
    if (has(functions_, {"transfer"})) found.insert(JepsenWorkload::bank);
    if (has(functions_, {"acquire", "release"})) found.insert(JepsenWorkload::mutex);
    if (has(functions_, {"enqueue", "dequeue"})) found.insert(JepsenWorkload::queue);
    return found;
  }

  // Whether the checker of some workload understands every operation.
  bool fits_a_checker() const {
    const auto is_known_step = [](const std::string& name) { return name == "r"; };
    if (candidates().empty() && !std::ranges::all_of(micro_ops_, is_known_step)) return false;
    return std::ranges::any_of(all_workloads(), [&](AnyWorkload workload) {
      return std::ranges::all_of(
          functions_, [&](const std::string& f) { return is_operation_of(workload, f); });
    });
  }

  std::vector<std::string> functions() const {
    std::vector<std::string> names;
    names.reserve(functions_.size());
    for (const std::string& name : functions_) names.push_back(":" + name);
    return names;
  }

 private:
  using Names = std::set<std::string, std::less<>>;

  std::set<AnyWorkload> candidates_of_maelstrom() const {
    std::set<AnyWorkload> found;
    if (has(functions_, {"broadcast"})) found.insert(Workload::broadcast);
    if (has(functions_, {"echo"})) found.insert(Workload::echo);
    if (has(functions_, {"generate"})) found.insert(Workload::unique_ids);
    if (has(functions_, {"write", "cas"})) found.insert(Workload::lin_kv);
    if (has(functions_, {"send", "poll"}) || has(micro_ops_, {"send", "poll"})) {
      found.insert(Workload::kafka);
    }
    if (has(micro_ops_, {"append"})) found.insert(Workload::txn_list_append);
    if (has(micro_ops_, {"w"})) found.insert(Workload::txn_rw_register);
    if (!has(functions_, {"add"})) return found;
    // If no read returned anything, no checker can confirm an addition.
    const bool reads_nothing = found.empty() && has(functions_, {"read"}) && !reads_other_;
    if (reads_collection_ || reads_nothing) found.insert(Workload::g_set);
    if (reads_number_) found.insert(adds_negative_ ? Workload::pn_counter : Workload::g_counter);
    return found;
  }

  static bool has(const Names& names, std::initializer_list<std::string_view> wanted) {
    return std::any_of(wanted.begin(), wanted.end(),
                       [&](std::string_view name) { return names.contains(name); });
  }
  static void remember(Names& names, std::string_view name) {
    constexpr std::size_t names_max = 1000;
    if (names.size() < names_max && !names.contains(name)) names.emplace(name);
  }

  void begin_op() override { value_ = {}; }
  void take_value(const Fields& /*fields*/) override { value_ = text_.take_form(); }
  void take_other(std::string_view /*key*/, const Fields& /*fields*/) override {
    text_.take_form();
  }

  void add_op(const Entry& entry) override {
    if (entry.process.is_nemesis()) return;
    const std::string_view f = entry.f.empty() ? "txn" : entry.f;
    remember(functions_, f);
    if (value_.empty()) return;
    const char first = value_.front();
    if (f == "txn") note_micro_ops();
    if (f == "add" && first == '-') adds_negative_ = true;
    if (f != "read" || entry.type != OpType::ok) return;
    if (first == '[' || first == '(' || first == '#') reads_collection_ = true;
    if (first == '-' || (first >= '0' && first <= '9')) reads_number_ = true;
    if (value_ != "nil") reads_other_ = true;
  }

  void note_micro_ops() {
    const char* const end = text_.position();
    text_.go_to(value_.data());
    if (text_.take_opening() != '\0') {
      for (text_.skip_space(); text_.peek() == '[' || text_.peek() == '('; text_.skip_space()) {
        const std::string_view mop = text_.take_form();
        const std::size_t begin = std::min(mop.find_first_not_of("[(:\" \t\r\n"), mop.size());
        remember(micro_ops_, mop.substr(begin, mop.find_first_of("\", \t\r\n])", begin) - begin));
      }
    }
    text_.go_to(end);
  }

  std::string_view value_;
  Names functions_;
  Names micro_ops_;
  bool reads_collection_ = false;
  bool reads_number_ = false;
  bool reads_other_ = false;  // than nil
  bool adds_negative_ = false;
};

std::string describe_ambiguity(const OperationSurvey& survey) {
  const std::string functions = enumerate(survey.functions());
  std::vector<std::string> names;
  for (const AnyWorkload workload : survey.candidates())
    names.emplace_back(workload_name(workload));
  if (survey.fits_a_checker()) {
    return fmt::format(
        "cannot infer the workload: its operations ({}) {}. Name it with `bruit check -w`",
        functions, names.empty() ? "do not identify one" : "belong to " + enumerate(names));
  }
  if (!names.empty()) {
    return fmt::format(
        "cannot infer the workload: its operations ({}) belong to {}, and bruit has no checker for "
        "their combination. Put each workload in a file of its own",
        functions, enumerate(names));
  }
  return fmt::format(
      "bruit has no checker for this workload, whose operations are {}. `bruit check --help` lists "
      "the workloads and their operations",
      functions);
}

}  // namespace

AnyWorkload infer_workload(const std::string& path) {
  try {
    const auto in = open_input(path);
    const OperationSurvey survey(*in, path);
    const std::set<AnyWorkload> candidates = survey.candidates();
    if (candidates.size() == 1) return *candidates.begin();
    if (survey.functions().empty()) {
      throw HistoryError(path, 0,
                         "the history has no client operations, so there is nothing to check");
    }
    throw HistoryError(path, 0, describe_ambiguity(survey));
  } catch (const InputError& error) {
    throw HistoryError(path, 0, error.what());
  }
}

}  // namespace bruit::workbench

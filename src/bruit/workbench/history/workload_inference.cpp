#include "bruit/workbench/history/workload_inference.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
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
  std::set<Workload> candidates() const {
    std::set<Workload> found;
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
    if (reads_collection_) found.insert(Workload::g_set);
    if (reads_number_) found.insert(adds_negative_ ? Workload::pn_counter : Workload::g_counter);
    return found;
  }

  std::vector<std::string> functions() const {
    std::vector<std::string> names;
    names.reserve(functions_.size());
    for (const std::string& name : functions_) names.push_back(":" + name);
    return names;
  }

 private:
  using Names = std::set<std::string, std::less<>>;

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
  bool adds_negative_ = false;
};

std::string describe_ambiguity(const OperationSurvey& survey) {
  const std::vector<std::string> functions = survey.functions();
  std::vector<std::string> names;
  for (const Workload workload : survey.candidates()) names.emplace_back(to_string(workload));
  return fmt::format("its operations ({}) {}", enumerate(functions),
                     names.empty() ? "do not identify one" : "belong to " + enumerate(names));
}

}  // namespace

std::span<const std::string_view> operations_of(Workload workload) {
  static constexpr std::array<std::string_view, 3> set = {"broadcast", "add", "read"};
  static constexpr std::array<std::string_view, 2> counter = {"add", "read"};
  static constexpr std::array<std::string_view, 1> echo = {"echo"};
  static constexpr std::array<std::string_view, 1> unique_ids = {"generate"};
  static constexpr std::array<std::string_view, 3> registers = {"read", "write", "cas"};
  static constexpr std::array<std::string_view, 7> log = {
      "send", "poll", "txn", "assign", "subscribe", "crash", "debug-topic-partitions"};
  static constexpr std::array<std::string_view, 1> transactions = {"txn"};
  switch (workload) {
    case Workload::broadcast:
    case Workload::g_set:
      return set;
    case Workload::g_counter:
    case Workload::pn_counter:
      return counter;
    case Workload::echo:
      return echo;
    case Workload::unique_ids:
      return unique_ids;
    case Workload::lin_kv:
      return registers;
    case Workload::kafka:
      return log;
    case Workload::txn_list_append:
    case Workload::txn_rw_register:
      return transactions;
  }
  return {};
}

Workload infer_workload(const std::string& path) {
  try {
    const auto in = open_input(path);
    const OperationSurvey survey(*in, path);
    const std::set<Workload> candidates = survey.candidates();
    if (candidates.size() == 1) return *candidates.begin();
    if (survey.functions().empty()) {
      throw HistoryError(path, 0,
                         "the history has no client operations, so there is nothing to check");
    }
    throw HistoryError(path, 0,
                       fmt::format("cannot infer the workload: {}. Name it with `bruit check -w`",
                                   describe_ambiguity(survey)));
  } catch (const InputError& error) {
    throw HistoryError(path, 0, error.what());
  }
}

}  // namespace bruit::workbench

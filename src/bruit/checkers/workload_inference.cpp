#include "bruit/checkers/workload_inference.h"

#include <fmt/format.h>

#include <algorithm>
#include <vector>

#include "bruit/basics/phrases.h"
#include "bruit/checkers/history/compressed_input.h"
#include "bruit/checkers/history/history_io.h"
#include "bruit/checkers/history/reading/op_reader.h"
#include "bruit/checkers/table.h"

namespace bruit::workbench {
namespace {

// Collects the names of operations and micro-operations, and the types of the values read.
class OperationSurvey final : public OpReader {
 public:
  OperationSurvey(std::istream& in, std::string_view file, const Renaming& renamed)
      : OpReader(in, file, Form::survey, txn_history_entries_max, renamed) {
    read_all();
  }

  // The checkers for which the history has the strongest evidence.
  std::vector<const Checker*> candidates() const {
    std::vector<const Checker*> found;
    Fit best = Fit::possible;
    for (const Checker& checker : all_checkers()) {
      const Fit fit = checker.fit == nullptr ? Fit::none : checker.fit(survey_);
      if (fit > best) found.clear();
      best = std::max(best, fit);
      if (fit == best) found.push_back(&checker);
    }
    return found;
  }

  // Whether the checker of some workload understands every operation.
  bool fits_a_checker() const {
    const auto is_known_step = [](const std::string& name) { return name == "r"; };
    if (candidates().empty() && !std::ranges::all_of(survey_.micro_ops, is_known_step))
      return false;
    return std::ranges::any_of(all_checkers(), [&](const Checker& checker) {
      return std::ranges::all_of(survey_.operations, [&](const std::string& f) {
        return is_among(checker.operations, f);
      });
    });
  }

  std::vector<std::string> functions() const {
    std::vector<std::string> names;
    names.reserve(survey_.operations.size());
    for (const std::string& name : survey_.operations) names.push_back(":" + name);
    return names;
  }

 private:
  static void remember(Survey::Names& names, std::string_view name) {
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
    remember(survey_.operations, f);
    if (value_.empty()) return;
    const char first = value_.front();
    if (f == "txn") note_micro_ops();
    if (f == "add" && first == '-') survey_.adds_negative = true;
    if (f != "read" || entry.type != OpType::ok) return;
    if (first == '[' || first == '(' || first == '#') survey_.reads_collection = true;
    if (first == '-' || (first >= '0' && first <= '9')) survey_.reads_number = true;
    if (value_ != "nil") survey_.reads_anything = true;
  }

  void note_micro_ops() {
    const char* const end = text_.position();
    text_.go_to(value_.data());
    if (text_.take_opening() != '\0') {
      for (text_.skip_space(); text_.peek() == '[' || text_.peek() == '('; text_.skip_space()) {
        const std::string_view mop = text_.take_form();
        const std::size_t begin = std::min(mop.find_first_not_of("[(:\" \t\r\n"), mop.size());
        remember(survey_.micro_ops,
                 mop.substr(begin, mop.find_first_of("\", \t\r\n])", begin) - begin));
      }
    }
    text_.go_to(end);
  }

  std::string_view value_;
  Survey survey_;
};

std::string describe_ambiguity(const OperationSurvey& survey) {
  const std::string functions = enumerate(survey.functions());
  std::vector<std::string> names;
  for (const Checker* checker : survey.candidates()) names.emplace_back(checker->name);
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
      "the workloads and their operations, and --rename maps other names to those",
      functions);
}

}  // namespace

const Checker& infer_workload(const std::string& path, const Renaming& renamed) {
  try {
    const auto in = open_input(path);
    const OperationSurvey survey(*in, path, renamed);
    const std::vector<const Checker*> candidates = survey.candidates();
    if (candidates.size() == 1) return *candidates.front();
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

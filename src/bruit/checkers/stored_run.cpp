#include "bruit/checkers/stored_run.h"

#include <fmt/format.h>

#include <cstdlib>
#include <string>
#include <system_error>
#include <utility>
#include <variant>
#include <vector>

#include "bruit/basics/excerpt.h"
#include "bruit/basics/phrases.h"
#include "bruit/checkers/history/history_io.h"
#include "bruit/checkers/history/run_settings.h"
#include "bruit/checkers/model_remark.h"

namespace bruit::workbench {
namespace {

AvailabilityGoal logged_availability(const std::string& text,
                                     const std::filesystem::path& directory) {
  if (text == "total") return TotalAvailability{};
  char* end = nullptr;
  const double fraction = std::strtod(text.c_str(), &end);
  if (!text.empty() && *end == '\0' && fraction >= 0 && fraction <= 1)
    return AvailabilityFraction{fraction};
  throw HistoryError(
      directory.string(), 0,
      fmt::format("the run's --availability {} is neither `total` nor a fraction from 0 to 1",
                  excerpt(text)));
}

// Returns a note on the models and their source.
std::string take_models(const RunSettings& settings, JudgeOptions& options) {
  const char* source = "as set by --consistency-models";
  if (!options.models) {
    options.models = settings.models.value_or("strict-serializable");
    source = settings.models || settings.has_command_line
                 ? "as in the run"
                 : "the default, because the run does not record its model; choose another with "
                   "--consistency-models";
  }
  return fmt::format("Transactions are checked against {}, {}.", *options.models, source);
}

bool is_failure(const Edn& results) {
  const Edn* const valid = results.at("valid?");
  return valid != nullptr && *valid == Edn(false);
}

// The sections of failed results that this check does not replace, such as ":fence". It has its own
// :stats and :availability. It replaces :workload if it has the run's checker, or if the user chose
// the rules.
std::vector<std::string> unexplained_failures(const Edn& stored, const JudgeOptions& given,
                                              const RunSettings& settings) {
  if (!is_failure(stored)) return {};
  const bool replaces_workload = settings.is_of_maelstrom || given.models || given.initial_value ||
                                 given.total_amount || given.negative_balances;
  const bool ignores_others = given.workload_only && stored.at("workload") != nullptr;
  std::vector<std::string> names;
  bool has_failed_section = false;
  for (const auto& [name, section] : stored.get_if<EdnMap>()->entries) {
    if (!is_failure(section)) continue;
    has_failed_section = true;
    if (name.is_keyword("stats") || name.is_keyword("availability")) continue;
    if (name.is_keyword("workload") ? !replaces_workload : !ignores_others)
      names.push_back(excerpt(to_string(name)));
  }
  if (!has_failed_section) names.emplace_back("results.edn");
  return names;
}

// The run's own checkers may have had stricter rules, which a history does not record.
void doubt_valid_verdict(Judgement& judgement, const std::vector<std::string>& failures,
                         bool is_complete) {
  EdnMap& results = *judgement.results.get_if<EdnMap>();
  if (failures.empty() || *results.find("valid?") != Edn(true)) return;
  const Edn unknown = to_edn(Validity::unknown);
  results.entries.insert(results.entries.end() - 1,
                         {Edn::keyword("stored"),
                          Edn::map({{"valid?", unknown},
                                    {"failures", EdnVector{{failures.begin(), failures.end()}}}})});
  results.set("valid?", unknown);
  judgement.words += fmt::format(
      "The verdict is unknown: the run has stored a failure in {}, which bruit could not "
      "reproduce. Give the run's rules as flags{}, or check the history file "
      "alone.\n",
      enumerate(failures), is_complete ? "" : ", such as --complete");
}

Judgement judge_directory(const std::filesystem::path& directory, JudgeOptions& options) {
  const auto history = find_history(directory);
  if (!history) {
    throw HistoryError(
        directory.string(), 0,
        "the directory has no history.edn or history.txt; expected the directory of one "
        "run, such as store/latest");
  }
  Sentences notes;
  Edn results;
  bool has_unreadable_failure = false;
  try {
    results = read_stored_results(directory);
  } catch (const HistoryError& error) {
    // Jepsen may print exceptions that are not EDN. The history can be checked all the same.
    notes.push_back(fmt::format("The stored results are ignored: {}", error.what()));
    has_unreadable_failure = stored_results_end_invalid(directory);
  }
  const RunSettings settings = read_run_settings(directory, results);
  const std::vector<std::string> failures = has_unreadable_failure
                                                ? std::vector<std::string>{"results.edn"}
                                                : unexplained_failures(results, options, settings);
  options.is_of_maelstrom = settings.is_of_maelstrom;
  if (settings.availability && std::holds_alternative<NoAvailabilityGoal>(options.availability))
    options.availability = logged_availability(*settings.availability, directory);
  if (options.workload.empty() && settings.workload)
    options.workload = to_string(*settings.workload);
  const std::string history_path = history->string();
  const Checker& checker = choose_checker(history_path, options);
  if (checker.transactions) {
    options.workload = checker.name;
    notes.push_back(take_models(settings, options));
  }
  if (settings.total_amount && !options.total_amount && is_among(checker.flags, "--total-amount")) {
    options.total_amount = settings.total_amount;
    notes.push_back(fmt::format("The expected total is {}, as in the run.", *options.total_amount));
  }
  Judgement judgement = judge_history_file(history_path, options, checker);
  doubt_valid_verdict(judgement, failures, options.complete);
  judgement.notes.insert(judgement.notes.begin(), notes.begin(), notes.end());
  judgement.stored_results = std::move(results);
  return judgement;
}

}  // namespace

Judgement judge_history_or_run(const std::filesystem::path& path, JudgeOptions options) {
  std::error_code ignored;
  Judgement judgement = std::filesystem::is_directory(path, ignored)
                            ? judge_directory(path, options)
                            : judge_history_file(path.string(), options);
  std::string remark = options.models ? remark_on_models(*options.models) : std::string();
  if (!remark.empty()) judgement.notes.push_back(std::move(remark));
  return judgement;
}

}  // namespace bruit::workbench

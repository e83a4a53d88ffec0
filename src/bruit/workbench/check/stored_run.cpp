#include "bruit/workbench/check/stored_run.h"

#include <fmt/format.h>

#include <cstdlib>
#include <string>
#include <system_error>
#include <utility>
#include <variant>

#include "bruit/workbench/basics/excerpt.h"
#include "bruit/workbench/check/model_remark.h"
#include "bruit/workbench/history/history_io.h"
#include "bruit/workbench/history/run_settings.h"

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
  try {
    results = read_stored_results(directory);
  } catch (const HistoryError& error) {
    // Jepsen may print exceptions that are not EDN. The history can be checked all the same.
    notes.push_back(fmt::format("The stored results are ignored: {}", error.what()));
  }
  const RunSettings settings = read_run_settings(directory, results);
  options.is_of_maelstrom = settings.is_of_maelstrom;
  if (settings.availability && std::holds_alternative<NoAvailabilityGoal>(options.availability))
    options.availability = logged_availability(*settings.availability, directory);
  if (options.workload.empty() && settings.workload)
    options.workload = to_string(*settings.workload);
  const Checker& checker = choose_checker(history->string(), options);
  if (checker.transactions) {
    options.workload = checker.name;
    notes.push_back(take_models(settings, options));
  }
  Judgement judgement = judge_history_file(history->string(), options, checker);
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

#include "bruit/cli/stored/history_check.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <CLI/Error.hpp>
#include <string>
#include <system_error>
#include <vector>

#include "bruit/cli/flags/test_flags.h"
#include "bruit/workbench/history/history_io.h"
#include "bruit/workbench/history/run_settings.h"
#include "bruit/workbench/history/shape/workload_inference.h"
#include "bruit/workbench/verdict/model_remark.h"

namespace bruit::cli {
namespace {

std::string check_recorded_workload(const std::string& name) {
  return workbench::parse_any_workload(name) ? "" : workbench::describe_missing_workload(name);
}

// A shell removes quotes, so a bare word is a string. JSON's null is nil.
workbench::Edn parse_initial_value(const std::string& text) {
  try {
    workbench::Edn value = workbench::parse_edn(text);
    if (value.get_if<workbench::EdnSymbol>() == nullptr) return value;
    return text == "null" ? workbench::Edn() : workbench::Edn(text);
  } catch (const workbench::EdnError& error) {
    throw CLI::ValidationError(
        "--initial-value",
        fmt::format("expected one EDN value, such as 0, :a or '\"a b\"': {}", error.problem()));
  }
}

// The history of a run, and the settings that the run supplies.
std::filesystem::path resolve_run(const std::filesystem::path& directory,
                                  workbench::JudgeOptions& options,
                                  std::vector<std::string>& notes) {
  const auto history = workbench::find_history(directory);
  if (!history) {
    throw workbench::HistoryError(
        directory.string(), 0,
        "the directory has no history.edn or history.txt; expected the directory of one "
        "run, such as store/latest");
  }
  workbench::Edn results;
  try {
    results = workbench::read_stored_results(directory);
  } catch (const workbench::HistoryError& error) {
    // Jepsen may print exceptions that are not EDN. The history can be checked all the same.
    notes.push_back(fmt::format("The stored results are ignored: {}", error.what()));
  }
  const workbench::RunSettings settings = workbench::read_run_settings(directory, results);
  options.is_of_maelstrom = settings.is_of_maelstrom;
  if (settings.availability) options.availability = parse_availability(*settings.availability);
  if (options.workload.empty() && settings.workload)
    options.workload = to_string(*settings.workload);
  const auto workload = workbench::parse_workload(
      options.workload.empty()
          ? workbench::workload_name(workbench::infer_workload(history->string()))
          : options.workload);
  if (!workload || !has_transactions(*workload)) return *history;
  options.workload = to_string(*workload);
  const char* source = "as set by --consistency-models";
  if (!options.models) {
    options.models = settings.models.value_or("strict-serializable");
    source = settings.models || settings.has_command_line
                 ? "as in the run"
                 : "the default, because the run does not record its model; choose another with "
                   "--consistency-models";
  }
  notes.push_back(fmt::format("Transactions are checked against {}, {}.", *options.models, source));
  return *history;
}

}  // namespace

void add_check_flags(CLI::App& command, CheckFlags& flags) {
  command
      .add_option("-w,--workload", flags.options.workload,
                  fmt::format("Use the checker of this workload: {}. Default: the run's workload, "
                              "or the one that the operations identify",
                              fmt::join(workbench::all_workload_names(), ", ")))
      ->check(check_recorded_workload, "");
  command.add_option("--consistency-models", flags.options.models,
                     "Check transactions against these models, separated by commas. Default: the "
                     "run's models, or strict-serializable");
  command
      .add_option_function<std::string>(
          "--initial-value",
          [&flags](const std::string& text) {
            flags.options.initial_value = parse_initial_value(text);
          },
          "Start each register with this value, in EDN. Default: empty")
      ->type_name("VALUE");
  command
      .add_option("--total-amount", flags.options.total_amount,
                  "Expect this total in each read of a bank. Default: the total of its first read")
      ->type_name("N");
  command.add_flag("--negative-balances", flags.options.negative_balances,
                   "Allow overdrafts in a bank");
  command.add_flag("--complete", flags.options.complete,
                   "Also check what Maelstrom ignores, such as stale register reads and counter "
                   "reads out of bounds. A check that compared nothing is then unknown");
  command.add_flag("--workload-only", flags.options.workload_only,
                   "Let the workload's checker alone decide, as Knossos and Elle do: ignore :stats "
                   "and :availability");
  command.add_option(
      "--availability", flags.availability,
      "Require this share of operations to succeed: total, or a fraction from 0 to 1");
}

workbench::Judgement check_history_or_run(const std::filesystem::path& path,
                                          const CheckFlags& flags) {
  workbench::JudgeOptions options = flags.options;
  std::vector<std::string> notes;
  std::error_code ignored;
  const std::filesystem::path history =
      std::filesystem::is_directory(path, ignored) ? resolve_run(path, options, notes) : path;
  if (!flags.availability.empty()) options.availability = parse_availability(flags.availability);
  workbench::Judgement judgement = workbench::judge_history_file(history.string(), options);
  judgement.notes.insert(judgement.notes.begin(), notes.begin(), notes.end());
  const std::string remark =
      options.models ? workbench::remark_on_models(*options.models) : std::string();
  if (!remark.empty()) judgement.notes.push_back(remark);
  return judgement;
}

}  // namespace bruit::cli

#include "bruit/cli/history_check.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <string>
#include <system_error>
#include <utility>

#include "bruit/cli/flags/test_flags.h"
#include "bruit/cli/run_folder.h"
#include "bruit/workbench/history/history_io.h"
#include "bruit/workbench/history/run_settings.h"
#include "bruit/workbench/verdict/model_remark.h"

namespace bruit::cli {
namespace {

std::string check_recorded_workload(const std::string& name) {
  const auto names = workbench::workload_list();
  if (std::find(names.begin(), names.end(), name) != names.end()) return {};
  return fmt::format("{} is not a workload; expected {}", name, fmt::join(names, ", "));
}

}  // namespace

void add_check_flags(CLI::App& command, CheckFlags& flags) {
  command
      .add_option("-w,--workload", flags.options.workload,
                  fmt::format("Use the checker of this workload: {}. Default: the run's workload, "
                              "or the one that the operations identify",
                              fmt::join(workbench::workload_list(), ", ")))
      ->check(check_recorded_workload, "");
  command.add_option("--consistency-models", flags.options.models,
                     "Check transactions against these models, separated by commas. Default: the "
                     "run's models, or strict-serializable");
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
  RunCheck check{.history = path, .options = flags.options, .note = {}};
  std::vector<std::string> notes;
  if (std::error_code ignored; std::filesystem::is_directory(path, ignored)) {
    workbench::Edn results;
    try {
      results = workbench::read_stored_results(path);
    } catch (const workbench::HistoryError& error) {
      // Jepsen may print exceptions that are not EDN. The history can be checked all the same.
      notes.push_back(fmt::format("The stored results are ignored: {}", error.what()));
    }
    check = plan_check(path, results, flags.options);
    if (!check.note.empty()) notes.push_back(check.note);
  }
  if (!flags.availability.empty()) {
    check.options.availability = parse_availability(flags.availability);
  }
  workbench::Judgement judgement =
      workbench::judge_history_file(check.history.string(), check.options);
  judgement.notes.insert(judgement.notes.begin(), notes.begin(), notes.end());
  const std::string remark =
      check.options.models ? workbench::remark_on_models(*check.options.models) : std::string();
  if (!remark.empty()) judgement.notes.push_back(remark);
  return judgement;
}

}  // namespace bruit::cli

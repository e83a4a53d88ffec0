#include "bruit/cli/stored/examined_run.h"

#include <fmt/format.h>

#include <CLI/Error.hpp>
#include <optional>
#include <string>
#include <system_error>
#include <utility>

#include "bruit/workbench/history/history_io.h"
#include "bruit/workbench/history/run_settings.h"
#include "bruit/workbench/trace/trace_detection.h"
#include "bruit/workbench/verdict/verdict.h"

namespace bruit::cli {
namespace {

bool has_own_verdict(const std::filesystem::path& directory) {
  try {
    return workbench::stored_verdict(workbench::read_stored_results(directory)).has_value();
  } catch (const workbench::HistoryError&) {
    return false;  // the check has a note on unreadable results
  }
}

// The checkers of transactions keep no History, and accept forms that History cannot hold. The
// page then has no charts.
workbench::History history_for_charts(const std::filesystem::path& file) {
  if (std::error_code ignored; !std::filesystem::is_regular_file(file, ignored)) return {};
  try {
    return workbench::read_history_file(file.string());
  } catch (const workbench::HistoryError&) {
    return {};
  }
}

ExaminedRun combine_with_check(const std::filesystem::path& path,
                               const std::filesystem::path& history, workbench::Judgement judgement,
                               const workbench::report::Bounds& bounds) {
  ExaminedRun run{
      .record = workbench::report::read_run_with_history(
          path, judgement.history ? *judgement.history : history_for_charts(history), bounds),
      .diagnosis = std::move(judgement)};
  run.record.workload = run.diagnosis.workload;
  return run;
}

}  // namespace

ExaminedRun examine_run(const std::filesystem::path& path, const RunArgument& argument,
                        const workbench::report::Bounds& bounds) {
  std::error_code ignored;
  const bool is_directory = std::filesystem::is_directory(path, ignored);
  const std::string flag = argument.given_check_flag();
  std::optional<std::filesystem::path> history;
  if (is_directory) {
    history = workbench::find_history(path);
  } else if (argument.trace.empty() && !workbench::may_be_trace(path)) {
    history = path;
  }
  if (!history && !flag.empty()) {
    throw CLI::ValidationError(
        flag,
        fmt::format("needs a history to check, but {} {}; give a history or the directory of a run",
                    path.string(), is_directory ? "has none" : "is a trace"));
  }
  ExaminedRun unchecked;
  if (history && !(is_directory && flag.empty() && has_own_verdict(path))) {
    try {
      return combine_with_check(path, *history, check_history_or_run(path, argument.check), bounds);
    } catch (const workbench::HistoryError& error) {
      if (!is_directory || !flag.empty()) throw CLI::ValidationError("RUN", error.what());
      unchecked.diagnosis.notes = {
          fmt::format("bruit did not check the history: {}", error.what())};
    }
  }
  unchecked.record = workbench::report::read_run(path, bounds);
  return unchecked;
}

}  // namespace bruit::cli

#include "bruit/cli/stored/examined_run.h"

#include <fmt/format.h>

#include <CLI/Error.hpp>
#include <optional>
#include <string>
#include <system_error>
#include <utility>

#include "bruit/checkers/history/history_io.h"
#include "bruit/checkers/history/run_settings.h"
#include "bruit/report/read_run.h"
#include "bruit/workbench/record/verdict.h"
#include "bruit/workbench/trace/trace_detection.h"

namespace bruit::cli {
namespace {

bool has_own_verdict(const std::filesystem::path& directory) {
  try {
    return workbench::stored_verdict(workbench::read_stored_results(directory)).has_value();
  } catch (const workbench::HistoryError&) {
    return false;  // the check has a note on unreadable results
  }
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
      workbench::Judgement judgement = check_history_or_run(path, argument.check);
      auto record = workbench::report::read_checked_run(path, *history, judgement, bounds);
      return {.record = std::move(record), .diagnosis = std::move(judgement)};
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

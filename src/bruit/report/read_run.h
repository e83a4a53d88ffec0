// Reads the files of a run into its RunRecord.
#pragma once

#include <filesystem>
#include <istream>
#include <stdexcept>
#include <string_view>

#include "bruit/report/run_record.h"

namespace bruit::workbench::report {

// A run that cannot be read: what() says which file, where and why.
class RunError : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

// Reads results.edn and the trace of a run's folder, or history.edn where there is no trace (the
// runs of Maelstrom itself have none). The results may be missing or unreadable. Instead of a
// folder it may be a trace alone, as `bruit sim --trace` writes it. Throws RunError, TraceError or
// HistoryError. Linear in the files; memory is bounded but for the history.
RunRecord read_run(const std::filesystem::path& run, const Bounds& bounds = {});

// The same for a run whose history the caller has read. `run` is its directory or a history file.
// A trace in the directory takes precedence over `history`.
RunRecord read_run_with_history(const std::filesystem::path& run, History history,
                                const Bounds& bounds = {});

// The part of it that the trace tells. `file` is what errors call it.
void read_trace(std::istream& in, std::string_view file, const Bounds& bounds, RunRecord& record);

}  // namespace bruit::workbench::report

// The end of a test: from what was observed to its verdict, its results and its files.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>

#include "bruit/checkers/history/compressed_output.h"
#include "bruit/checkers/history/store.h"
#include "bruit/workbench/engine/engine.h"
#include "bruit/workbench/judge/fault_story.h"
#include "bruit/workbench/judge/message_growth.h"
#include "bruit/workbench/judge/skipped_work.h"
#include "bruit/workbench/judge/stale_cause.h"
#include "bruit/workbench/record/test_record.h"
#include "bruit/workbench/runs/early_retries.h"
#include "bruit/workbench/runs/test_run.h"
#include "bruit/workbench/trace/timed_log.h"
#include "bruit/workbench/trace/trace_writer.h"
#include "bruit/workbench/trace/violation.h"
#include "bruit/workbench/warnings/conduct_log.h"
#include "bruit/workbench/warnings/programs/sanitizer_reports.h"
#include "bruit/workbench/warnings/programs/tracebacks.h"

namespace bruit::workbench {

// trace.jsonl.gz, from the first event to the verdict.
class TraceFile {
 public:
  TraceFile(const Store& store, const TestOptions& options)
      : file_(store.open_file("trace.jsonl.gz")),
        packed_(file_->stream()),
        writer_(packed_.stream(), options) {}

  EventLog* log() { return &writer_; }
  // Throws StoreError if anything could not be written.
  void finish(bool passed, std::span<const Violation> violations,
              std::optional<std::uint64_t> trace_hash) {
    writer_.finish(passed, violations, trace_hash);
    packed_.finish();
    file_->commit();
  }

 private:
  std::unique_ptr<StoreFile> file_;
  GzipOutput packed_;
  TraceWriter writer_;
};

// What only simulated nodes tell.
struct Simulated {
  std::function<bool(ElementId)> has_died;  // with its only holder, so that no node could save it
  std::span<const Violation> violations;    // of the invariants
  std::uint64_t trace_hash = 0;
  bool runs_strategy = true;  // as in SimulationOptions
};

// What is observed only in tests of programs.
struct ProgramObservers {
  ProgramObservers(const TestOptions& options, const Store& store, EventLogs& logs)
      : skipped_work(options.load, logs),
        tracebacks(options.load.nodes.size()),
        timed_log(options.load.nodes, store.folder()) {
    logs.add(&stale);
    logs.add(&tracebacks);
    logs.add(&sanitizers);
    logs.add(&growth);
    if (options.environment.application) logs.add(&fault_story.emplace(options));
  }

  SkippedWork skipped_work;
  StaleReplyLog stale;
  Tracebacks tracebacks;
  SanitizerReports sanitizers;
  MessageGrowth growth;
  std::optional<FaultStory> fault_story;  // of an application
  TimedLog timed_log;                     // it gets events only if the trace is recorded
};

struct Observed {
  const Engine& engine;
  const ConductLog& conduct;
  const ProgramObservers* programs = nullptr;  // null for strategies
  const Simulated* simulated = nullptr;        // null for programs
  // How it differs. The test is then not valid, whatever its history shows.
  std::optional<std::string> second_run_differs{};
  TestRecord record{};  // without what the judge adds
  std::optional<Verdict::Finding> endless_retries{};
  std::optional<EarlyRetries::Diagnosis> early_retries{};
};

// Completes `run`, whose results also get the entries of `extra`. It judges before it writes, so a
// full disk does not prevent a verdict. If the trace has filled the disk, it is dropped.
void conclude_test(TestRun& run, Observed observed, EdnMap extra, const Store& store,
                   const Recording& recording, std::optional<TraceFile>& trace);

}  // namespace bruit::workbench

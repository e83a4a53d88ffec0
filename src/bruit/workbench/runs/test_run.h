// TestRun: one test, from its options to its results on disk. It is what `bruit test` and `bruit
// challenge` do with programs.
#pragma once

#include <atomic>
#include <filesystem>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "bruit/checkers/history/edn.h"
#include "bruit/workbench/engine/engine.h"
#include "bruit/workbench/judge/headline.h"
#include "bruit/workbench/nodes/processes/child_process.h"
#include "bruit/workbench/options/test_options.h"
#include "bruit/workbench/record/test_record.h"
#include "bruit/workbench/runs/real_time.h"
#include "bruit/workbench/runs/storm_guard.h"

namespace bruit::workbench {

class RunWatcher;

struct TestRun {
  Headline headline;
  Verdict verdict;                    // in words
  Edn results;                        // as in results.edn
  std::optional<EarlyEnd> early_end;  // the test did not run to its end
  std::string words;                  // of transactions and logs: all that is wrong, and why
  RunTiming timing;                   // in virtual time: when the run began and ended
  std::filesystem::path folder;       // store/<workload>/<time>
  std::optional<std::filesystem::path> report;  // its report.html
  std::string store_error;  // the first file that could not be written, and why; empty: all were
  TestRecord record;        // complete only if the recording asks for that
};

// What is kept of a run besides its results and history.
struct Recording {
  bool trace = true;   // trace.jsonl.gz: every message and event, some 20 bytes for each message
  // If it is set, it writes report.html into the run's directory, and returns that file.
  std::function<std::filesystem::path(const std::filesystem::path&)> write_report{};
  // The name of a challenge, which goes into the results: its limits stand in the report.
  std::string_view challenge{};
  // What people call the run, for the list of runs; may be empty.
  std::string name{};
  // The command that started the run, for jepsen.log. May be empty.
  std::string command_line{};
  // If set, a StormGuard watches the programs, and calls this.
  StormGuard::OnStorm on_storm{};
  // If false, a valid run leaves the links `latest` at the previous run.
  bool is_latest_if_valid = true;
  // TestRun::record also gets the observations that only a search needs.
  bool completes_record = false;
  RunWatcher* watcher = nullptr;  // of a test in virtual time; may be null
};

// Runs node processes, in virtual time if the options say so, and writes everything below `store`.
// The hosts of an application do not run `program`. A test that ends early is
// checked and stored as far as it got; so does one whose `stop` (may be null) is true when it
// begins. Throws std::exception with a message for people if the store cannot be made or the
// program not be started. What cannot be written in the end is told by TestRun::store_error: the
// verdict is there all the same.
TestRun run_test(const TestOptions& options, const Program& program,
                 const std::filesystem::path& store,
                 const std::function<void(const Progress&)>& on_progress,
                 const std::atomic<bool>* stop, const Recording& recording = {});

}  // namespace bruit::workbench

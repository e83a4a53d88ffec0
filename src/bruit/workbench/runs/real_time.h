// Real time: waits for each event of an engine, and for the node processes. Virtual time is
// engine/virtual_time.h.
#pragma once

#include <atomic>
#include <chrono>
#include <filesystem>
#include <functional>
#include <optional>

#include "bruit/workbench/warnings/conduct_log.h"
#include "bruit/workbench/engine/engine.h"
#include "bruit/workbench/nodes/processes/child_process.h"
#include "bruit/workbench/runs/skip_report.h"
#include "bruit/workbench/runs/virtual_time_report.h"

namespace bruit::workbench {

// When a run of programs did what, on the wall clock; nothing if it did not come so far.
struct RunTiming {
  using WallTime = std::chrono::system_clock::time_point;
  WallTime launched;                        // before the first process was started
  std::optional<WallTime> first_operation;  // time zero of the history
  std::optional<WallTime> last_operation;   // its completion
  WallTime ended;                           // all processes have gone
  std::optional<SkipReport> skipping;       // with EnvironmentOptions::skip_waiting
  std::optional<VirtualTimeReport> virtual_time;  // with EnvironmentOptions::virtual_time
};

// Runs the engine to its end with node processes. SIGINT, SIGTERM and SIGHUP end the load early;
// what was recorded stays, and Engine::early_end() says so. One that comes later waits until this
// returns. `conduct` is a log of the engine's. `on_progress` is called about five times a second
// and once at the end. `stop` (may be null) is true if a signal had come before, which ends the
// test at once.
RunTiming run_processes(Engine& engine, const ConductLog& conduct, const Program& program,
                        const std::filesystem::path& log_folder,
                        const std::function<void(const Progress&)>& on_progress,
                        const std::atomic<bool>* stop);

}  // namespace bruit::workbench

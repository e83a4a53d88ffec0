// Drives an engine with node programs in virtual time. Real time is real_time.h.
#pragma once

#include "bruit/workbench/runs/real_time.h"

namespace bruit::workbench {

// Follows a run step by step, and may stop it. A step is one event of the engine.
class RunWatcher : public EventLog {
 public:
  // The next step is due at this time. If this returns true, the run ends instead.
  virtual bool stops_before(const Engine& engine, SandboxHost& host, Time due) = 0;
  // The hosts are still as the last step has left them. If this returns true, the watcher has used
  // them, and the run neither reports nor saves anything.
  virtual bool takes_over(Engine& engine, SandboxHost& host) = 0;
};

// As run_processes(), but the caller handles signals, and `stop` may become true at any time. Sets
// RunTiming::virtual_time, except for its trace hash. A `watcher` must be a log of the engine too.
RunTiming run_sandboxes(Engine& engine, const ConductLog& conduct, const Program& program,
                        const std::filesystem::path& log_folder,
                        const std::function<void(const Progress&)>& on_progress,
                        const std::atomic<bool>* stop, RunWatcher* watcher = nullptr);

}  // namespace bruit::workbench

// One simulation as a stored run, with the results and the files of a test of programs.
#pragma once

#include <atomic>
#include <filesystem>
#include <functional>

#include "bruit/simulator/simulation.h"
#include "bruit/workbench/runs/test_run.h"

namespace bruit::workbench {

// As run_test(), but with nodes in this process. The results also have the invariants and the trace
// hash, and the run has no node logs. The test ends early once `stop`, which may be null, is true.
TestRun run_simulated_test(const SimulationOptions& simulation, const std::filesystem::path& root,
                           const std::function<void(const Progress&)>& on_progress,
                           const std::atomic<bool>* stop, const Recording& recording = {});

}  // namespace bruit::workbench

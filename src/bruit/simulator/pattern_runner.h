// PatternRunner: runs patterns of the explorer (explore.h), each as a scenario of its own.
#pragma once

#include <cstdint>
#include <vector>

#include "bruit/simulator/explore.h"

namespace bruit::workbench {

// Of one placement. One for each thread.
class PatternRunner {
 public:
  // Both must outlive it.
  PatternRunner(const ExploreOptions& options, const Deviations& deviations, Placement placement);

  // Of the placement.
  const std::vector<TimedOperation>& load() const { return operations_; }
  SimulationResult run(const Pattern& pattern, EventLog* log = nullptr);
  // Whether the run with this `result` would not have converged in the same time without the sweep
  // of `rounds`. If it converged late, this runs the pattern again.
  bool needed_sweep(const Pattern& pattern, const SimulationResult& result);
  // The options of this run; valid until the next call.
  const SimulationOptions& prepare(const Pattern& pattern);

 private:
  const ExploreOptions& all_;
  const Deviations& deviations_;
  SimulationOptions options_;
  std::uint32_t node_count_;
  std::vector<TimedOperation> operations_;
  std::vector<TimedFault> initial_faults_;
};

}  // namespace bruit::workbench

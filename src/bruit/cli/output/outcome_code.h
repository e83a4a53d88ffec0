// The exit code of many simulated runs: that of the worst.
#pragma once

#include "bruit/cli/output/exit_codes.h"
#include "bruit/simulator/simulation.h"

namespace bruit::cli {

// Of the runs so far and one more.
constexpr int worse(int code, workbench::SimulationOutcome outcome) {
  using Outcome = workbench::SimulationOutcome;
  if (code == exit_crash || outcome == Outcome::ended_early) return exit_crash;
  if (code == exit_invalid || outcome == Outcome::failed) return exit_invalid;
  return outcome == Outcome::unknown ? exit_unknown : code;
}

}  // namespace bruit::cli

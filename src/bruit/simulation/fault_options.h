// Converts the faults of a Simulation to those of the workbench.
#pragma once

#include "bruit/simulation/simulation.h"
#include "bruit/workbench/options/test_options.h"

namespace bruit::simulation {

// The result has no schedule. Throws std::invalid_argument for an unknown name in
// FaultOptions::more.
workbench::FaultOptions random_faults_of(const Simulation& simulation);

}  // namespace bruit::simulation

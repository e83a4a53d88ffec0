// The entry point of a simulation into open clusters. The playground replaces it, and so does not
// link their code.
#pragma once

#include <memory>

#include "bruit/simulator/simulation.h"

namespace bruit::workbench {

// `context` outlives the host. Throws std::logic_error unless the strategy is `rounds`.
std::unique_ptr<SimulatedHost> host_members(const SimulationOptions& options, HostContext& context);

}  // namespace bruit::workbench

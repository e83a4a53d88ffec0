// The live page has a fixed list of nodes, and refuses requests that need an open cluster. This
// replaces simulator/host_members.cpp, which would link the roster and the keys.
#include "bruit/core/check.h"
#include "bruit/simulator/host_members.h"

namespace bruit::workbench {

std::unique_ptr<SimulatedHost> host_members(const SimulationOptions& /*options*/,
                                            HostContext& /*context*/) {
  BRUIT_CHECK(false);
  return nullptr;
}

}  // namespace bruit::workbench

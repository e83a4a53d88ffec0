// Apart from simulation.cpp, so that whoever runs only strategies does not need the node library.
#include <memory>

#include "bruit/simulator/broadcast_programs.h"
#include "bruit/simulator/simulation.h"

namespace bruit::workbench {

std::unique_ptr<SimulatedHost> host_shipped_nodes(const SimulationOptions& options,
                                                  HostContext& context) {
  const auto node_count = static_cast<std::uint32_t>(options.test.load.nodes.size());
  return std::make_unique<LibraryHost>(
      options.test, context,
      std::make_unique<BroadcastPrograms>(options.strategy, options.factory, node_count));
}

}  // namespace bruit::workbench

// Changes that make a scenario smaller or easier to read. Shrinkers try whether a run still fails.
#pragma once

#include <cstdint>

#include "bruit/workbench/faults/scenario.h"

namespace bruit::workbench {

// A scenario for `node_count` nodes, two or more, without one of them: those behind it move up. Its
// clients go with it, and so do faults of which nothing remains. The other clients get the numbers
// by which they keep talking to their nodes.
Scenario without_node(const Scenario& scenario, std::uint32_t node, std::uint32_t node_count);

// The first `client_count` clients take over what the others asked. If that is a multiple of the
// number of nodes, each operation stays with its node.
void merge_clients(Scenario& scenario, std::uint32_t client_count);

// Calls `visit(Duration&)` with the time of each fault and operation. It must keep their order.
template <typename Visit>
void for_each_time(Scenario& scenario, Visit visit) {
  for (TimedFault& fault : scenario.faults) visit(fault.at);
  if (!scenario.operations) return;
  for (TimedOperation& operation : *scenario.operations) visit(operation.at);
}

// Rounds every time down to a multiple of `unit`, which is above zero.
void round_times(Scenario& scenario, Duration unit);

// When the last fault or operation is. Zero if there is none.
Duration last_time(const Scenario& scenario);
// The first whole second after it.
Duration shortest_time_limit(const Scenario& scenario);

}  // namespace bruit::workbench

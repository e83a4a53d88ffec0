// What happens to a cluster that has one node less, for those who look for smaller runs.
#pragma once

#include <cstdint>
#include <optional>

#include "bruit/workbench/faults/scenario.h"

namespace bruit::workbench {

// The fault without this node: those behind it move up. Nothing if nothing of the fault remains.
std::optional<Fault> without_node(const Fault& fault, std::uint32_t node);

// The same of a scenario for `node_count` nodes, two or more. The node's clients go with it; the
// others get the numbers by which they keep talking to theirs.
Scenario without_node(const Scenario& scenario, std::uint32_t node, std::uint32_t node_count);

}  // namespace bruit::workbench

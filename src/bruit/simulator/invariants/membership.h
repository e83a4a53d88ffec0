// The invariant "membership" of invariants.h.
#pragma once

#include <optional>
#include <span>
#include <string>

#include "bruit/basics/node_statistics.h"

namespace bruit::workbench {

// Returns what is wrong, unless the running members have different ids, none is leaving, and every
// roster lists exactly them, in one order. `names` are those of the nodes.
std::optional<std::string> check_membership(std::span<const RosterView> rosters,
                                            std::span<const std::string> names);

}  // namespace bruit::workbench

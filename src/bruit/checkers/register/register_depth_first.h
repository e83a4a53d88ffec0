// A depth-first search for a linearization of a register or of any model: the algorithm of Wing and
// Gong, with Lowe's cache of visited states.
//
// The breadth-first search of register_linearizability.h keeps every possible configuration, and
// operations with an unknown outcome multiply those. This search follows one order at a time and
// uses such an operation only where a read or a cas observes it. It is therefore fast on valid
// histories with many timeouts, and slow on invalid ones. A first pass takes shortcuts that can
// only miss an order. If it finds none, an exhaustive pass gets the rest of the work.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "bruit/checkers/register/model.h"
#include "bruit/checkers/register/register_linearizability.h"

namespace bruit::workbench {

// The verdict is unknown if the search needs more than `work_max` steps. A step compares or stores
// about four bytes. A counterexample has no prefixes. If the verdict is valid and `order` is not
// null, it receives a linearization, as find_linearization() returns one. Without a model the
// object is a register.
LinearizabilityResult search_depth_first(std::span<const RegisterOperation> operations,
                                         std::uint64_t work_max,
                                         std::vector<std::size_t>* order = nullptr,
                                         Model* model = nullptr);

}  // namespace bruit::workbench

// draw_case: random tests of a kind that has broken programs before. All get their faults from
// draw_faults.h.
//
// Short tests come first: one in four has no faults, the others have one, and later up to three.
//
// Once the time scale is known, some tests are long. Such a test is a series of phases in multiples
// of the time scale, each of which divides the cluster in another way while clients ask both sides.
// Faults mask each other, so each long test uses only some kinds (swarm testing).
#pragma once

#include <cstdint>

#include "bruit/search/hunt_case.h"
#include "bruit/search/hunt_plan.h"

namespace bruit::workbench {

// Test number `number` of a hunt: a function of its arguments.
HuntCase draw_case(const HuntPlan& plan, std::uint64_t number);

}  // namespace bruit::workbench

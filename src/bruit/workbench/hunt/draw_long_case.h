// draw_long_case: a test for a cluster that elects a leader, in multiples of its time scale.
//
// It is a series of phases, each of which cuts the cluster in another way while clients ask both
// sides. Faults mask each other, so each test uses only some kinds (swarm testing).
#pragma once

#include <cstdint>

#include "bruit/workbench/hunt/draw_case.h"

namespace bruit::workbench {

// The plan has a time scale. A function of its arguments.
HuntCase draw_long_case(const HuntPlan& plan, std::uint64_t number);

}  // namespace bruit::workbench

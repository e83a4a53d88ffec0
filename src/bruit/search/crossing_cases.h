// An anomaly of transactions may need three of them to overlap in one way, which random tests
// hardly ever do. So this test has many rounds on two new keys each, in which a transaction crosses
// its mirror image. It needs virtual time.
#pragma once

#include <cstdint>

#include "bruit/search/hunt_plan.h"

namespace bruit::workbench {

// A function of its arguments. The plan's workload has transactions.
HuntCase draw_crossing_transactions(const HuntPlan& plan, std::uint64_t number);

}  // namespace bruit::workbench

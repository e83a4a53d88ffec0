// Tests that aim at a moment which random tests hardly ever hit. They need virtual time.
//
// A node that acknowledges a change before it is durable loses it only if it crashes within a
// fraction of a millisecond. So tests repeat the run of a pilot (pilots.h) exactly, up to a crash
// 1 µs after one of its replies. Others strike at its syncs (sync_cases.h).
//
// An anomaly of transactions may need three of them to overlap in one way. So a test has many
// rounds on two new keys each, in which a transaction crosses its mirror image.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "bruit/workbench/hunt/hunt_case.h"
#include "bruit/workbench/hunt/hunt_plan.h"
#include "bruit/workbench/hunt/pilots.h"
#include "bruit/workbench/hunt/test_jobs.h"

namespace bruit::workbench {

bool has_aimed_crashes(const HuntPlan& plan);
// Tests with a crash after one of the pilot's replies each, in a random order.
std::vector<HuntCase> aim_crashes(const HuntPlan& plan, const HuntCase& pilot,
                                  std::span<const Success> successes);

// These two repeat the aim of `aimed`, a test with a target, in another run. The pilot has its
// cluster and its kind of crash, and is a function of the arguments.
HuntCase draw_pilot_like(const HuntPlan& plan, const HuntCase& aimed, std::uint64_t number);
// The tests after `pilot` that strike the target of `aimed`, in a random order.
std::vector<HuntCase> aim_like(const HuntPlan& plan, const HuntCase& aimed, const HuntCase& pilot,
                               const TestOutcome& outcome);

bool has_crossing_transactions(const HuntPlan& plan);
// A function of its arguments.
HuntCase draw_crossing_transactions(const HuntPlan& plan, std::uint64_t number);

}  // namespace bruit::workbench

// Pilots: tests that send changes, rest and crash. Later tests repeat the run of a pilot exactly,
// up to a fault at one of its replies (aimed_cases.h) or at one of its syncs (sync_cases.h).
//
// A young pilot sends two bursts. A burst matters, because a node may acknowledge too early only
// the changes that arrive during a sync. The first burst creates the keys, and the second changes
// them. An aged pilot sends a steady stream, because snapshots, compaction and the rotation of logs
// begin only after many changes. The rest lets work in the background start.
#pragma once

#include <array>
#include <cstdint>
#include <span>
#include <vector>

#include "bruit/workbench/basics/random.h"
#include "bruit/workbench/hunt/hunt_case.h"
#include "bruit/workbench/hunt/hunt_plan.h"

namespace bruit::workbench {

// draw_case() uses the streams from zero up.
inline constexpr std::uint64_t first_aimed_stream = std::uint64_t{1} << 40U;
inline constexpr std::uint64_t aimed_seeds = 1'000'000;

// How many changes a pilot sends.
inline constexpr std::uint32_t young_changes = 32;
inline constexpr std::array<std::uint32_t, 2> aged_changes{300, 3000};
inline constexpr Duration aged_change_gap = std::chrono::milliseconds(10);

struct PilotShape {
  std::uint32_t changes = young_changes;
  // A schedule cannot strike before the load. So such a pilot first wipes and restarts all nodes,
  // which repeats their first start within the load.
  bool starts_anew = false;
};

// A function of its arguments. Its own crash strikes all nodes, and follows all replies.
HuntCase draw_pilot(const HuntPlan& plan, std::uint64_t number, PilotShape shape = {});
// The opposite, for the test that draw_pilot() has returned.
PilotShape shape_of(const HuntCase& pilot);
const TimedFault& crash_of(const HuntCase& pilot);

// The kinds of the plan that are a kill or a power cut.
std::vector<FaultKind> crash_kinds_of(const HuntPlan& plan);
// A crash of that kind. A power cut may also have the other form that the plan allows.
Kill draw_crash(const HuntPlan& plan, FaultKind kind, Random& random);

std::vector<std::uint32_t> all_nodes_of(const HuntCase& test);
// From a crash until the nodes can be expected to serve again.
Duration restart_wait(const HuntPlan& plan);
// Replaces everything from `at` on by that crash of each of `nodes`, their restart, and reads of
// the changes.
void crash_at(const HuntPlan& plan, HuntCase& test, Duration at,
              std::span<const std::uint32_t> nodes, const Kill& crash);

}  // namespace bruit::workbench

// Every rule that has a mark is tried by the explorer and by schedules: what they never reach is
// not tested by them, or is never needed.
#include "bruit/core/coverage/coverage_marks.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <vector>

#include "bruit/simulator/explore.h"
#include "bruit/workbench/faults/fault_generator.h"
#include "bruit/workbench/faults/fault_kinds.h"

namespace bruit::workbench::coverage_test {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;
using testing::IsEmpty;
using testing::Not;

// All deviations of these kinds.
void explore_everything(const core::StrategyOptions& strategy, std::uint32_t nodes,
                        std::vector<Placement> placements,
                        std::vector<KindLimit> kinds = any_kind(1), unsigned deviations = 1) {
  ExploreOptions options;
  options.simulation.strategy = strategy;
  options.simulation.test.load.nodes = numbered_nodes(nodes);
  options.simulation.test.environment.latency = milliseconds(100);
  options.placements = std::move(placements);
  options.kinds = std::move(kinds);
  options.deviations = deviations;
  options.keep_going = true;
  options.jobs = 2;
  explore(options);
}

TEST(Coverage, OfReliableLinksIsCompleteWithOneDeviation) {
  core::forget_coverage();
  EXPECT_THAT(core::marks_not_reached("reliable-link."), Not(IsEmpty()));
  core::StrategyOptions strategy;
  strategy.kind = core::StrategyKind::reliable_flood;
  explore_everything(strategy, 2, {all_placements.begin(), all_placements.end()});
  EXPECT_THAT(core::marks_not_reached("reliable-link."), IsEmpty());
}

// Load, and everything that can go wrong at once.
void simulate_chaos(std::uint32_t nodes, std::uint32_t fan_out, double rate, std::uint64_t seed,
                    const core::Retention& retention = {}) {
  SimulationOptions options;
  options.strategy.rounds.retention = retention;
  options.strategy.rounds.fan_out = fan_out;
  options.strategy.rounds.budget = {.worst = milliseconds(600), .median = milliseconds(400)};
  TestOptions& test = options.test;
  test.load.nodes = numbered_nodes(nodes);
  test.load.concurrency = nodes;
  test.environment.latency = milliseconds(100);
  test.load.rate = rate;
  test.load.time_limit = seconds(60);
  test.seed = seed;
  select_fault(FaultKind::loss, test.faults, 0.05);
  select_fault(FaultKind::one_way, test.faults);
  if (seed == 0) select_fault(FaultKind::reorder, test.faults);
  select_fault(FaultKind::pause, test.faults);
  select_fault(FaultKind::kill, test.faults);
  select_fault(FaultKind::partition, test.faults);
  simulate(options);
}

// Forks, links between runs and leaving need an open cluster.
void simulate_members(std::uint64_t seed, bool has_keys = false) {
  SimulationOptions options;
  TestOptions& test = options.test;
  test.environment.latency = milliseconds(20);
  test.load.rate = 20;
  test.load.time_limit = seconds(20);
  test.faults.interval = seconds(6);
  test.seed = seed;
  test.faults.kinds.merge(all_faults());
  select_fault(FaultKind::partition, test.faults);
  test.environment.random_options = true;
  test.load.keys = has_keys;
  simulate(options);
}

TEST(CoverageSlow, OfTheKeysAndTheRosterIsCompleteUnderAllFaults) {
  core::forget_coverage();
  for (const char* prefix : {"keys.", "roster."}) {
    for (std::uint64_t seed = 0; seed < 200 && !core::marks_not_reached(prefix).empty(); ++seed) {
      simulate_members(seed, true);
    }
    EXPECT_THAT(core::coverage_marks(prefix), Not(IsEmpty()));
    EXPECT_THAT(core::marks_not_reached(prefix), IsEmpty());
  }
}

TEST(Coverage, OfRoundsIsCompleteWithOneDeviationAndLoad) {
  core::forget_coverage();
  core::StrategyOptions strategy;
  const std::vector<Placement> few{Placement::one, Placement::three, Placement::apart};
  explore_everything(strategy, 2, few);
  strategy.rounds.budget = {.worst = milliseconds(105), .median = milliseconds(105)};
  explore_everything(strategy, 3, {Placement::three}, {{set_of(DeviationKind::loss), 1}});
  strategy.rounds.budget = {.worst = milliseconds(50), .median = milliseconds(50)};
  explore_everything(strategy, 2, few);
  simulate_chaos(25, 64, 20, 0);
  simulate_chaos(4, 64, 20, 0, {.bytes_max = 500});
  simulate_chaos(4, 64, 1, 0, {.horizon = seconds(2)});
  // Some rules need several faults at once, which few runs have.
  for (std::uint32_t seed = 0; seed < 400; ++seed) {
    if (core::marks_not_reached("rounds.").empty()) break;
    simulate_chaos(4 + seed % 5, 2, 5, seed);
    simulate_members(seed);
  }
  EXPECT_THAT(core::marks_not_reached("rounds."), IsEmpty());
}

}  // namespace
}  // namespace bruit::workbench::coverage_test

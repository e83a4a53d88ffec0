// Nothing is called lost, or too late to be silent, that was allowed to take so long.
#include "bruit/simulator/time_needed.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "bruit/search/jobs/strategy_jobs.h"
#include "bruit/workbench/faults/fault_kinds.h"

namespace bruit::workbench::time_needed_test {
namespace {

using core::StrategyKind;
using std::chrono::milliseconds;
using std::chrono::minutes;
using std::chrono::seconds;

SimulationOptions slow(StrategyKind kind) {
  SimulationOptions options;
  options.strategy.kind = kind;
  options.test.load.time_limit = seconds(20);
  options.test.seed = 1;
  return options;
}

TEST(TimeNeeded, IsMaelstromsTenSecondsForWhatIsQuick) {
  for (const StrategyKind kind : core::all_strategies) {
    SimulationOptions options = slow(kind);
    options.test.load.nodes = numbered_nodes(25);
    options.test.environment.latency = milliseconds(100);
    EXPECT_EQ(with_recovery(options).load.recovery, quiet_period) << core::to_string(kind);
    EXPECT_EQ(with_silence(options).silence, seconds(8));
  }
}

TEST(TimeNeeded, IsWhatTheTestSaysIfItDoes) {
  SimulationOptions options = slow(StrategyKind::rounds);
  options.strategy.rounds.budget = {.worst = minutes(1), .median = minutes(1)};
  options.test.load.recovery = seconds(3);
  options.expectations.silence = seconds(2);
  EXPECT_EQ(with_recovery(options).load.recovery, seconds(3));
  EXPECT_EQ(with_silence(options).silence, seconds(2));
}

TEST(TimeNeeded, LetsValuesArriveThatMayTakeLong) {
  SimulationOptions patient = slow(StrategyKind::rounds);
  patient.strategy.rounds.budget = {.worst = minutes(1), .median = minutes(1)};
  SimulationOptions lossy = patient;
  lossy.strategy.rounds.budget = {.worst = seconds(10), .median = seconds(10)};
  select_fault(FaultKind::loss, lossy.test.faults, 0.05);
  SimulationOptions batches = slow(StrategyKind::batched_tree);
  batches.strategy.flush_interval = seconds(10);
  SimulationOptions far = slow(StrategyKind::reliable_flood);
  far.test.load.nodes = numbered_nodes(25);
  far.test.environment.latency = seconds(6);
  for (SimulationOptions options : {patient, lossy, batches, far}) {
    for (options.test.seed = 0; options.test.seed < 20; ++options.test.seed) {
      const SimulationResult result = simulate(options);
      EXPECT_TRUE(result.passed()) << core::to_string(options.strategy.kind) << ", seed "
                                   << result.seed << ": " << describe_failure(result);
    }
  }
}

// A hunt has no ten seconds for each test, and must not find fault with what it did not wait for.
TEST(TimeNeeded, IsGivenInHuntsAndInTheCommandsThatTheyPrint) {
  SimulationOptions nodes = slow(StrategyKind::rounds);
  nodes.strategy.rounds.budget = {.worst = minutes(1), .median = minutes(1)};
  StrategyJobs jobs(nodes, {}, "only-tests-that-fail-have-files", 1);
  HuntCase test;
  test.nodes = 3;
  test.clients = 3;
  test.rate = 50;
  test.time_limit = seconds(1);
  test.recovery = seconds(3);
  jobs.start(test, 0);
  const auto done = jobs.wait(seconds(10));
  ASSERT_TRUE(done);
  EXPECT_EQ(done->record.verdict.validity(), Validity::valid) << done->record.verdict.details();
  EXPECT_THAT(jobs.command(test, "s.txt", /*is_finding=*/false),
              testing::IsSupersetOf<std::string>({"--recovery", "122"}));
}

}  // namespace
}  // namespace bruit::workbench::time_needed_test

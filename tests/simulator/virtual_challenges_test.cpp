// Whole tests in virtual time: every challenge with every strategy, thousands of operations each,
// and the partitions that tell a strategy with recovery from one without.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <string>

#include "bruit/checkers/set/set_full.h"
#include "bruit/core/make_strategy.h"
#include "bruit/simulator/simulation.h"
#include "bruit/workbench/engine/virtual_time.h"
#include "bruit/workbench/faults/fault_kinds.h"
#include "bruit/workbench/judge/results.h"
#include "bruit/workbench/workloads/challenge.h"

namespace bruit::workbench::virtual_challenges_test {
namespace {

using core::StrategyKind;
using std::chrono::milliseconds;

struct Outcome {
  Validity validity = Validity::unknown;
  SetFullResult set_full;
  double operations = 0;
  double servers = 0;  // messages per operation
  double all = 0;
  std::uint64_t never_complete = 0;
  History history;

  milliseconds median() const { return set_full.stable_latencies->at(1); }
  milliseconds worst() const { return set_full.stable_latencies->back(); }
};

Outcome run(const TestOptions& options, StrategyKind kind) {
  Engine engine(options);
  core::StrategyOptions strategy;
  strategy.kind = kind;
  run_virtual(engine, *make_host({.test = options, .strategy = strategy}, engine.host_context()));
  EXPECT_FALSE(engine.early_end()) << engine.early_end()->reason;
  const CheckerResults checked = check_workload(Workload::broadcast, engine.history(), engine.net(),
                                                options.policy.availability);
  Outcome outcome;
  outcome.validity = validity_of(compose_results(checked));
  outcome.set_full = check_set_full(engine.history());
  const auto operations = static_cast<double>(checked.net.operation_count);
  outcome.operations = operations;
  outcome.servers = static_cast<double>(engine.net().servers.msg_count) / operations;
  outcome.all = static_cast<double>(engine.net().all().msg_count) / operations;
  outcome.never_complete = engine.propagation().incomplete();
  outcome.history = engine.history();
  return outcome;
}

TestOptions preset(std::string_view name, std::uint64_t seed = 1) {
  TestOptions options = find_challenge(name)->options;
  options.seed = seed;
  return options;
}

std::string in_test_names(std::string_view text) {
  std::string name(text);
  std::replace(name.begin(), name.end(), '-', '_');
  return name;
}

struct ChallengeWithStrategy : testing::TestWithParam<std::tuple<std::string, StrategyKind>> {};

INSTANTIATE_TEST_SUITE_P(
    Virtual, ChallengeWithStrategy,
    testing::Combine(testing::Values("3a", "3b", "3c", "3d", "3e"),
                     testing::Values(StrategyKind::flood, StrategyKind::reliable_flood,
                                     StrategyKind::tree, StrategyKind::batched_tree)),
    [](const auto& tested) {
      return std::get<0>(tested.param) + "_" + in_test_names(to_string(std::get<1>(tested.param)));
    });

TEST_P(ChallengeWithStrategy, IsValid) {
  const auto& [name, kind] = GetParam();
  const bool may_lose = name == "3c" && kind == StrategyKind::flood;
  const Outcome outcome = run(preset(name), kind);
  if (!may_lose) {
    EXPECT_EQ(outcome.validity, Validity::valid);
    EXPECT_EQ(outcome.set_full.lost.size(), 0U);
    EXPECT_EQ(outcome.never_complete, 0U);
  }
  EXPECT_GT(outcome.operations, name < "3d" ? 150 : 1700);
}

TEST_P(ChallengeWithStrategy, IsAFunctionOfTheSeed) {
  const auto& [name, kind] = GetParam();
  EXPECT_EQ(run(preset(name), kind).history.ops, run(preset(name), kind).history.ops);
}

// The strategy of each challenge's own program, within the challenge's limits on every seed.
TEST(VirtualChallenges, TreeKeepsTheLimitsOf3d) {
  const Limits& limits = find_challenge("3d")->limits;
  for (std::uint64_t seed = 0; seed < 20; ++seed) {
    SCOPED_TRACE(seed);
    const Outcome outcome = run(preset("3d", seed), StrategyKind::tree);
    EXPECT_LT(outcome.all, *limits.messages_per_operation);
    EXPECT_LT(outcome.median(), *limits.median_stable_latency);
    EXPECT_LT(outcome.worst(), *limits.worst_stable_latency);
    // Maelstrom counts 25.1 for the same protocol.
    EXPECT_NEAR(outcome.servers, 25.1, 25.1 * 0.08);
  }
}

TEST(VirtualChallenges, BatchedTreeKeepsTheLimitsOf3e) {
  const Limits& limits = find_challenge("3e")->limits;
  for (std::uint64_t seed = 0; seed < 20; ++seed) {
    SCOPED_TRACE(seed);
    const Outcome outcome = run(preset("3e", seed), StrategyKind::batched_tree);
    EXPECT_LT(outcome.all, *limits.messages_per_operation);
    EXPECT_LT(outcome.median(), *limits.median_stable_latency);
    EXPECT_LT(outcome.worst(), *limits.worst_stable_latency);
    // Maelstrom counts 3.40 for the same protocol.
    EXPECT_NEAR(outcome.servers, 3.40, 3.40 * 0.08);
  }
}

// How many of `seeds` runs of 3c lost values.
int runs_with_losses(StrategyKind kind, std::uint64_t seeds) {
  int count = 0;
  for (std::uint64_t seed = 0; seed < seeds; ++seed) {
    const Outcome outcome = run(preset("3c", seed), kind);
    const bool lost = !outcome.set_full.lost.empty();
    EXPECT_EQ(lost, outcome.validity == Validity::invalid) << "seed " << seed;
    if (lost) ++count;
  }
  return count;
}

TEST(VirtualPartitions, FloodIsCaughtLosingValues) {
  constexpr std::uint64_t seeds = 200;
  const int caught = runs_with_losses(StrategyKind::flood, seeds);
  RecordProperty("runs_that_lost_values", caught);
  // Some runs are lucky, as with Maelstrom: a majorities-ring does not hurt flooding.
  EXPECT_GT(caught, 100);
  EXPECT_LT(caught, 200);
}

TEST(VirtualPartitions, AcknowledgedStrategiesNeverLoseAValue) {
  for (const auto kind :
       {StrategyKind::reliable_flood, StrategyKind::tree, StrategyKind::batched_tree}) {
    SCOPED_TRACE(to_string(kind));
    EXPECT_EQ(runs_with_losses(kind, 200), 0);
  }
}

TEST(VirtualPartitions, NeverLoseAValueOfTwentyFiveNodesEither) {
  for (const auto kind :
       {StrategyKind::reliable_flood, StrategyKind::tree, StrategyKind::batched_tree}) {
    SCOPED_TRACE(to_string(kind));
    for (std::uint64_t seed = 0; seed < 5; ++seed) {
      TestOptions options = preset("3e", seed);
      select_fault(FaultKind::partition, options.faults);
      const Outcome outcome = run(options, kind);
      EXPECT_EQ(outcome.validity, Validity::valid);
      EXPECT_EQ(outcome.never_complete, 0U);
    }
  }
}

TEST(VirtualNetwork, IdealHidesNothingOfTheLastHop) {
  TestOptions options = preset("3d");
  const Outcome artefacts = run(options, StrategyKind::tree);
  options.environment.network = NetworkModel::ideal;
  const Outcome ideal = run(options, StrategyKind::tree);
  EXPECT_EQ(ideal.validity, Validity::valid);
  EXPECT_NE(ideal.median(), artefacts.median());
  EXPECT_LE(ideal.worst(), milliseconds(500));  // at most five hops of 100 ms
}

}  // namespace
}  // namespace bruit::workbench::virtual_challenges_test

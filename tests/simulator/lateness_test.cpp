// The latency of values in an open cluster: when it is checked, and that `rounds` keeps it.
#include "bruit/simulator/invariants/lateness.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <memory>
#include <optional>
#include <utility>

#include "bruit/basics/random.h"
#include "bruit/simulator/simulation.h"

namespace bruit::workbench::lateness_test {
namespace {

using namespace std::chrono_literals;

// A cluster that started at 0 s, with logs of 1,000 bytes and a limit of 100 ms.
LatenessCheck started_check() {
  LatenessCheck check(TestOptions{}, 100ms);
  check.on_member(member_event::Started{.id = {}, .retention = {.bytes_max = 1000}}, Time());
  return check;
}

// Acknowledges a value, and returns the latency that counts if it arrives a second later.
std::optional<Duration> counted_latency(LatenessCheck& check, Duration acknowledged) {
  check.on_member(member_event::Acknowledged{0}, Time(acknowledged));
  return check.latency_of(0, Time(acknowledged + 1s));
}

TEST(Lateness, CountsOnlyWhenTheClusterHasBeenCalm) {
  LatenessCheck check = started_check();
  EXPECT_EQ(counted_latency(check, 14s), std::nullopt);
  EXPECT_EQ(counted_latency(check, 15s), 1s);
  check.on_fault(SetLoss{0.1}, Time(20s));
  EXPECT_EQ(counted_latency(check, 40s), std::nullopt);
  check.on_faults_over(Time(50s));
  EXPECT_EQ(counted_latency(check, 64s), std::nullopt);
  EXPECT_EQ(counted_latency(check, 65s), 1s);
  check.on_fault(MoveNode{1}, Time(65100ms));
  EXPECT_EQ(check.latency_of(0, Time(66s)), std::nullopt) << "the value was in flight";
}

TEST(Lateness, OmitsAShortPauseAndTakesALongOneForAFault) {
  LatenessCheck check = started_check();
  check.on_member(member_event::Acknowledged{0}, Time(20s));
  check.on_fault(Pause{1}, Time(20100ms));
  check.on_fault(Resume{1}, Time(20120ms));
  EXPECT_EQ(check.latency_of(0, Time(21s)), 980ms);
  check.on_fault(Pause{1}, Time(21s));
  check.on_fault(Resume{1}, Time(21030ms));
  EXPECT_EQ(check.latency_of(0, Time(22s)), std::nullopt);
}

TEST(Lateness, TakesABurstForAFaultOnlyIfItExceedsALog) {
  LatenessCheck check = started_check();
  const member_event::Submitted large{.value = 0, .bytes = 600};
  check.on_member(large, Time(20s));
  check.on_member(large, Time(20200ms));
  EXPECT_EQ(counted_latency(check, 20200ms), 1s);
  check.on_member(large, Time(20250ms));
  EXPECT_EQ(counted_latency(check, 20250ms), std::nullopt);
}

// Three members on a fast network, with the budget of an agent.
SimulationOptions fast_members(std::uint64_t seed) {
  SimulationOptions options{.test = {}, .strategy = {}};
  options.test.seed = seed;
  options.test.load.nodes = numbered_nodes(3);
  options.test.load.concurrency = 60;
  options.test.environment.network = NetworkModel::ideal;
  options.test.environment.latency = 2ms;
  options.test.environment.latency_distribution = LatencyDistribution::uniform;
  options.strategy.rounds.budget = {100ms, 100ms};
  options.strategy.rounds.latency_hint = 16ms;
  options.strategy.rounds.message_allowance = 1000;
  options.only_invariants = true;
  return options;
}

// A fault that changes nothing makes the cluster an open one.
Scenario open_cluster() { return {.faults = {{{}, StepClock{}}}, .operations = std::nullopt}; }

Duration below(Random& random, Duration end) { return Duration(random.below(end.count())); }

// The limits are small, so that a few values cause polls, and fill the replies to those.
SimulationOptions with_bursts_and_pauses(std::uint64_t seed) {
  SimulationOptions options = fast_members(seed);
  options.strategy.rounds.message_size_max = 64;
  options.strategy.rounds.unreplicated_bytes_max = 8000;
  const Duration begin = LatenessCheck::calm_after, end = begin + 200ms;
  options.test.load.time_limit = end + 20ms;
  Random random(seed, 0);
  const auto any_node = [&] { return static_cast<std::uint32_t>(random.below(3)); };
  Scenario scenario = open_cluster();
  for (Duration at = begin; at < end; at += below(random, 10ms)) {
    const std::uint32_t node = any_node();
    scenario.faults.push_back({at, Pause{node}});
    at += below(random, 12ms);
    scenario.faults.push_back({at, Resume{node}});
  }
  auto& operations = scenario.operations.emplace();
  for (Duration at = begin; at < end; at += below(random, 6ms)) {
    const TimedOperation broadcast{.at = at, .client = any_node(), .is_for_node = true};
    operations.insert(operations.end(), 1 + random.below(20), broadcast);
  }
  options.test.faults.scenario = std::make_shared<const Scenario>(std::move(scenario));
  return options;
}

TEST(Lateness, BeyondTheLimitFailsTheRun) {
  SimulationOptions options = with_bursts_and_pauses(0);
  options.expectations.calm_latency = 1ms;
  EXPECT_THAT(describe_failure(simulate(options)),
              testing::StartsWith("latency budget exceeded: a value took"));
}

TEST(Lateness, BurstsAndShortPausesKeepTheBudget) {
  for (std::uint64_t seed = 0; seed < 60; ++seed) {
    const SimulationResult result = simulate(with_bursts_and_pauses(seed));
    EXPECT_EQ(result.invariants.total(), 0U) << "seed " << seed << ": " << describe_failure(result);
    EXPECT_LE(result.invariants.calm_latency.value_or(Duration::max()), 100ms) << "seed " << seed;
  }
}

// Each direction of each link recovers at a time of its own, as TCP's retransmissions do.
TEST(Lateness, TheOtherMembersReplaceAHubWhoseLinksFlap) {
  for (std::uint64_t seed = 0; seed < 30; ++seed) {
    SimulationOptions options = fast_members(seed);
    options.test.load.time_limit = 30s;
    options.test.load.rate = 4;
    options.expectations.failover_grace = {};
    options.expectations.component_progress = 1500ms;
    Random random(seed, 0);
    Scenario scenario = open_cluster();
    for (Duration at = 2s; at < 26s; at += 3100ms + below(random, 500ms)) {
      for (const Links& link :
           {Links{{0}, {1}}, Links{{0}, {2}}, Links{{1}, {0}}, Links{{2}, {0}}}) {
        scenario.faults.push_back({at, StallLinks{link, 2s + below(random, 1s)}});
      }
    }
    options.test.faults.scenario = std::make_shared<const Scenario>(std::move(scenario));
    const SimulationResult result = simulate(options);
    EXPECT_EQ(result.invariants.total(), 0U) << "seed " << seed << ": " << describe_failure(result);
    EXPECT_GT(result.invariants.component_progress, Duration::zero()) << "seed " << seed;
  }
}

}  // namespace
}  // namespace bruit::workbench::lateness_test

// Rules F9 and F12, in virtual time: what an allowance of messages gains, and what it may cost.
#include "bruit/core/strategies/rounds/pace.h"

#include <gtest/gtest.h>

#include <ranges>

#include "bruit/core/strategies/rounds/rounds.h"
#include "core/rounds/test_cluster.h"

namespace bruit::core::test_cluster::pace_test {
namespace {

struct Cost {
  Duration slowest;
  std::uint64_t messages_per_second;
};

Config with_allowance(std::uint32_t allowance, std::uint32_t count, Duration latency) {
  Config setup{.count = count, .latency = latency};
  setup.options.budget = {100ms, 100ms};
  setup.options.latency_hint = 16ms;
  setup.options.message_allowance = allowance;
  return setup;
}

// Publishes at random nodes, and measures after every node has found its RTT.
Cost measure(const Config& setup, int values_per_second) {
  constexpr std::chrono::seconds span(3);
  TestCluster cluster(setup);
  for (int phase = 0; phase < 2; ++phase) {
    for (Node& node : cluster.nodes) node.slowest = {};
    cluster.messages = 0;
    for (const Time end = cluster.now + span; cluster.now < end;) {
      cluster.publish(cluster.dice.below(setup.count));
      cluster.run_for(cluster.dice.up_to(Duration(2s) / values_per_second));
    }
  }
  const std::uint64_t messages = cluster.messages / span.count();
  EXPECT_LT(cluster.run_until_converged(5s), 5s);
  EXPECT_TRUE(cluster.violations.empty());
  return {std::ranges::max_element(cluster.nodes, {}, &Node::slowest)->slowest, messages};
}

TEST(F9Pace, IsOffByDefault) {
  EXPECT_EQ(rounds::paced_departure({}, 3, 1ms, Time(), Time(1h)), timing::never);
  EXPECT_GT(measure(with_allowance(0, 3, 50us), 1000).slowest, 50ms);
}

TEST(F9Pace, IsTheLongerOfTwoRoundTripsAndTheTimeOfOneScatter) {
  const Time sent(1s);
  RoundsOptions options{.budget = {}, .message_allowance = 1000};
  EXPECT_EQ(rounds::paced_departure(options, 21, 1ms, sent, sent), sent + 20ms);
  EXPECT_EQ(rounds::paced_departure(options, 21, 15ms, sent, sent), sent + 30ms);
  EXPECT_EQ(rounds::paced_departure(options, 21, 1ms, sent, sent + 1s), sent + 1s);
  EXPECT_EQ(rounds::paced_departure(options, 21, 1ms, timing::never, sent), sent + 20ms);
  options.fan_out = 4;
  EXPECT_EQ(rounds::paced_departure(options, 21, 1ms, sent, sent), sent + 4ms);
}

TEST(F9Pace, OnlyALargeJitterLowersTheAllowance) {
  const Time sent(1s);
  const RoundsOptions options{.budget = {}, .message_allowance = 1000};
  EXPECT_EQ(rounds::paced_departure(options, 21, 5ms, sent, sent, 6ms), sent + 20ms);
  EXPECT_EQ(rounds::paced_departure(options, 21, 5ms, sent, sent, 12ms), sent + 40ms);
  EXPECT_EQ(rounds::paced_departure(options, 3, 5ms, sent, sent, 12ms), sent + 10ms);
}

TEST(F9Pace, AValueWaitsForAtMostOnePaceInEachDirection) {
  for (const int rate : {10, 1000, 10'000}) {
    EXPECT_LE(measure(with_allowance(4000, 3, 50us), rate).slowest, 2 * (500us + 50us)) << rate;
  }
  EXPECT_LE(measure(with_allowance(4000, 21, 50us), 1000).slowest, 2 * (5ms + 50us));
}

TEST(F9Pace, TheHubAndItsFollowersEachKeepTheAllowance) {
  // The schedule's own rounds, about ten per second, come on top.
  EXPECT_LE(measure(with_allowance(1000, 11, 50us), 5000).messages_per_second, 2 * 1000 + 200U);
}

TEST(F9Pace, TheRoundTripBoundsTheMessagesOfSlowLinks) {
  // A gather and a scatter per follower every 20 ms, and the schedule's own rounds.
  EXPECT_LE(measure(with_allowance(100'000, 3, 5ms), 2000).messages_per_second, 4 * (50 + 15U));
}

TEST(F9Pace, TheBudgetRemainsTheUpperBound) {
  EXPECT_LE(measure(with_allowance(1, 5, 5ms), 200).slowest, 100ms);
}

TEST(F12Quiet, AValueWaitsForNothing) {
  EXPECT_EQ(measure(with_allowance(4000, 3, 50us), 100).slowest, 2 * 50us);
  EXPECT_EQ(measure(with_allowance(4000, 21, 50us), 100).slowest, 2 * 50us);
}

TEST(F12Quiet, ALongRoundTripAfterALoadDelaysNoValue) {
  TestCluster cluster(with_allowance(4000, 11, 8ms));
  for (const Duration latency : {Duration(8ms), Duration(50us)}) {
    cluster.setup.latency = latency;
    cluster.run_for(100ms);
    for (Node& node : cluster.nodes) node.slowest = {};
    for (int i = 0; i < 200; ++i, cluster.run_for(3ms)) cluster.publish(1 + i % 10);
  }
  EXPECT_EQ(std::ranges::max(cluster.nodes | std::views::transform(&Node::slowest)), 2 * 50us);
}

TEST(F12Quiet, EndsAtABurstAHighRateOrAQueue) {
  const RoundsOptions options{.budget = {100ms, 100ms}, .message_allowance = 1000};
  rounds::QuietAccount account;
  Time now(1s);
  EXPECT_TRUE(account.admits(options, 11, timing::quiet_burst, 1ms, now));
  for (int i = 0; i < 100; ++i, now += 9ms) EXPECT_FALSE(account.admits(options, 11, 1, 1ms, now));
  EXPECT_TRUE(account.admits(options, 11, 1, 1ms, now + 1s));
  EXPECT_FALSE(account.admits(options, 11, 1, 30ms, now + 2s));
}

TEST(RoundsRoundTrip, IsUnknownUntilItIsMeasured) {
  TestCluster cluster(with_allowance(0, 2, 7ms));
  const auto& node = dynamic_cast<const rounds::Rounds&>(cluster.at(1));
  EXPECT_EQ(node.round_trip(NodeId{0}), std::nullopt);
  cluster.publish(1);
  cluster.run_for(5s);
  EXPECT_EQ(node.round_trip(NodeId{0}), 14ms);
}

}  // namespace
}  // namespace bruit::core::test_cluster::pace_test

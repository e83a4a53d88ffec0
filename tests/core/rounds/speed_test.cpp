// What the fast path achieves, in virtual time. The limits are seconds, far below the sweep
// interval, so that the sweep cannot hide a fault of the fast path.
#include <gtest/gtest.h>

#include "core/rounds/test_cluster.h"

namespace bruit::core::test_cluster::speed_test {
namespace {

// Publishes at random nodes, `per_second` values on average.
void load(TestCluster& cluster, Duration duration, int per_second) {
  for (const Time end = cluster.now + duration; cluster.now < end;) {
    const std::uint32_t node = cluster.dice.below(cluster.setup.count);
    if (cluster.nodes[node].strategy) cluster.publish(node);
    cluster.run_for(cluster.dice.up_to(Duration(2s) / per_second));
  }
}

Duration slowest(const TestCluster& cluster) {
  return std::ranges::max_element(cluster.nodes, {}, &Node::slowest)->slowest;
}

TEST(RoundsSpeed, ABurstKeepsItsBudget) {
  for (const std::uint32_t publisher : {0, 3}) {
    Config setup{.count = 5, .latency = 1ms};
    setup.options.message_size_max = 48 << 10;
    TestCluster cluster(setup);
    cluster.run_for(2s);
    for (int i = 0; i < 1000; ++i) cluster.publish(publisher, 1000);
    EXPECT_LT(cluster.run_until_converged(5s), 600ms);
    EXPECT_LE(cluster.value_bytes, 5'000'000U) << "each value crosses each link once";
    EXPECT_TRUE(cluster.at(1).budget_met());
  }
}

TEST(RoundsSpeed, ASlowLinkMakesValuesLateAndSaysSo) {
  TestCluster cluster({.latency = 1ms, .bytes_per_second = 500'000});
  cluster.run_for(2s);
  bool has_reported = false;
  for (int i = 0; i < 1000; ++i) cluster.publish(1, 1000);
  for (int step = 0; step < 200; ++step) {
    cluster.run_for(100ms);
    has_reported = has_reported || !cluster.at(1).budget_met();
  }
  EXPECT_TRUE(cluster.has_converged());
  EXPECT_GT(slowest(cluster), 600ms);
  EXPECT_TRUE(has_reported);
  EXPECT_TRUE(cluster.at(1).budget_met());
}

TEST(RoundsSpeed, AnIdleClusterSendsLessThanOneMessagePerSecond) {
  TestCluster cluster({.count = 25});
  load(cluster, 5s, 50);
  cluster.run_for(10s);
  const std::uint64_t before = cluster.messages;
  cluster.run_for(1h);
  EXPECT_LE(cluster.messages - before, 3600U);
  EXPECT_GE(cluster.messages - before, 2 * 25 * 59U) << "nothing suppresses the sweep";
  for (std::uint32_t node = 0; node < 25; ++node) EXPECT_EQ(cluster.at(node).pending(), 0U);
}

TEST(RoundsSpeed, SweepsThatComeFasterThanTheRoundTripCauseNoRetries) {
  Config setup{.count = 2};
  setup.options.sweep_interval = 150ms;
  TestCluster cluster(setup);
  cluster.run_for(1min);
  EXPECT_EQ(cluster.at(0).counters().retried + cluster.at(1).counters().retried, 0U);
}

TEST(RoundsSpeed, AnIsolatedNodeReportsThatItsValuesAreLate) {
  for (const std::uint32_t node : {0, 1}) {
    TestCluster cluster({.latency = 10ms});
    cluster.run_for(2s);
    cluster.isolate(node);
    for (int step = 0; step < 100; ++step) {
      cluster.publish(node);
      cluster.run_for(100ms);
    }
    EXPECT_FALSE(cluster.at(node).budget_met());
    cluster.heal();
    cluster.run_for(10s);
    EXPECT_TRUE(cluster.at(node).budget_met());
  }
}

TEST(RoundsSpeed, DeliveryResumesSoonAfterTheHubCrashes) {
  for (const std::uint32_t fan_out : {100, 4}) {
    Config setup{.count = 25};
    setup.options.fan_out = fan_out;
    setup.options.budget = {2s, 1500ms};
    TestCluster cluster(setup);
    load(cluster, 5s, 50);
    cluster.kill(0);
    load(cluster, 5s, 50);
    EXPECT_LT(cluster.run_until_converged(10s), 3s);
    EXPECT_LT(slowest(cluster), 5s);
    EXPECT_EQ(cluster.at(2).status(cluster.now).hub, NodeId{1});
    EXPECT_EQ(cluster.at(2).status(cluster.now).suspected, std::vector{NodeId{0}});
  }
}

TEST(RoundsSpeed, QuietFollowersOfACrashedRelayAreAdopted) {
  Config setup{.count = 7};
  setup.options.fan_out = 2;
  setup.options.budget = {1s, 800ms};
  TestCluster cluster(setup);
  cluster.run_for(5s);
  cluster.kill(1);
  cluster.publish(0);
  EXPECT_LT(cluster.run_until_converged(20s), 5s);
}

TEST(RoundsSpeed, AQuietNodeThatCannotReachTheHubIsFoundThroughOthers) {
  for (const std::uint32_t quiet : {1, 4}) {
    TestCluster cluster({.count = 5});
    cluster.run_for(5s);
    cluster.is_up = [quiet](std::uint32_t from, std::uint32_t to) {
      return from + to != quiet || from * to != 0;
    };
    cluster.publish(0);
    EXPECT_LT(cluster.run_until_converged(20s), 4s) << quiet;
    cluster.run_for(3s);
    cluster.publish(0);
    EXPECT_LT(cluster.run_until_converged(20s), 6s) << quiet;
  }
}

TEST(RoundsSpeed, ALostLastMessageIsRepairedWithoutTheSweep) {
  for (const Duration budget : {105ms, 600ms}) {
    for (const std::uint32_t publisher : {0, 2}) {
      Config setup;
      setup.options.budget = {budget, budget};
      TestCluster cluster(setup);
      cluster.run_for(10s);
      cluster.isolate(2);
      cluster.publish(publisher);
      cluster.run_for(150ms);
      cluster.heal();
      EXPECT_LT(cluster.run_until_converged(15s), 5s);
    }
  }
}

TEST(RoundsSpeed, ACatchUpSendsEachValueAboutOnce) {
  for (const std::int64_t bytes_per_second : {0, 600'000, 60'000}) {
    for (const std::uint32_t away : {0, 3}) {
      Config setup{.count = 5};
      setup.options.message_size_max = 256 << 10;
      TestCluster cluster(setup);
      cluster.kill(away);
      for (int i = 0; i < 2000; ++i, cluster.run_for(5ms)) cluster.publish(1 + i % 2, 10'000);
      cluster.run_for(5s);
      cluster.setup.bytes_per_second = bytes_per_second;
      cluster.value_bytes = 0;
      cluster.start(away);
      const Duration ideal =
          bytes_per_second == 0 ? 0s : Duration(1s) * 20'000'000 / bytes_per_second;
      EXPECT_LT(cluster.run_until_converged(1h), ideal * 5 / 4 + 20s)
          << bytes_per_second << " " << away;
      EXPECT_LT(cluster.value_bytes, 24'000'000U) << bytes_per_second << " " << away;
    }
  }
}

TEST(RoundsSpeed, ThroughputAtTheLimitOfUnreplicatedBytesWastesLittle) {
  for (const std::uint32_t publisher : {0, 1}) {
    Config setup{.latency = 1ms, .has_journals = false};
    setup.options.message_size_max = 64 << 10;
    setup.options.unreplicated_bytes_max = 1 << 20;
    setup.options.retention.bytes_max = 8 << 20;
    TestCluster cluster(setup);
    cluster.run_for(2s);
    std::uint64_t accepted = 0;
    for (int i = 0; i < 20'000; ++i, cluster.run_for(50us)) {
      accepted += cluster.publish(publisher, 1000) == PublishResult::accepted ? 1 : 0;
    }
    EXPECT_LT(cluster.run_until_converged(5s), 1s);
    EXPECT_EQ(accepted, 20'000U);
    EXPECT_EQ(cluster.gap_count(), 0U);
    EXPECT_LT(cluster.value_bytes, accepted * 1000 * (2 + publisher) * 11 / 10);
  }
}

TEST(RoundsSpeed, ALatencyHintKeepsTheBudgetFromTheFirstValue) {
  Config setup{.count = 9, .latency = 250ms};
  setup.options.latency_hint = 250ms;
  TestCluster cluster(setup);
  load(cluster, 10s, 50);
  cluster.run_for(2s);
  EXPECT_TRUE(cluster.has_converged());
  EXPECT_LE(slowest(cluster), 600ms);
}

}  // namespace
}  // namespace bruit::core::test_cluster::speed_test

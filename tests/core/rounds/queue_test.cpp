// What `rounds` does if the delay of its messages comes from a queue: rules F10, P3 and P8.
#include <gtest/gtest.h>

#include <variant>

#include "bruit/core/strategies/rounds/queue_watch.h"
#include "core/rounds/test_cluster.h"

namespace bruit::core::test_cluster::queue_test {
namespace {

// Publishes about 50 values per second at random nodes, as challenges 3d and 3e do.
void load(TestCluster& cluster, Duration duration) {
  for (const Time end = cluster.now + duration; cluster.now < end;) {
    const std::uint32_t node = cluster.dice.below(cluster.setup.count);
    if (cluster.nodes[node].strategy) cluster.publish(node);
    cluster.run_for(cluster.dice.up_to(40ms));
  }
}

// Returns the highest latency of a delivery during a load of this length.
Duration slowest_during(TestCluster& cluster, Duration duration) {
  for (Node& node : cluster.nodes) node.slowest = {};
  load(cluster, duration);
  return std::ranges::max_element(cluster.nodes, {}, &Node::slowest)->slowest;
}

// Returns how many messages of this kind the nodes send during `action`.
template <typename Kind, typename Action>
int count_sent(TestCluster& cluster, const Action& action) {
  int count = 0;
  cluster.on_send = [&count](std::uint32_t, const Send& send) {
    count += std::holds_alternative<Kind>(send.message) ? 1 : 0;
  };
  action();
  cluster.on_send = [](std::uint32_t, const Send&) {};
  return count;
}

void expect_recovery(const Budget& budget, std::int64_t capacity) {
  Config setup{.count = 25, .messages_per_second = capacity};
  setup.options.budget = budget;
  TestCluster cluster(setup);
  load(cluster, 5s);
  cluster.stall_queue(3s);
  load(cluster, 25s);
  EXPECT_LT(slowest_during(cluster, 20s), 2 * budget.worst);
  EXPECT_LT(cluster.run_until_converged(10s), 2 * budget.worst);
}

TEST(RoundsQueue, TheLoadOf3dRecoversFromAStall) { expect_recovery({600ms, 400ms}, 500); }

TEST(RoundsQueue, TheLoadOf3eRecoversFromAStall) { expect_recovery({2s, 1s}, 400); }

TEST(RoundsQueue, PushesBeginOnlyWhenAHigherLatencyHasBeenSteady) {
  TestCluster cluster({.count = 5});
  load(cluster, 15s);
  cluster.setup.latency = 250ms;
  EXPECT_EQ(count_sent<rounds::Push>(cluster, [&] { load(cluster, 9s); }), 0);
  EXPECT_FALSE(cluster.at(0).budget_met());
  load(cluster, 9s);
  EXPECT_EQ(slowest_during(cluster, 5s), 250ms);
}

TEST(RoundsQueue, TheRootDoesNotScatterEarlyWhileItSuspectsAQueue) {
  TestCluster cluster({.count = 5});
  load(cluster, 15s);
  cluster.setup.latency = 250ms;
  load(cluster, 3s);
  const int rounds_max = 5s / 500ms + 1;
  EXPECT_LE(count_sent<rounds::Scatter>(cluster, [&] { load(cluster, 5s); }), 4 * rounds_max);
}

TEST(RoundsQueue, ADrainingQueueIsNoRoute) {
  const RoundsOptions options;
  rounds::QueueWatch watch;
  Time now{};
  for (; now < Time{11s}; now += 1s) watch.observe(4s, false, options, now);
  EXPECT_FALSE(watch.suspects_queue);
  for (Duration latency = 2s; latency > 100ms; latency /= 2) {
    watch.observe(latency, false, options, now += 4s);
    EXPECT_TRUE(watch.suspects_queue);
  }
}

TEST(RoundsQueue, ASlightRiseThatCallsForPushesMustLastToo) {
  const RoundsOptions options;
  rounds::QueueWatch watch;
  watch.observe(180ms, false, options, Time{});
  watch.observe(180ms, false, options, Time{20s});
  EXPECT_FALSE(watch.suspects_queue);
  watch.observe(200ms, true, options, Time{21s});
  watch.observe(200ms, true, options, Time{30s});
  EXPECT_TRUE(watch.suspects_queue);
  watch.observe(200ms, true, options, Time{31s});
  EXPECT_FALSE(watch.suspects_queue);
}

TEST(RoundsQueue, TheNoiseOfAFastNetworkIsSteady) {
  const RoundsOptions options;
  rounds::QueueWatch watch;
  watch.observe(1s, false, options, Time{});
  for (int second = 1; second <= 11; ++second) {
    watch.observe(second % 2 == 0 ? 100us : 2ms, false, options, Time{second * 1s});
  }
  EXPECT_FALSE(watch.suspects_queue);
}

TEST(RoundsQueue, RootsThatReachNoPeerScatterOnceToEach) {
  TestCluster cluster({.count = 25});
  load(cluster, 5s);
  cluster.is_up = [](std::uint32_t, std::uint32_t) { return false; };
  int scatters = 0;
  cluster.on_send = [&scatters](std::uint32_t from, const Send& send) {
    scatters += from > 0 && std::holds_alternative<rounds::Scatter>(send.message) ? 1 : 0;
  };
  load(cluster, 10s);
  EXPECT_EQ(scatters, 24 * 23 / 2);
}

TEST(RoundsQueue, ANewRootServesAQuietPeerThatWasFirstToFollowIt) {
  TestCluster cluster({.count = 3});
  cluster.run_for(5s);
  cluster.kill(0);
  cluster.publish(2);
  while (cluster.at(1).status(cluster.now).hub != NodeId{1}) cluster.run_for(10ms);
  for (int value = 0; value < 5; ++value) {
    cluster.publish(1);
    EXPECT_LE(cluster.run_until_converged(5s), 600ms);
  }
}

// A root that withholds its scatters relies on each follower's report, whichever messages are lost.
TEST(RoundsQueue, ANewRootServesAllItsFollowersWithoutTheSweep) {
  for (std::uint64_t seed = 0; seed < 300; ++seed) {
    Config setup{.count = 4, .loss_percent = 40, .seed = seed};
    setup.options.sweep_interval = 1h;
    TestCluster cluster(setup);
    cluster.kill(0);
    for (int value = 0; value < 12; ++value) {
      cluster.publish(1);
      cluster.run_for(cluster.dice.up_to(500ms));
      if (value == 9) cluster.setup.loss_percent = 0;
    }
    EXPECT_LT(cluster.run_until_converged(1min), 1min) << seed;
  }
}

TEST(RoundsQueue, AHubKeepsAFollowerWhoseReportsOfOneInstantAreReordered) {
  TestCluster cluster({.count = 3});
  cluster.run_for(2s);
  for (const std::uint32_t hub : {0, 1}) {
    const rounds::Gather report{.header = {.hub = NodeId{hub}, .sent_at = cluster.now}};
    Outbox outbox;
    cluster.at(0).receive(NodeId{2}, report, cluster.now, outbox);
    EXPECT_EQ(outbox.sends.size(), hub) << "it asks the peer which report is the later one";
  }
}

TEST(RoundsQueue, AFollowerWithoutAScheduleBatchesItsGathersIfRepliesAreLate) {
  TestCluster cluster({.count = 3});
  cluster.setup.latency = 150ms;
  load(cluster, 5s);
  cluster.kill(0);
  for (int step = 0; step < 500 && cluster.at(2).status(cluster.now).hub != NodeId{1}; ++step) {
    cluster.publish(2);
    cluster.run_for(10ms);
  }
  const auto burst = [&] {
    for (int value = 0; value < 50; ++value) {
      cluster.publish(2);
      cluster.run_for(1ms);
    }
  };
  EXPECT_LE(count_sent<rounds::Gather>(cluster, burst), 1);
  EXPECT_LT(cluster.run_until_converged(10s), 2s);
}

TEST(RoundsQueue, AQueueThatOutgrowsEveryTimeoutCausesNoFailover) {
  TestCluster cluster({.count = 5});
  for (int step = 0; step < 180; ++step) {
    cluster.setup.latency = std::min<Duration>(cluster.setup.latency + 100ms, 8s);
    load(cluster, 200ms);
    for (std::uint32_t node = 0; node < cluster.setup.count; ++node) {
      ASSERT_TRUE(cluster.at(node).status(cluster.now).suspected.empty()) << node;
    }
  }
}

TEST(RoundsQueue, OneLateReplyDoesNotDelayTheNextFailoverByItsLength) {
  TestCluster cluster({.count = 3});
  cluster.run_for(2s);
  Outbox lost;
  const rounds::Header header{.hub = NodeId{0}, .sent_at = cluster.now, .echo = cluster.now};
  cluster.kill(0);
  cluster.run_for(25s);
  cluster.at(2).receive(NodeId{0}, rounds::Scatter{.header = header}, cluster.now, lost);
  cluster.publish(2);
  EXPECT_LT(cluster.run_until_converged(1min), 10s);
}

}  // namespace
}  // namespace bruit::core::test_cluster::queue_test

// What a network does beyond Maelstrom: loses, duplicates, delays, links of their own latency, cut
// links, regions, and nodes that are down.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <cmath>
#include <set>
#include <string>

#include "workbench/network/simulated_network.h"

namespace bruit::workbench::network_faults_test {
namespace {

using std::chrono::milliseconds;
using testing::ElementsAre;

constexpr int many = 10'000;

struct FaultyNetwork : testing::Test, SimulatedNetwork {
  FaultyNetwork() : SimulatedNetwork(three_nodes(NetworkModel::ideal, 100)) {}

  void send_many() {
    for (int i = 0; i < many; ++i) send(0, n0, n1, std::to_string(i));
    run_until(100'000);
  }
};

constexpr LatencyModel constant(int ms) {
  return {LatencyDistribution::constant, milliseconds(ms)};
}

TEST_F(FaultyNetwork, LosesTheShareThatItIsTold) {
  conditions.loss = 0.05;
  send_many();
  EXPECT_NEAR(static_cast<double>(lost.size()), many * 0.05, 4 * std::sqrt(many * 0.05));
  EXPECT_EQ(lost.size() + delivered.size(), static_cast<std::size_t>(many));
  // Lost when sent, and counted as sent.
  EXPECT_EQ(lost.front().second, 0);
  EXPECT_EQ(network.stats().servers.send_count, static_cast<std::uint64_t>(many));
}

TEST_F(FaultyNetwork, ASlowLinkTransmitsOneMessageAfterTheOther) {
  conditions.set_rate({.links = {{0}, {1}}, .bytes_per_second = 10});
  send(0, n0, n1, "12345");
  conditions.set_latency({}, constant(1));
  send(0, n0, n1, "6");
  send(0, n0, n1, "78");
  send(0, n1, n0, "back");
  run_until(10'000);
  EXPECT_THAT(delivered,
              ElementsAre(Seen{"back", 1}, Seen{"12345", 600}, Seen{"6", 601}, Seen{"78", 801}));
}

TEST_F(FaultyNetwork, ASlowLinkKeepsTheOrderAndDrainsWhenItsLimitIsLifted) {
  conditions.set_rate({.links = {{0}, {1}}, .bytes_per_second = 1});
  send(0, n0, n1, "first");
  conditions.set_latency({}, constant(1));
  send(0, n0, n1, "second");
  run_until(1000);
  conditions.set_rate({.links = {{0}, {1}}});
  network.drain_unlimited_links(at(1000));
  run_until(60'000);
  EXPECT_THAT(delivered, ElementsAre(Seen{"first", 1100}, Seen{"second", 1100}));
}

TEST_F(FaultyNetwork, LosesNothingOfClients) {
  conditions.loss = 1;
  send(0, c0, n0, "request");
  send(0, n0, c0, "reply");
  send(0, n0, n1, "gossip");
  run_until(1000);
  EXPECT_THAT(delivered, ElementsAre(Seen{"request", 0}, Seen{"reply", 0}));
}

TEST_F(FaultyNetwork, DuplicatesTheShareThatItIsTold) {
  conditions.duplication = 0.02;
  send_many();
  EXPECT_NEAR(static_cast<double>(delivered.size()), many * 1.02, 4 * std::sqrt(many * 0.02));
  // A copy is the same message: it counts once.
  EXPECT_EQ(network.stats().servers.msg_count, static_cast<std::uint64_t>(many));
  EXPECT_EQ(network.stats().servers.recv_count, delivered.size());
}

TEST_F(FaultyNetwork, ACopyTakesItsOwnTime) {
  conditions.set_latency({}, {LatencyDistribution::uniform, milliseconds(100)});
  conditions.duplication = 1;
  send_many();
  std::set<double> times;
  for (const auto& [text, ms] : delivered) {
    if (text == "7") times.insert(ms);
  }
  EXPECT_EQ(times.size(), 2U);
}

TEST_F(FaultyNetwork, ReordersTheShareThatItIsToldByUpToTheGivenTime) {
  conditions.reordering = {.probability = 0.1, .most = milliseconds(50)};
  send_many();
  const auto late = std::count_if(delivered.begin(), delivered.end(),
                                  [](const Seen& seen) { return seen.second > 100; });
  EXPECT_NEAR(static_cast<double>(late), many * 0.1, 4 * std::sqrt(many * 0.1));
  EXPECT_LE(delivered.back().second, 150);
  EXPECT_GT(delivered.back().second, 145);
}

TEST_F(FaultyNetwork, LatencyChangesForWhatIsSentFromThenOn) {
  send(0, n0, n1, "as usual");
  conditions.set_latency({}, constant(30));
  send(0, n0, n1, "fast");
  run_until(1000);
  EXPECT_THAT(delivered, ElementsAre(Seen{"fast", 30}, Seen{"as usual", 100}));
}

TEST_F(FaultyNetwork, ALinkCanHaveALatencyOfItsOwnInEachDirection) {
  conditions.set_latency(Links{{0}, {1, 2}}, constant(10));
  conditions.set_latency(Links{{1}, {0}}, constant(20));
  send(0, n0, n1, "there");
  send(0, n1, n0, "back");
  send(0, n0, n2, "beside");
  send(0, n2, n0, "usual");
  run_until(1000);
  EXPECT_THAT(delivered, ElementsAre(Seen{"there", 10}, Seen{"beside", 10}, Seen{"back", 20},
                                     Seen{"usual", 100}));
}

TEST_F(FaultyNetwork, ALatencyForAllLinksEndsThatOfSingleOnes) {
  conditions.set_latency(Links{{0}, {1}}, constant(10));
  conditions.set_latency({}, constant(40));
  send(0, n0, n1, "there");
  run_until(1000);
  EXPECT_THAT(delivered, ElementsAre(Seen{"there", 40}));
}

TEST_F(FaultyNetwork, ALinkIsCutInOneDirectionUntilItIsMended) {
  conditions.cuts.cut(0, 1);
  send(0, n0, n1, "lost");
  send(0, n1, n0, "back");
  run_until(200);
  conditions.cuts.mend(0, 1);
  send(200, n0, n1, "there");
  run_until(1000);
  EXPECT_THAT(lost, ElementsAre(Seen{"lost", 100}));
  EXPECT_THAT(delivered, ElementsAre(Seen{"back", 100}, Seen{"there", 300}));
}

TEST_F(FaultyNetwork, AServiceIsCutOffByItsLinksAndByNoPartition) {
  const Endpoint seq_kv = Endpoint::service(ServiceName::seq_kv);
  for (const std::uint32_t peer : {1U, 2U}) conditions.cuts.partition(peer, 0);
  send(0, seq_kv, n0, "answer");
  conditions.cuts.cut(0, 4);  // behind three nodes and lin-kv
  send(0, n0, seq_kv, "lost");
  send(0, n1, seq_kv, "request");
  run_until(1000);
  EXPECT_THAT(lost, ElementsAre(Seen{"lost", 100}));
  EXPECT_THAT(delivered, ElementsAre(Seen{"answer", 100}, Seen{"request", 100}));
}

TEST_F(FaultyNetwork, HealingAPartitionLeavesCutLinksCut) {
  conditions.cuts.cut(0, 1);
  conditions.cuts.partition(0, 1);
  conditions.cuts.partition(2, 1);
  conditions.cuts.heal();
  EXPECT_TRUE(conditions.cuts.contains(0, 1));
  EXPECT_FALSE(conditions.cuts.contains(2, 1));
  conditions.cuts.mend(0, 1);
  EXPECT_FALSE(conditions.cuts.any());
}

TEST_F(FaultyNetwork, MendingALinkLeavesThePartition) {
  conditions.cuts.cut(0, 1);
  conditions.cuts.partition(0, 1);
  conditions.cuts.mend(0, 1);
  EXPECT_TRUE(conditions.cuts.contains(0, 1));
}

TEST_F(FaultyNetwork, WhatArrivesAtANodeThatIsDownIsLostAlsoFromClients) {
  send(0, n0, n1, "gossip");
  network.set_down(1, true);
  send(0, c0, n1, "request");
  run_until(200);
  network.set_down(1, false);
  send(200, n0, n1, "after");
  run_until(1000);
  EXPECT_THAT(lost, ElementsAre(Seen{"request", 0}, Seen{"gossip", 100}));
  EXPECT_THAT(delivered, ElementsAre(Seen{"after", 300}));
}

TEST_F(FaultyNetwork, ASlowHostTakesTimeForEveryMessage) {
  conditions.reordering = {.probability = 1, .most = milliseconds(5), .least = milliseconds(2)};
  for (int i = 0; i < 50; ++i) send(20 * i, n0, n1, std::to_string(i));
  run_until(5000);
  ASSERT_EQ(delivered.size(), 50U);
  std::set<double> longer;
  for (std::size_t i = 0; i < delivered.size(); ++i) {
    longer.insert(delivered[i].second - 20.0 * static_cast<double>(i) - 100);
  }
  EXPECT_GE(*longer.begin(), 2);
  EXPECT_LE(*longer.rbegin(), 5);
  EXPECT_GT(longer.size(), 1U);
}

// Whatever a fault draws, the latencies of the others stay as they were.
TEST(NetworkFaults, DrawFromAStreamOfTheirOwn) {
  const auto times = [](bool faulty) {
    TestOptions options = three_nodes(NetworkModel::ideal, 100);
    options.environment.latency_distribution = LatencyDistribution::exponential;
    SimulatedNetwork simulated(options);
    if (faulty) simulated.conditions.loss = 0.5;
    for (int i = 0; i < 100; ++i) simulated.send(0, n0, n1, std::to_string(i));
    simulated.run_until(100'000);
    std::sort(simulated.delivered.begin(), simulated.delivered.end());
    return simulated.delivered;
  };
  const auto all = times(false);
  const auto some = times(true);
  ASSERT_GT(some.size(), 20U);
  ASSERT_LT(some.size(), 80U);
  EXPECT_TRUE(std::includes(all.begin(), all.end(), some.begin(), some.end()));
}

TEST(Regions, AddTheirLatencyBetweenThem) {
  TestOptions options = three_nodes(NetworkModel::ideal, 10);
  options.load.nodes = numbered_nodes(4);
  options.environment.regions = 2;
  options.environment.region_latency = milliseconds(50);
  SimulatedNetwork simulated(options);
  simulated.send(0, Endpoint::node(0), Endpoint::node(1), "within");
  simulated.send(0, Endpoint::node(3), Endpoint::node(2), "within too");
  simulated.send(0, Endpoint::node(1), Endpoint::node(2), "between");
  simulated.run_until(1000);
  EXPECT_THAT(simulated.delivered,
              ElementsAre(SimulatedNetwork::Seen{"within", 10}, SimulatedNetwork::Seen{"within too", 10},
                          SimulatedNetwork::Seen{"between", 60}));
}

}  // namespace
}  // namespace bruit::workbench::network_faults_test

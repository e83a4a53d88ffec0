// The steps of the broadcast series, each under what its challenge has, in virtual time.
#include <gtest/gtest.h>

#include <algorithm>
#include <set>
#include <string>
#include <vector>

#include "bruit/simulation/cluster.h"
#include "challenges/broadcast/steps/broadcast_3a.h"
#include "challenges/broadcast/steps/broadcast_3b.h"
#include "challenges/broadcast/steps/broadcast_3c.h"

namespace bruit::challenges::broadcast_examples_test {
namespace {

using namespace std::chrono_literals;
using namespace maelstrom;
using namespace simulation;

// Maelstrom's grid: row by row, with the neighbours above, below, left and right.
Topology grid(const std::vector<std::string>& nodes) {
  std::size_t side = 1;
  while (side * side < nodes.size()) ++side;
  Topology topology;
  const auto connect = [&](std::size_t a, std::size_t b) {
    if (b >= nodes.size()) return;
    topology.topology[nodes[a]].push_back(nodes[b]);
    topology.topology[nodes[b]].push_back(nodes[a]);
  };
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    topology.topology.try_emplace(nodes[i]);
    if ((i + 1) % side != 0) connect(i, i + 1);
    connect(i, i + side);
  }
  return topology;
}

std::set<std::int64_t> read(Client& client, const std::string& node) {
  const auto values = client.ask<ReadOk>(node, Read{}).messages;
  return {values.begin(), values.end()};
}

// Broadcasts 50 values per second for 20 s, at random nodes, and returns how many are missing.
template <typename Program>
std::size_t count_lost(ClusterOptions options, bool partition) {
  Cluster cluster(application<Program>(), options);
  auto client = cluster.client();
  for (const auto& node : cluster.node_ids()) {
    client.ask<TopologyOk>(node, grid(cluster.node_ids()));
  }
  Random random(options.seed);
  constexpr int count = 1000;
  std::set<std::int64_t> all;
  for (int value = 0; value < count; ++value) {
    if (partition && value == 300) {
      cluster.partition({{"n0", "n3"}, {"n1", "n2", "n4"}});
    }
    if (partition && value == 700) cluster.heal();
    client.start(cluster.node_ids()[random.below(options.nodes)], Broadcast{value});
    all.insert(value);
    cluster.run_for(20ms);
  }
  const Duration end = cluster.now();
  const auto everywhere = [&] {
    return std::all_of(cluster.node_ids().begin(), cluster.node_ids().end(),
                       [&](const std::string& node) { return read(client, node) == all; });
  };
  while (!everywhere() && cluster.now() < end + 10s) cluster.run_for(10ms);
  std::size_t lost = 0;
  for (const auto& node : cluster.node_ids()) lost += all.size() - read(client, node).size();
  return lost;
}

TEST(SimpleBroadcast3a, RemembersWhatItWasTold) {
  Cluster cluster(application<Broadcast3a>());
  auto client = cluster.client();
  client.ask<TopologyOk>("n0", Topology{{{"n0", {}}}});
  for (const int value : {3, 1, 3}) client.ask<BroadcastOk>("n0", Broadcast{value});
  EXPECT_EQ(read(client, "n0"), (std::set<std::int64_t>{1, 3}));
}

TEST(SimpleBroadcast3b, ReachesEveryNodeOfAHealthyNetwork) {
  for (std::uint64_t seed = 1; seed <= 5; ++seed) {
    const std::size_t lost = count_lost<Broadcast3b>({.nodes = 5, .seed = seed}, false);
    EXPECT_EQ(lost, 0U) << "seed " << seed;
  }
}

TEST(SimpleBroadcast3b, LosesValuesInAPartitionWhichIsWhy3cFollows) {
  EXPECT_GT(count_lost<Broadcast3b>({.nodes = 5}, true), 0U);
}

TEST(SimpleBroadcast3c, LosesNothingInAPartition) {
  for (std::uint64_t seed = 1; seed <= 5; ++seed) {
    const std::size_t lost = count_lost<Broadcast3c>(
        {.nodes = 5, .seed = seed, .link = {.latency = 10ms, .jitter = 20ms, .loss = 0.05}}, true);
    EXPECT_EQ(lost, 0U) << "seed " << seed;
  }
}

TEST(SimpleBroadcast3c, OnlyForwardingCrossesACutLinkBeforeItHeals) {
  for (const bool forwards : {true, false}) {
    Cluster cluster(application<Broadcast3c>(forwards), {.nodes = 3});
    auto client = cluster.client();
    const Topology total{{{"n0", {"n1", "n2"}}, {"n1", {"n0", "n2"}}, {"n2", {"n0", "n1"}}}};
    for (const auto& node : cluster.node_ids()) client.ask<TopologyOk>(node, total);
    cluster.cut("n0", "n2");
    client.ask<BroadcastOk>("n0", Broadcast{7});
    cluster.run_for(1s);
    EXPECT_EQ(read(client, "n2").contains(7), forwards);
    cluster.heal();
    cluster.run_for(10s);
    EXPECT_TRUE(read(client, "n2").contains(7));
  }
}

}  // namespace
}  // namespace bruit::challenges::broadcast_examples_test

// Tests of the node in virtual time. docs/workbench/cpp/testing-nodes.md goes through them.
#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>
#include <iostream>
#include <set>

#include "bruit/simulation.h"
#include "notes.h"

namespace notes {
namespace {

using namespace bruit::simulation;
using namespace std::chrono_literals;
using bruit::maelstrom::application;

// By hand: one thing after the other.
TEST(Notes, AreEverywhereSoonAfterAPartition) {
  Cluster cluster(application<Notes>(true), {.nodes = 3, .link = {.latency = 10ms}});
  Client client = cluster.client();
  cluster.partition({{"n0"}, {"n1", "n2"}});
  client.ask<BroadcastOk>("n0", Broadcast{7});
  cluster.run_for(10s);
  EXPECT_TRUE(client.ask<ReadOk>("n2", Read{}).messages.empty());
  cluster.heal();
  cluster.run_for(10s);
  EXPECT_EQ(client.ask<ReadOk>("n2", Read{}).messages, std::set<std::int64_t>{7});
}

// Whole runs: load, faults and checks of the workload `broadcast`.
Simulation cluster_of(bool catches_up) {
  return {.program = application<Notes>(catches_up),
          .nodes = 3,
          .latency = 10ms,
          .partitions = true,
          .faults = {.loss = 0.05}};
}

TEST(Notes, SurvivePartitionsAndLoss) {
  const Runs runs = cluster_of(false).run(Seeds{0, 99});
  EXPECT_TRUE(runs.passed()) << runs;
}

TEST(Notes, AreLostInARestartIfTheNodeDoesNotAsk) {
  Simulation forgetful = cluster_of(false);
  forgetful.faults.kill = true;
  const Runs runs = forgetful.run(Seeds{0, 99});
  ASSERT_FALSE(runs.passed());

  // The first seed that fails, made small: one note and one restart are enough.
  const auto small = forgetful.shrink(runs.failed.front().seed);
  ASSERT_TRUE(small);
  std::cout << runs << '\n' << *small;
  EXPECT_FALSE(small->simulation.run(small->seed).passed);

  // A page to look at, and the reason in words.
  const Recorded recorded = small->simulation.record(small->seed, "store");
  std::cout << '\n' << recorded.explanation << "\nopen " << recorded.report << '\n';
  EXPECT_TRUE(exists(recorded.report));
}

TEST(Notes, SurviveRestartsIfTheNodeAsks) {
  Simulation simulation = cluster_of(true);
  simulation.faults.kill = true;
  const Runs runs = simulation.run(Seeds{0, 999});
  EXPECT_TRUE(runs.passed()) << runs;
}

// Not at random: every run with one deviation from the one without faults.
TEST(Notes, SurviveEveryFaultThatStrikesOnce) {
  const Simulation simulation{.program = application<Notes>(true), .nodes = 2, .latency = 100ms};
  const Explored explored = simulation.explore({.most = 1});
  EXPECT_TRUE(explored.passed()) << explored;
}

}  // namespace
}  // namespace notes

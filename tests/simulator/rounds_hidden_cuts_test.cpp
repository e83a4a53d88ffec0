// Cuts that nobody notices by themselves, since whoever could has nothing to say: each case once
// kept a value from a node for as long as the cut or the silence lasted, or for many seconds after.
#include <gtest/gtest.h>

#include <limits>
#include <memory>
#include <string>

#include "bruit/simulator/explore.h"
#include "bruit/workbench/faults/scenario_text.h"

namespace bruit::workbench::rounds_hidden_cuts_test {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

constexpr std::uint32_t star = std::numeric_limits<std::uint32_t>::max();
constexpr core::Budget no_time_for_rounds{.worst = milliseconds(105), .median = milliseconds(105)};
constexpr core::Budget too_short{.worst = milliseconds(50), .median = milliseconds(50)};

struct Cluster {
  std::uint32_t nodes = 3;
  std::uint32_t fan_out = star;
  milliseconds latency{100};
  core::Budget budget{};
  seconds time_limit{130};
};

SimulationResult run(const Cluster& cluster, const std::string& scenario) {
  SimulationOptions options;
  options.strategy.rounds.budget = cluster.budget;
  options.strategy.rounds.fan_out = cluster.fan_out;
  options.expectations.silence = seconds(20);
  TestOptions& test = options.test;
  test.load.nodes = numbered_nodes(cluster.nodes);
  test.load.concurrency = cluster.nodes;
  test.environment.latency = cluster.latency;
  test.environment.network = NetworkModel::ideal;
  test.load.time_limit = cluster.time_limit;
  test.faults.scenario = std::make_shared<const Scenario>(
      parse_scenario_body(scenario, {.nodes = test.load.nodes,
                                     .clients = test.load.concurrency,
                                     .time_limit = test.load.time_limit}));
  SimulationResult result = simulate(options);
  EXPECT_FALSE(failure_in(result).has_value())
      << (result.invariants.told.empty() ? "" : result.invariants.told.front().what);
  return result;
}

void expect_everywhere_soon_after_the_heal(const Cluster& cluster, const std::string& scenario) {
  const SimulationResult result = run(cluster, scenario);
  ASSERT_TRUE(result.invariants.converged_after_last_heal.has_value()) << scenario;
  EXPECT_LE(*result.invariants.converged_after_last_heal, milliseconds(1600)) << scenario;
}

void expect_shared_during_the_cut(const Cluster& cluster, const std::string& scenario) {
  const SimulationResult result = run(cluster, scenario);
  ASSERT_TRUE(result.invariants.component_progress.has_value()) << scenario;
  EXPECT_LE(*result.invariants.component_progress, seconds(4)) << scenario;
}

// Somebody dies for good with what only it had to pass on, and nobody says anything else.
void expect_shared_after_a_death(Cluster cluster, const std::string& scenario) {
  cluster.time_limit = seconds(800);
  const SimulationResult result = run(cluster, scenario);
  ASSERT_TRUE(result.invariants.component_progress.has_value()) << scenario;
  EXPECT_LE(*result.invariants.component_progress, progress_time) << scenario;
}

TEST(RoundsAfterADeath, WhoeverTheRootCouldNotReachIsFound) {
  for (int first = 2; first < 12; ++first) {
    std::string here = "n0";
    for (int node = 1; node < first; ++node) here += ",n" + std::to_string(node);
    std::string there = "n" + std::to_string(first);
    for (int node = first + 1; node < 12; ++node) there += ",n" + std::to_string(node);
    expect_shared_after_a_death({.nodes = 12}, "5s cut " + here + " <-> " + there +
                                                   "\n"
                                                   "10s client 1 broadcast\n"
                                                   "200s kill n0\n"
                                                   "250s mend " +
                                                   here + " <-> " + there + "\n700s restart n0\n");
  }
}

TEST(RoundsAfterADeath, WhatAnInnerNodeHadLostIsPassedOn) {
  for (const int message : {1, 2, 3, 4}) {
    for (const std::uint32_t fan_out : {1, 2}) {
      expect_shared_after_a_death({.nodes = 6, .fan_out = fan_out},
                                  "0s lose n2 -> n5 message " + std::to_string(message) +
                                      "\n"
                                      "0s lose n2 -> n3 message " +
                                      std::to_string(message) +
                                      "\n"
                                      "10s client 0 broadcast\n"
                                      "11s kill n2\n"
                                      "700s restart n2\n");
    }
  }
}

// n2 has nothing to say, and does not know that it was cut off from its parent.
TEST(RoundsAfterAHiddenCut, AnInnerNodeFindsItsRootAndItsChild) {
  expect_everywhere_soon_after_the_heal({.fan_out = 1},
                                        "6200ms cut n1 <-> n0,n2\n"
                                        "6300ms client 1 broadcast\n"
                                        "86200ms mend n1 <-> n0,n2\n");
}

TEST(RoundsAfterAHiddenCut, AnInnerNodeFindsItsChild) {
  for (const int healed : {100, 102, 104, 106, 108}) {
    expect_everywhere_soon_after_the_heal({.nodes = 4, .fan_out = 2},
                                          "6s cut n0,n1,n2 -> n3\n"
                                          "6s client 2 broadcast\n" +
                                              std::to_string(healed) + "s mend n0,n1,n2 -> n3\n");
  }
}

// n1 has become a root since the one that it had joined ranked below it.
TEST(RoundsAfterAHiddenCut, ARootThatNeverAskedItsFormerRootFindsIt) {
  for (const int healed : {30, 32, 34, 36}) {
    expect_everywhere_soon_after_the_heal({.budget = too_short},
                                          "10s cut n0 <-> n1,n2\n"
                                          "10s client 1 broadcast\n" +
                                              std::to_string(healed) + "s mend n0 <-> n1,n2\n");
  }
}

TEST(RoundsAfterAHiddenCut, ANodeThatRestartedDuringItIsFound) {
  for (const int healed : {60, 62, 64, 66}) {
    expect_everywhere_soon_after_the_heal({.nodes = 2},
                                          "1s client 0 broadcast\n"
                                          "3s cut n0 <-> n1\n"
                                          "3s kill n0\n"
                                          "6s restart n0\n" +
                                              std::to_string(healed) + "s mend n0 <-> n1\n");
  }
}

// n2 reaches both, and answers n1 before it has news of n0.
TEST(RoundsDuringAHiddenCut, ANodeBetweenTwoOthersPassesOn) {
  for (const milliseconds latency : {milliseconds(0), milliseconds(1), milliseconds(100)}) {
    expect_shared_during_the_cut({.latency = latency, .budget = no_time_for_rounds},
                                 "10s cut n1 <-> n0\n"
                                 "10s client 1 broadcast\n");
  }
}

// Only the child of the new root reaches the old one.
TEST(RoundsDuringAHiddenCut, AChildFindsTheOldRoot) {
  expect_shared_during_the_cut({.fan_out = 1},
                               "10s cut n1 <-> n0\n"
                               "10s client 2 broadcast\n");
}

// n4 hangs below n0, and n3 would take it back, but knows n0 only by old news.
TEST(RoundsDuringAHiddenCut, ADeepTreeFallsSilentAgain) {
  for (const milliseconds latency : {milliseconds(0), milliseconds(100)}) {
    run({.nodes = 5, .fan_out = 1, .latency = latency},
        "0s kill n3\n"
        "3s restart n3\n"
        "4s kill n1\n"
        "5s restart n1\n"
        "5s client 4 broadcast\n");
  }
}

}  // namespace
}  // namespace bruit::workbench::rounds_hidden_cuts_test

#include "bruit/simulator/sweep/lower_bound.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>
#include <cmath>

namespace bruit::workbench::lower_bound_test {
namespace {

using namespace std::chrono_literals;

// The load of challenges 3d and 3e.
constexpr BroadcastLoad challenge{.nodes = 25, .operations_per_second = 100, .latency = 100ms};

TEST(LowerBound, NoProtocolIsFasterThanItsMessages) {
  EXPECT_FALSE(lower_bound(challenge, 99ms));
  EXPECT_TRUE(lower_bound(challenge, 100ms));
}

TEST(LowerBound, AtOneLatencyEachValueGoesStraightToEachOtherNode) {
  EXPECT_DOUBLE_EQ(*lower_bound(challenge, 100ms), 24 * 0.5);
}

// A node waits 90 ms for more of its own values, of which one comes in half a second.
TEST(LowerBound, BelowTwoLatenciesOnlyValuesOfOneNodeShareAMessage) {
  EXPECT_NEAR(*lower_bound(challenge, 190ms), 25 * 24 / (0.09 + 0.5) / 100, 1e-9);
}

// A value must reach 24 nodes within 0.4 s, and the next one comes 20 ms later.
TEST(LowerBound, AboveThatValuesOfAllNodesShareMessages) {
  EXPECT_NEAR(*lower_bound(challenge, 500ms), 24 / 0.42 / 100, 1e-6);
}

// Of all tau, tried one by one.
TEST(LowerBound, WaitsForMoreValuesIfThereIsTime) {
  double best = 0;
  for (double tau = 0; tau < 10; tau += 0.001) {
    best = std::max(best, 24 * (2 - std::exp(-2 * tau)) / (0.02 + tau + 1.9));
  }
  EXPECT_NEAR(*lower_bound(challenge, 2s), best / 100, 1e-6);
  EXPECT_GT(best, 24 / 1.92);
}

TEST(LowerBound, OfEndlessNewsEachNodeSendsAndReceivesOnceInTheTimeThatThereIs) {
  const BroadcastLoad endless{.nodes = 25, .operations_per_second = 2e9, .latency = 100ms};
  EXPECT_NEAR(*lower_bound(endless, 600ms) * 2e9, 48 / 0.5, 0.1);
}

TEST(LowerBound, SeldomValuesCostWhatSendingStraightCosts) {
  const BroadcastLoad seldom{.nodes = 25, .operations_per_second = 0.002, .latency = 100ms};
  EXPECT_NEAR(*lower_bound(seldom, 600ms), 24 * 0.5, 0.01);
}

TEST(LowerBound, ASingleNodeNeedsNoMessage) {
  EXPECT_DOUBLE_EQ(*lower_bound({.nodes = 1, .operations_per_second = 10, .latency = {}}, 1s), 0);
}

}  // namespace
}  // namespace bruit::workbench::lower_bound_test

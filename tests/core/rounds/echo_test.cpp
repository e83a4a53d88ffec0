// Rule F11, in virtual time: a hub sends a follower no large echo of its own entries.
#include <gtest/gtest.h>

#include "bruit/core/strategies/rounds/entry_queue.h"
#include "core/rounds/test_cluster.h"

namespace bruit::core::test_cluster::echo_test {
namespace {

class F11NoEcho : public testing::Test {
 protected:
  static Config config() {
    Config setup{.count = 3, .latency = 5ms};
    setup.options.budget = {100ms, 100ms};
    setup.options.latency_hint = 5ms;
    setup.options.message_size_max = 32 << 10;
    return setup;
  }

  F11NoEcho() {
    cluster.run_for(1s);
    cluster.on_send = [this](auto, const Send& send) {
      if (std::holds_alternative<rounds::Exchange>(send.message)) ++exchanges;
    };
  }

  // Each follower publishes 200 values.
  void publish(std::size_t size) {
    for (int i = 0; i < 400; ++i, cluster.run_for(3ms)) cluster.publish(1 + i % 2, size);
    cluster.run_until_converged(1min);
    cluster.setup.loss_percent = 0;
    cluster.run_for(20s);
    EXPECT_TRUE(cluster.violations.empty());
    for (std::uint32_t node = 0; node < 3; ++node) {
      EXPECT_EQ(cluster.nodes[node].delivered, 400U);
      EXPECT_EQ(cluster.at(node).pending(), 0U);
    }
  }

  TestCluster cluster{config()};
  int exchanges = 0;
};

TEST_F(F11NoEcho, ALargeValueCrossesEachLinkOnceAndTheDigestConfirmsIt) {
  publish(5000);
  EXPECT_EQ(cluster.value_bytes, 2 * 400 * 5000U);
  EXPECT_EQ(exchanges, 0);
}

TEST_F(F11NoEcho, SmallValuesShareOneList) {
  publish(20);
  EXPECT_EQ(cluster.value_bytes, 3 * 400 * 20U);
}

TEST_F(F11NoEcho, LostMessagesAreRepaired) {
  cluster.setup.loss_percent = 5;
  publish(5000);
  EXPECT_GT(exchanges, 0);
}

TEST(RoundsEntries, AreOrderedByOriginAndAppearOnce) {
  const auto item = [](std::uint32_t node, std::uint64_t sequence) {
    return rounds::Item{{{NodeId{node}, 1}, sequence, Value("")}, {}, rounds::Item::Source::peer};
  };
  std::string text;
  for (const AgedEntry& aged : rounds::to_entries(
           {item(2, 5), item(1, 2), item(1, 3), item(2, 6), item(1, 1), item(1, 2)}, {})) {
    text +=
        std::to_string(aged.entry.origin.node.index) + std::to_string(aged.entry.sequence) + ' ';
  }
  EXPECT_EQ(text, "11 12 13 25 26 ");
}

}  // namespace
}  // namespace bruit::core::test_cluster::echo_test

// Whoever lacks much gets it in pieces, and nobody waits for that.
#include <gtest/gtest.h>

#include <algorithm>
#include <string>

#include "core/cluster.h"

namespace bruit::core::feeding_test {
namespace {

using namespace std::chrono_literals;

std::size_t size_of_values(const Message& message) {
  return std::visit(
      [](const auto& sent) {
        std::size_t size = 0;
        if constexpr (requires { sent.sync; }) {
          if (!sent.sync.entries) return size;
          for (const Entry& entry : *sent.sync.entries) size += entry.value.bytes().size();
        }
        return size;
      },
      message);
}

class Feeding : public testing::TestWithParam<std::uint32_t> {};

// With losses: pieces are repeated, and what is new goes on.
TEST_P(Feeding, OfAPeerThatWasAwayForLongIsInPiecesAndHoldsNobodyUp) {
  const std::uint32_t away = GetParam();
  StrategyOptions options;
  options.rounds.message_size_max = 4'000;
  Cluster cluster(options, 5, {.latency_min = 20ms, .latency_max = 20ms});
  std::size_t largest = 0;
  cluster.watch = [&](std::uint32_t, const Send& send) {
    largest = std::max(largest, size_of_values(send.message));
  };
  cluster.connected = [away](std::uint32_t from, std::uint32_t to) {
    return from != away && to != away;
  };
  constexpr int held_up = 20'000;
  for (int value = 0; value < held_up; ++value) {
    ASSERT_EQ(cluster.publish(1 + static_cast<std::uint32_t>(value) % 3, std::to_string(value)),
              PublishResult::accepted)
        << "a peer that is away fills no queue";
    if (value % 10 == 0) cluster.run_for(10ms);
  }
  cluster.run_for(1min);
  cluster.connected = nullptr;

  // 109 kB in pieces of 4 kB, ten milliseconds apart. It is found within a second or two.
  const Time healed = cluster.now();
  for (int value = 0; value < 40; ++value) {
    cluster.publish(1, "new " + std::to_string(value));
    cluster.run_for(100ms);
  }
  cluster.run_for(2s);
  const auto& delivered = cluster.delivered(away);
  ASSERT_EQ(delivered.size(), held_up + 40U);
  for (int value = 0; value < held_up; ++value) {
    ASSERT_LT(delivered.at(std::to_string(value)), healed + 3s) << value;
  }
  EXPECT_LE(largest, 4'000U);
  EXPECT_GT(largest, 3'900U);
  for (int value = 0; value < 40; ++value) {
    const std::string name = "new " + std::to_string(value);
    for (std::uint32_t node = 1; node < 4; ++node) {
      EXPECT_LT(cluster.delivered(node).at(name) - cluster.delivered(1).at(name), 600ms) << name;
    }
  }
}

INSTANTIATE_TEST_SUITE_P(Rounds, Feeding, testing::Values(0, 4),
                         [](const auto& test) { return test.param == 0 ? "TheRoot" : "AChild"; });

// Whoever lacks something and does not know it.

TEST(RoundsInATree, QuietNodesBelowADeadOneHearOfNewValues) {
  StrategyOptions options;
  options.rounds.fan_out = 1;
  Cluster cluster(options, 4, {.latency_min = 50ms, .latency_max = 50ms});
  ASSERT_TRUE(cluster.run_for(3min));  // M12 is over
  cluster.connected = [](std::uint32_t from, std::uint32_t to) { return from != 1 && to != 1; };
  cluster.run_for(1min);
  const Time published = cluster.now();
  cluster.publish(0, "a");
  cluster.run_for(10s);
  for (const std::uint32_t below : {2U, 3U}) {
    ASSERT_TRUE(cluster.delivered(below).contains("a")) << below;
    EXPECT_LT(cluster.delivered(below).at("a") - published, 4s) << below;
  }
}

TEST(RoundsSentStraight, ALostValueIsMissedWhenTheNextOfItsNodeComes) {
  StrategyOptions options;
  options.rounds.budget = {.worst = 105ms, .median = 105ms};
  Cluster cluster(options, 5);
  std::uint64_t pushes = 0;
  bool is_push = false;
  cluster.watch = [&](std::uint32_t, const Send& send) {
    is_push = std::holds_alternative<Push>(send.message);
    pushes += is_push ? 1 : 0;
  };
  cluster.connected = [&](std::uint32_t, std::uint32_t) { return !is_push || pushes % 50 != 0; };
  constexpr int values = 1'000;
  std::vector<Time> published;
  for (int value = 0; value < values; ++value) {
    published.push_back(cluster.now());
    cluster.publish(static_cast<std::uint32_t>(value) % 5, std::to_string(value));
    cluster.run_for(20ms);
  }
  cluster.run_for(10s);
  for (std::uint32_t node = 0; node < cluster.count(); ++node) {
    const auto& delivered = cluster.delivered(node);
    ASSERT_EQ(delivered.size(), std::size_t{values});
    for (int value = 0; value < values - 5; ++value) {
      const Duration took =
          delivered.at(std::to_string(value)) - published[static_cast<std::size_t>(value)];
      ASSERT_LT(took, 1s) << value << " at " << node;
    }
  }
}

TEST(LimitsOfRounds, AValueIsAtMostAsLargeAsAMessage) {
  StrategyOptions options;
  options.rounds.message_size_max = 100;
  Cluster cluster(options, 2);
  EXPECT_EQ(cluster.publish(0, std::string(101, 'x')), PublishResult::too_large);
  EXPECT_TRUE(cluster.run_for(3min));  // M12 is over
  EXPECT_EQ(cluster.delivered(0).size(), 0U);
  EXPECT_EQ(cluster.publish(0, std::string(100, 'x')), PublishResult::accepted);
  cluster.run_for(1min);
  EXPECT_EQ(cluster.delivered(1).size(), 1U);
  EXPECT_TRUE(cluster.run_for(2min)) << "after it has made sure of its parent";
}

// With that of a former life its values would reach nobody.
TEST(LifeOfRounds, MustBeGivenANumber) {
  EXPECT_DEATH(make_strategy({}, Members(NodeId{0}, 1), Time{}), "check failed: incarnation");
}

TEST(DeliveredByRounds, SaysWhichNodeAValueIsFromAndItsNumberThere) {
  StrategyOptions options;
  options.rounds.equal_values_are_one = false;
  options.incarnation = 77;
  const auto sender = make_strategy(options, Members(NodeId{1}, 2), Time{});
  const auto receiver = make_strategy(options, Members(NodeId{0}, 2), Time{});
  Outbox sent;
  EXPECT_EQ(sender->publish(Value("tick"), Time{}, sent), PublishResult::accepted);
  EXPECT_EQ(sender->publish(Value("tick"), Time{}, sent), PublishResult::accepted);
  while (sent.delivered.size() < 2 || sent.sends.size() < 2) {
    ASSERT_TRUE(sender->next_tick());
    sender->tick(*sender->next_tick(), sent);
  }
  Outbox received;
  for (const Send& send : sent.sends) receiver->receive(NodeId{1}, send.message, Time{}, received);
  for (const Outbox* outbox : {&sent, &received}) {
    ASSERT_EQ(outbox->delivered.size(), 2U);
    for (std::uint64_t number = 0; number < 2; ++number) {
      EXPECT_EQ(outbox->delivered[number].origin, (Origin{NodeId{1}, 77}));
      EXPECT_EQ(outbox->delivered[number].sequence, number);
      EXPECT_EQ(outbox->delivered[number].value, Value("tick"));
    }
  }
}

}  // namespace
}  // namespace bruit::core::feeding_test

// `rounds` with a journal: what must be durable before what, and what a life knows of former ones.
#include <gtest/gtest.h>

#include <algorithm>
#include <deque>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "bruit/core/journal_queue.h"
#include "bruit/core/strategies/rounds/rounds.h"

namespace bruit::core::journal_test {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

constexpr Time start{seconds(1000)};

std::vector<std::string> texts(const std::vector<Entry>& entries) {
  std::vector<std::string> result;
  for (const Entry& entry : entries) result.emplace_back(entry.value.bytes());
  return result;
}

struct RoundsJournal : testing::Test {
  Rounds node{{}, 7, Members(NodeId{0}, 2), start, std::span<const Entry>()};
  Outbox outbox;
};

TEST_F(RoundsJournal, AValueIsNeitherSentNorShownBeforeItIsDurable) {
  EXPECT_EQ(node.publish(Value("a"), start, outbox), PublishResult::accepted);
  EXPECT_TRUE(outbox.sends.empty());
  EXPECT_TRUE(outbox.delivered.empty());
  ASSERT_EQ(outbox.own.size(), 1U);
  EXPECT_EQ(outbox.own[0].origin, (Origin{NodeId{0}, 7}));
  EXPECT_EQ(outbox.own[0].sequence, 0U);
  outbox.clear();
  node.confirm(1, start + milliseconds(5), outbox);
  EXPECT_EQ(outbox.sends.size(), 1U);
  EXPECT_EQ(texts(outbox.delivered), std::vector<std::string>{"a"});
  EXPECT_TRUE(outbox.own.empty());
  node.sanity_check();
}

TEST_F(RoundsJournal, WhatIsWithdrawnWasNever) {
  node.publish(Value("a"), start, outbox);
  node.publish(Value("b"), start, outbox);
  node.withdraw();
  outbox.clear();
  EXPECT_EQ(node.publish(Value("a"), start, outbox), PublishResult::accepted);
  ASSERT_EQ(outbox.own.size(), 1U);
  EXPECT_EQ(outbox.own[0].sequence, 0U) << "no gap among the numbers";
}

TEST_F(RoundsJournal, AValueThatAPeerBringsMeanwhileIsShownOnce) {
  node.publish(Value("a"), start, outbox);
  const EntryList entries(std::vector<Entry>{{{NodeId{1}, 9}, 0, Value("a")}});
  const Push push{{.sender = 9, .receiver = unknown_incarnation, .times = {}}, entries};
  node.receive(NodeId{1}, push, start, outbox);
  EXPECT_EQ(texts(outbox.delivered), std::vector<std::string>{"a"});
  ASSERT_EQ(outbox.learned.size(), 1U);
  EXPECT_EQ(outbox.learned[0].origin.node, NodeId{1});
  node.receive(NodeId{1}, push, start, outbox);
  EXPECT_EQ(outbox.learned.size(), 1U) << "it is in the journal already";
  node.confirm(1, start, outbox);
  EXPECT_EQ(outbox.delivered.size(), 1U);
}

TEST_F(RoundsJournal, WhatIsNotDurableCountsTowardsTheLimit) {
  RoundsOptions options;
  options.log_limit = 2;
  Rounds small(options, 7, Members(NodeId{0}, 2), start, std::span<const Entry>());
  EXPECT_EQ(small.publish(Value("a"), start, outbox), PublishResult::accepted);
  EXPECT_EQ(small.publish(Value("b"), start, outbox), PublishResult::accepted);
  EXPECT_EQ(small.publish(Value("c"), start, outbox), PublishResult::refused);
}

TEST_F(RoundsJournal, WhatASlowDiskHasHeldUpIsNotSentStraightInOneHugeMessage) {
  const RoundsOptions hurry{.budget = {.worst = milliseconds(105), .median = milliseconds(105)},
                            .message_size_max = 100};
  Rounds child(hurry, 7, Members(NodeId{1}, 3), start, std::span<const Entry>());
  for (char value = 'a'; value < 'a' + 20; ++value) {
    ASSERT_EQ(child.publish(Value(std::string(30, value)), start, outbox), PublishResult::accepted);
  }
  child.confirm(20, start + seconds(1), outbox);
  child.tick(start + seconds(1), outbox);
  EXPECT_EQ(outbox.delivered.size(), 20U);
  std::size_t straight = 0;
  std::size_t by_gathers = 0;
  for (const auto& [to, message] : outbox.sends) {
    if (const auto* push = std::get_if<Push>(&message)) straight = push->entries->size();
    const auto* gather = std::get_if<Gather>(&message);
    if (gather != nullptr && gather->sync.entries) by_gathers += gather->sync.entries->size();
  }
  EXPECT_EQ(straight, 3U);
  EXPECT_EQ(by_gathers, 3U) << "and more follows";
  EXPECT_TRUE(child.next_tick());
  child.sanity_check();
}

// --- Lives ---

// Nodes with disks, 100 ms apart. A write takes no time, but for what came from peers.
class Cluster {
 public:
  explicit Cluster(std::uint32_t count) : nodes_(count) {
    for (std::uint32_t node = 0; node < count; ++node) begin(node);
  }

  void publish(std::uint32_t node, std::string_view value) {
    nodes_[node].rounds->publish(Value(value), now_, outbox_);
    carry_out(node);
  }
  void kill(std::uint32_t node) { nodes_[node].rounds.reset(); }
  void begin(std::uint32_t node) {
    Node& self = nodes_[node];
    self.queue = {};
    self.rounds = std::make_unique<Rounds>(RoundsOptions(), ++lives_,
                                           Members(NodeId{node}, count()), now_, self.disk);
  }

  void run_for(Duration duration) {
    const Time end = now_ + duration;
    for (now_ = next(); now_ <= end; now_ = next()) {
      while (!wire_.empty() && wire_.front().at <= now_) {
        const Flight flight = wire_.front();
        wire_.pop_front();
        if (!nodes_[flight.to].rounds) continue;
        nodes_[flight.to].rounds->receive(NodeId{flight.from}, flight.message, now_, outbox_);
        carry_out(flight.to);
      }
      for (std::uint32_t node = 0; node < count(); ++node) {
        if (!nodes_[node].rounds) continue;
        nodes_[node].rounds->tick(now_, outbox_);
        carry_out(node);
      }
    }
    now_ = end;
  }

  std::uint32_t count() const { return static_cast<std::uint32_t>(nodes_.size()); }
  // What it shows, its former lives included.
  std::size_t shown(std::uint32_t node) const { return nodes_[node].disk.size(); }
  // Entries that were sent by value since the last call.
  std::uint64_t take_entries_sent() { return std::exchange(entries_sent_, 0); }
  // Once they have made sure of their parents (M12), two minutes after their last news.
  bool fall_silent() {
    run_for(std::chrono::minutes(3));
    return wire_.empty() && next() == Time::max();
  }

 private:
  struct Node {
    std::unique_ptr<Rounds> rounds;
    JournalQueue queue;
    std::vector<Entry> disk;
  };
  struct Flight {
    std::uint32_t from;
    std::uint32_t to;
    Message message;
    Time at;
  };

  Time next() const {
    Time result = wire_.empty() ? Time::max() : wire_.front().at;
    for (const Node& node : nodes_) {
      if (!node.rounds) continue;
      result = std::min(result, node.rounds->next_tick().value_or(Time::max()));
      result = std::min(result, node.queue.next().value_or(Time::max()));
    }
    return std::max(result, now_);
  }

  void carry_out(std::uint32_t node) {
    Node& self = nodes_[node];
    self.queue.take(outbox_, now_);
    while (const auto* batch = self.queue.begin(now_)) {
      self.disk.insert(self.disk.end(), batch->entries.begin(), batch->entries.end());
      if (const std::size_t own = self.queue.written()) self.rounds->confirm(own, now_, outbox_);
      self.queue.take(outbox_, now_);
    }
    for (const Send& send : outbox_.sends) {
      std::visit(
          [&](const auto& message) {
            if constexpr (requires { message.sync; }) {
              if (message.sync.entries) entries_sent_ += message.sync.entries->size();
            }
          },
          send.message);
      wire_.push_back({node, send.to.index, send.message, now_ + milliseconds(100)});
    }
    outbox_.clear();
    self.rounds->sanity_check();
  }

  std::vector<Node> nodes_;
  std::deque<Flight> wire_;
  Outbox outbox_;
  Time now_ = start;
  Incarnation lives_ = 100;
  std::uint64_t entries_sent_ = 0;
};

class RoundsLives : public testing::TestWithParam<std::uint32_t> {};

TEST_P(RoundsLives, ANodeComesBackWithItsLogAndOnlyTheDifferenceTravels) {
  const std::uint32_t back = GetParam();
  Cluster cluster(3);
  for (int i = 0; i < 100; ++i) {
    cluster.publish(static_cast<std::uint32_t>(i % 3), std::to_string(i));
    cluster.run_for(milliseconds(20));
  }
  cluster.run_for(seconds(30));
  ASSERT_TRUE(cluster.fall_silent());
  for (std::uint32_t node = 0; node < 3; ++node) ASSERT_EQ(cluster.shown(node), 100U);
  cluster.kill(back);
  cluster.run_for(seconds(1));
  cluster.publish((back + 1) % 3, "while it was dead");
  cluster.run_for(seconds(10));
  cluster.take_entries_sent();
  cluster.begin(back);
  cluster.run_for(seconds(60));
  EXPECT_TRUE(cluster.fall_silent());
  EXPECT_LE(cluster.take_entries_sent(), 2U);
  cluster.publish(back, "new life");
  cluster.run_for(seconds(30));
  for (std::uint32_t node = 0; node < 3; ++node) EXPECT_EQ(cluster.shown(node), 102U);
  EXPECT_TRUE(cluster.fall_silent());
}

TEST_P(RoundsLives, WhatOnlyADeadNodeHadIsEverywhereOnceItIsBack) {
  const std::uint32_t back = GetParam();
  Cluster cluster(3);
  cluster.publish(back, "a");
  cluster.kill(back);  // what it had sent may arrive: so all are killed
  for (std::uint32_t node = 0; node < 3; ++node) cluster.kill(node);
  cluster.run_for(seconds(5));
  for (std::uint32_t node = 0; node < 3; ++node) cluster.begin(node);
  cluster.run_for(seconds(60));
  for (std::uint32_t node = 0; node < 3; ++node) EXPECT_EQ(cluster.shown(node), 1U);
  EXPECT_TRUE(cluster.fall_silent());
}

INSTANTIATE_TEST_SUITE_P(Nodes, RoundsLives, testing::Values(0U, 1U, 2U));

}  // namespace
}  // namespace bruit::core::journal_test

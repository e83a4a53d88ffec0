#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>

#include "bruit/core/journal_queue.h"

namespace bruit::core::journal_queue_retention_test {
namespace {

// Its log retains the entries of one origin from `first` on.
struct RetainingStrategy final : Strategy {
  PublishResult publish(Value /*value*/, Time /*now*/, Outbox& /*outbox*/) override {
    return PublishResult::refused;
  }
  void receive(NodeId /*from*/, const Message& /*message*/, Time /*now*/,
               Outbox& /*outbox*/) override {}
  void tick(Time /*now*/, Outbox& /*outbox*/) override {}
  std::optional<Time> next_tick() const override { return std::nullopt; }
  std::size_t pending() const override { return 0; }
  const Counters& counters() const override { return none; }
  Checkpoint begin_checkpoint(Time /*now*/) override {
    return {.logs = {{.origin = origin, .first = first, .count = first + 2}}, .contacts = {}};
  }

  Origin origin{NodeId{1}, 7};
  std::uint64_t first = 0;
  Counters none;
};

TEST(JournalQueue, KeepsOnlyRetainedEntriesWhileWritesFail) {
  using std::chrono::seconds;
  RetainingStrategy strategy;
  JournalQueue queue;
  Time now{};
  for (std::uint64_t sequence = 0; sequence < 20; ++sequence) {
    Outbox outbox;
    outbox.learned.push_back({strategy.origin, sequence, Value("v")});
    queue.take(outbox, now);
    now += seconds(2);
    strategy.first = sequence > 0 ? sequence - 1 : 0;
    ASSERT_NE(queue.begin(now, strategy), nullptr);
    queue.failed(now);
  }
  EXPECT_EQ(queue.size(), 2U);
  const JournalQueue::Batch* batch = queue.begin(now + seconds(1), strategy);
  ASSERT_NE(batch, nullptr);
  EXPECT_EQ(batch->entries.front().sequence, 18U);
  EXPECT_EQ(batch->ages, (std::vector<Duration>{seconds(5), seconds(3)}));
}

}  // namespace
}  // namespace bruit::core::journal_queue_retention_test

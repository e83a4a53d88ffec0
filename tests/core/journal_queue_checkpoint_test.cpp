#include <gtest/gtest.h>

#include <chrono>
#include <memory>
#include <string>
#include <vector>

#include "bruit/core/journal_queue.h"
#include "bruit/core/make_strategy.h"

namespace bruit::core::journal_queue_checkpoint_test {
namespace {

using std::chrono::seconds;

constexpr Origin peer{NodeId{1}, 7};

struct JournalQueueCheckpoint : testing::Test {
  Time now{};
  std::unique_ptr<Strategy> strategy = make_strategy({.incarnation = 1}, Members({}, 2), now);
  JournalQueue queue;
  Outbox outbox;
};

TEST_F(JournalQueueCheckpoint, ADueCheckpointIsWrittenWithoutEntries) {
  outbox.checkpoint_due = true;
  queue.take(outbox, now);
  EXPECT_EQ(queue.begin(now, *strategy), nullptr);
  const auto* batch = queue.begin(now + JournalQueue::learned_wait, *strategy);
  ASSERT_NE(batch, nullptr);
  EXPECT_TRUE(batch->checkpoint && batch->entries.empty());
  queue.failed(now);
  EXPECT_EQ(queue.next(), now + JournalQueue::retry_after);
}

TEST_F(JournalQueueCheckpoint, AgesAndGapsSurviveAFailedWrite) {
  outbox.learned = {{peer, 3, Value("learned")}};
  outbox.learned_ages = {seconds(5)};
  outbox.gaps = {{peer, 0, 3}};
  queue.take(outbox, now);
  ASSERT_NE(queue.begin(now + seconds(1), *strategy), nullptr);
  queue.failed(now + seconds(1));
  outbox.clear();
  outbox.own = {{{}, 0, Value("own")}};
  queue.take(outbox, now + seconds(2));
  const auto* batch = queue.begin(now + seconds(2), *strategy);
  ASSERT_NE(batch, nullptr);
  EXPECT_EQ(batch->ages, (std::vector<Duration>{seconds(0), seconds(7)}));
  EXPECT_EQ(batch->gaps, (std::vector<Gap>{{peer, 0, 3}}));
}

TEST_F(JournalQueueCheckpoint, ManyLearnedBytesAreWrittenAtOnce) {
  outbox.learned = {{peer, 0, Value(std::string(JournalQueue::learned_bytes_max, 'x'))}};
  queue.take(outbox, now);
  EXPECT_NE(queue.begin(now), nullptr);
}

TEST_F(JournalQueueCheckpoint, ADriverWithoutCheckpointsGetsNoEmptyBatch) {
  outbox.gaps = {{peer, 0, 3}};
  queue.take(outbox, now);
  EXPECT_EQ(queue.begin(now + seconds(1)), nullptr);
  EXPECT_EQ(queue.next(), std::nullopt);
}

}  // namespace
}  // namespace bruit::core::journal_queue_checkpoint_test

#include "bruit/core/journal_queue.h"

#include <gtest/gtest.h>

#include <string>
#include <string_view>

namespace bruit::core::journal_queue_test {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

constexpr Time start{seconds(1000)};

Entry entry(std::uint32_t node, std::uint64_t sequence, std::string_view value) {
  return {{NodeId{node}, 7}, sequence, Value(value)};
}

std::string text(const JournalQueue::Batch* batch) {
  if (batch == nullptr) return "nothing";
  std::string result = std::to_string(batch->own) + ":";
  for (const Entry& each : batch->entries) result.append(each.value.bytes());
  return result;
}

struct JournalQueueTest : testing::Test {
  void own(std::uint64_t sequence, std::string_view value, Time now) {
    outbox.own.push_back(entry(0, sequence, value));
    queue.take(outbox, now);
  }
  void learned(std::uint64_t sequence, std::string_view value, Time now) {
    outbox.learned.push_back(entry(1, sequence, value));
    queue.take(outbox, now);
  }
  Outbox outbox;
  JournalQueue queue;
};

TEST_F(JournalQueueTest, HasNothingToWriteAtFirst) {
  EXPECT_EQ(queue.begin(start), nullptr);
  EXPECT_EQ(queue.next(), std::nullopt);
  EXPECT_EQ(queue.size(), 0U);
}

TEST_F(JournalQueueTest, WritesAClientsValueAtOnceAndWhatComesMeanwhileTogether) {
  own(0, "a", start);
  EXPECT_LE(*queue.next(), start);
  EXPECT_EQ(text(queue.begin(start)), "1:a");
  own(1, "b", start);
  own(2, "c", start);
  EXPECT_EQ(queue.begin(start), nullptr) << "one transaction at a time";
  EXPECT_EQ(queue.next(), std::nullopt);
  EXPECT_EQ(queue.size(), 3U);
  EXPECT_EQ(queue.written(), 1U);
  EXPECT_EQ(text(queue.begin(start)), "2:bc");
  EXPECT_EQ(queue.written(), 2U);
  EXPECT_EQ(queue.size(), 0U);
}

TEST_F(JournalQueueTest, WhatCameFromPeersIsWrittenWithinASecondOrWithAClientsValue) {
  learned(0, "x", start);
  learned(1, "y", start + milliseconds(400));
  EXPECT_EQ(queue.begin(start + milliseconds(499)), nullptr);
  EXPECT_EQ(*queue.next(), start + milliseconds(500));
  EXPECT_EQ(text(queue.begin(start + milliseconds(500))), "0:xy");
  EXPECT_EQ(queue.written(), 0U);

  learned(2, "z", start + seconds(1));
  own(0, "a", start + seconds(1));
  EXPECT_EQ(text(queue.begin(start + seconds(1))), "1:az") << "own values first";
}

TEST_F(JournalQueueTest, AFailureGivesUpAllClientsValuesAndKeepsWhatCameFromPeers) {
  learned(0, "x", start);
  own(0, "a", start);
  EXPECT_EQ(text(queue.begin(start)), "1:ax");
  own(1, "b", start);
  learned(1, "y", start);
  queue.failed(start);
  EXPECT_EQ(queue.size(), 2U);
  EXPECT_FALSE(queue.accepts(start + milliseconds(999)));
  EXPECT_EQ(queue.begin(start + milliseconds(999)), nullptr);
  EXPECT_EQ(*queue.next(), start + seconds(1));
  EXPECT_TRUE(queue.accepts(start + seconds(1)));
  EXPECT_EQ(text(queue.begin(start + seconds(1))), "0:xy");
  queue.written();
  EXPECT_TRUE(queue.accepts(start));
  EXPECT_EQ(queue.size(), 0U);
}

TEST_F(JournalQueueTest, AfterAFailureTheNextClientsValueIsTheAttempt) {
  own(0, "a", start);
  queue.begin(start);
  queue.failed(start);
  EXPECT_EQ(queue.next(), std::nullopt);
  own(0, "b", start + seconds(1));
  EXPECT_EQ(text(queue.begin(start + seconds(1))), "1:b");
  queue.failed(start + seconds(1));
  EXPECT_FALSE(queue.accepts(start + seconds(1)));
}

}  // namespace
}  // namespace bruit::core::journal_queue_test

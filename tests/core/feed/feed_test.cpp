#include "bruit/core/feed/feed.h"

#include <gtest/gtest.h>

#include <chrono>
#include <limits>
#include <string>

namespace bruit::core::feed_test {
namespace {

using std::chrono::seconds;

constexpr Time start{seconds(100)};
constexpr Origin origin{NodeId{1}, 7};
constexpr Retention two_items{.bytes_max = 2 * (Retention::entry_overhead + 1)};

// Each character is a value.
void add(Feed& feed, const std::string& values, Duration age = {}) {
  Outbox outbox;
  for (const char value : values) {
    outbox.deliver({origin, feed.end() + outbox.delivered.size(), Value(std::string(1, value))});
    outbox.delivered_ages.push_back(age);
  }
  feed.append(outbox, start);
}

// "_" is a gap of the strategy, and "!" means that the reader has missed items.
std::string rest(const Feed& feed, Feed::Reader reader) {
  std::string text;
  while (const auto event = feed.next(reader)) {
    if (event->item == nullptr) {
      text += '!';
    } else {
      text += event->item->gap() != nullptr ? "_" : event->item->entry()->value.bytes();
    }
  }
  return text;
}

// The feed of the next run, if the items before `durable_end` were durable.
Feed restarted(const Feed& feed, std::uint64_t durable_end) {
  Feed::Stored stored{.runs = feed.runs(), .first = feed.first(), .items = {}};
  for (auto position = feed.first(); position < durable_end; ++position) {
    stored.items.push_back(feed.at(position));
  }
  return {{}, feed.runs().back().number + 10, start, stored};
}

TEST(Feed, PutsGapsAtTheirPlaceAmongTheValues) {
  Feed feed({}, 10, start);
  Outbox outbox;
  outbox.delivered = {{origin, 2, Value("a")}, {origin, 5, Value("b")}};
  outbox.gaps = {{origin, 0, 2, 0}, {origin, 3, 5, 1}, {origin, 0, 0, 2}};
  feed.append(outbox, start);
  EXPECT_EQ(rest(feed, feed.open({})), "_a_b_");
  EXPECT_EQ(rest(feed, feed.open(feed.cursor_at(3))), "b_");
}

TEST(Feed, MergesTheAdjacentGapsOfOneOutbox) {
  Feed feed({}, 10, start);
  Outbox outbox;
  outbox.delivered = {{origin, 2, Value("a")}, {origin, 3, Value("b")}};
  outbox.gaps = {{origin, 0, 2, 0}, {origin, 7, 10, 0}, {origin, 0, 1, 1},
                 {origin, 0, 0, 1}, {origin, 0, 1, 2},  {origin, 0, 1, 2}};
  const Duration old = std::chrono::seconds(1);
  outbox.gap_ages = {old, old, old, {}, {}, old};
  feed.append(outbox, start);
  EXPECT_EQ(rest(feed, feed.open({})), "_a_b_");
  EXPECT_EQ(*feed.at(1).gap(), (Gap{{}, 0, 5}));
  EXPECT_FALSE(feed.at(3).gap()->has_known_size());
  EXPECT_EQ(rest(feed, {.skips_history = true}), "a_b_") << "only the first is all history";
}

TEST(Feed, ReportsDroppedItemsOnce) {
  Feed feed(two_items, 10, start);
  add(feed, "abcd");
  feed.trim(start);
  EXPECT_EQ(rest(feed, feed.open({})), "cd");
  EXPECT_EQ(rest(feed, feed.open({10, 2})), "cd");
  Feed::Reader reader = feed.open({10, 1});
  EXPECT_EQ(rest(feed, reader), "!cd");
  EXPECT_EQ(rest(feed, feed.open(feed.next(reader)->cursor)), "cd");
}

TEST(Feed, DropsItemsByAgeAndByHorizon) {
  for (const Retention& retention :
       {Retention{.age_max = seconds(9)}, Retention{.horizon = seconds(9)}}) {
    Feed feed(retention, 10, start);
    add(feed, "a", seconds(5));
    add(feed, "b");
    EXPECT_EQ(feed.trim(start), start + seconds(4));
    EXPECT_EQ(feed.trim(start + seconds(4)), start + seconds(9));
    EXPECT_EQ(rest(feed, feed.open({})), "b");
    EXPECT_EQ(feed.trim(start + seconds(9)), Time::max());
    EXPECT_EQ(feed.bytes(), 0U);
  }
}

TEST(Feed, ACursorOfAnUnknownRunYieldsAGapFirst) {
  Feed feed({}, 10, start);
  add(feed, "ab");
  for (const Cursor cursor : {Cursor{9, 1}, Cursor{11, 1}, Cursor{0, 1}}) {
    EXPECT_EQ(rest(feed, feed.open(cursor)), "!ab");
  }
}

TEST(Feed, ACursorBeyondTheDurableEndResumesThere) {
  Feed before({}, 10, start);
  add(before, "abcd");
  Feed feed = restarted(before, 3);
  add(feed, "xcd");
  EXPECT_EQ(rest(feed, feed.open({10, 1})), "bxcd");
  EXPECT_EQ(rest(feed, feed.open({10, 4})), "xcd");
  EXPECT_EQ(rest(feed, feed.open({10, std::numeric_limits<std::uint64_t>::max()})), "xcd");
  EXPECT_EQ(feed.cursor_at(2), (Cursor{10, 2}));
  EXPECT_EQ(feed.cursor_at(3), (Cursor{20, 3}));
}

TEST(Feed, FindsRangesByComparingCursors) {
  Feed before({}, 10, start);
  add(before, "ab");
  Feed feed = restarted(restarted(before, 3), 3);
  add(feed, "cd");
  for (std::uint64_t run = 0; run <= 40; run += 5) {
    for (std::uint64_t position = 0; position <= 6; ++position) {
      const Cursor cursor{run, position};
      std::uint64_t expected = feed.first();
      while (expected < feed.end() && feed.cursor_at(expected) < cursor) ++expected;
      EXPECT_EQ(feed.lower_bound(cursor), expected) << to_string(cursor);
      while (expected < feed.end() && feed.cursor_at(expected) <= cursor) ++expected;
      EXPECT_EQ(feed.upper_bound(cursor), expected) << to_string(cursor);
    }
  }
}

TEST(Feed, AReaderFromNowGetsNeitherTheHistoryNorItsGaps) {
  Feed feed(two_items, 10, start);
  const Feed::Reader reader = feed.open_from_now();
  Outbox outbox;
  outbox.gaps = {{origin, 0, 9, 0}};
  outbox.gap_ages = {seconds(1)};
  feed.append(outbox, start);
  add(feed, "abc", seconds(1));
  add(feed, "d");
  EXPECT_EQ(rest(feed, reader), "d");
  EXPECT_EQ(rest(feed, feed.open({})), "_abcd");
  feed.trim(start);
  EXPECT_EQ(rest(feed, reader), "d") << "only history was dropped";
  feed.append(outbox, start + seconds(2));
  add(feed, "e");
  EXPECT_EQ(rest(feed, reader), "d_e") << "this gap may hold newer values";
  feed.trim(start);
  EXPECT_EQ(rest(feed, reader), "!_e");
}

TEST(Feed, WhatAnEarlierRunDroppedIsNotHistory) {
  Feed feed(two_items, 10, start);
  add(feed, "abcd");
  feed.trim(start);
  const Feed next = restarted(feed, feed.end());
  Feed::Reader reader = next.open({10, 1});
  reader.skips_history = true;
  EXPECT_EQ(rest(next, reader), "!cd");
}

TEST(Feed, ACrashLoopLeavesABoundedNumberOfRuns) {
  Feed feed({}, 10, start);
  add(feed, "a");
  for (std::size_t i = 0; i < 2 * Feed::empty_runs_max; ++i) feed = restarted(feed, 2);
  EXPECT_EQ(feed.runs().size(), Feed::empty_runs_max + 2);
  EXPECT_EQ(rest(feed, feed.open({10, 1})), "");
}

TEST(Cursor, IsAStreamIdAndRisesWhenTheClockGoesBack) {
  const Cursor cursor{new_run(1'800'000'000'000, 5), 3};
  EXPECT_EQ(parse_cursor(to_string(cursor)), cursor);
  for (const char* text : {"", "1", "1-", "-1", "1-2-3", "1-x", "18446744073709551616-0"}) {
    EXPECT_EQ(parse_cursor(text), std::nullopt) << text;
  }
  EXPECT_GT(new_run(1, 0, cursor.run), cursor.run);
}

}  // namespace
}  // namespace bruit::core::feed_test

// Ranges of a TopicFeed: reading them in both directions and measuring them agree.
#include "bruit/mesh/topic_feed.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <random>

#include "bruit/mesh/stored_value.h"

namespace bruit::mesh::topic_feed_test {
namespace {

using detail::TopicFeed;
using testing::ElementsAre;
using testing::IsEmpty;

constexpr std::uint64_t run = 9;

// A letter is a value of that topic, in space 1 if it is a capital. A dash is a gap.
void append(core::Feed& feed, char item, bool is_history = false) {
  if (item == '-') return feed.append({core::Gap{.origin = {}, .end = 1}, {}, is_history});
  const bool is_capital = item < 'a';
  const std::string topic(1, is_capital ? static_cast<char>(item - 'A' + 'a') : item);
  const core::Value value(detail::label_of(is_capital ? 1 : 0, topic));
  feed.append({core::Entry{{}, 0, value}, {}, is_history});
}

struct Items {
  std::vector<std::int64_t> positions;  // negative for a gap
  Cursor next;
};

Items read(const TopicFeed& feed, std::string_view topic, const ReadOptions& options) {
  Items items;
  const auto add = [&](Cursor cursor, int sign) {
    items.positions.push_back(sign * static_cast<std::int64_t>(cursor.position));
  };
  items.next = feed.read(
      topic, options, [&](const Value& value) { add(value.cursor, 1); },
      [&](const Gap& gap) { add(gap.cursor, -1); });
  return items;
}

TEST(TopicFeedRange, EndsAtItsBoundInBothDirections) {
  core::Feed items({}, run, {});
  for (const char item : std::string_view("aaba--Aaba")) append(items, item);
  TopicFeed feed(items);
  items.trim_to(6, core::Retention::forever, {});
  feed.update(items.end());
  ReadOptions range{.after = {run, 1}, .until = {run, 9}};
  EXPECT_THAT(read(feed, "a", range).positions, ElementsAre(-2, 4, -6, 8));
  range.is_reversed = true;
  EXPECT_THAT(read(feed, "a", range).positions, ElementsAre(8, -6, 4, -2));
  EXPECT_THAT(read(feed, "a", {.space = 1}).positions, ElementsAre(-6, 7));
  EXPECT_THAT(read(feed, "a", {.after = {run - 1, 1}, .until = {run, 1}}).positions, IsEmpty());
}

void expect_measured(const TopicFeed& feed, std::string_view topic, const ReadOptions& options) {
  const Items items = read(feed, topic, options);
  const Extent extent = feed.measure(topic, options);
  EXPECT_EQ(extent.size(), items.positions.size());
  EXPECT_EQ(extent.values, std::ranges::count_if(items.positions, [](auto at) { return at > 0; }));
  EXPECT_EQ(extent.next, items.next);
  if (items.positions.empty()) return;
  EXPECT_EQ(extent.last.position, std::abs(items.positions.back()));
}

void expect_reversed(const TopicFeed& feed, std::string_view topic, ReadOptions options) {
  const std::size_t page = options.limit;
  options.limit = ReadOptions().limit;
  options.skip_history = false;
  const Items forward = read(feed, topic, options);
  options.is_reversed = true;
  options.limit = page;
  std::vector<std::int64_t> backward;
  for (int pages = 0; pages < 40; ++pages) {
    const Items items = read(feed, topic, options);
    backward.insert(backward.begin(), items.positions.rbegin(), items.positions.rend());
    options.until = items.next;
  }
  EXPECT_EQ(backward, forward.positions);
}

TEST(TopicFeedRange, MeasuringAndReversingAgreeWithReading) {
  for (unsigned seed = 0; seed < 3000 && !HasFailure(); ++seed) {
    SCOPED_TRACE(seed);
    std::mt19937 random(seed);
    core::Feed items({}, run, {});
    for (int i = 0; i < 24; ++i) append(items, "aabA--"[random() % 6], random() % 4 == 0);
    TopicFeed feed(items);
    items.trim_to(random() % 30, core::Retention::forever, {});
    feed.update(std::max<std::uint64_t>(items.first(), items.end() - random() % 3));
    const ReadOptions options{.after = {run - random() % 8 / 7, random() % 20},
                              .limit = 1 + random() % 12,
                              .skip_history = random() % 2 == 0,
                              .space = static_cast<Space>(random() % 4 / 3),
                              .until = {run, random() % 32}};
    for (const std::string_view topic : {"a", "c", ""}) {
      expect_measured(feed, topic, options);
      expect_reversed(feed, topic, options);
    }
  }
}

}  // namespace
}  // namespace bruit::mesh::topic_feed_test

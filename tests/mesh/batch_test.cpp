// Batches, spaces, subscriber counts and the causes of refusals.
#include "bruit/mesh/stored_value.h"
#include "mesh/fixture.h"

namespace bruit::mesh::batch_test {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

Batch batch_of(std::size_t count, std::size_t size) {
  Batch batch;
  for (std::size_t i = 0; i < count; ++i) batch.publish("t", std::string(size, 'x'));
  return batch;
}

TEST_F(MeshTest, ABatchKeepsItsPlaceAmongPublishesAndHasACursorForEachValue) {
  Mesh a(options(nullptr, "a"));
  Batch batch;
  batch.publish("t", "2");
  EXPECT_EQ(batch.publish("other", "x"), 1U);
  batch.publish("t", "3");
  a.async_publish("t", "1", {});
  const PublishResult result = a.commit(batch);
  ASSERT_EQ(result.cursors.size(), 3U);
  EXPECT_EQ(result.cursor, result.cursors[2]);
  EXPECT_THAT(read_all(a, "t"), ElementsAre("1", "2", "3"));
  EXPECT_THAT(read_all(a, all_topics, {.after = result.cursors[0]}), ElementsAre("x", "3"));
  EXPECT_TRUE(a.commit(Batch()));
  EXPECT_EQ(a.status().counters.published, 4U);
}

TEST_F(MeshTest, OneInvalidValueRefusesItsBatch) {
  Mesh a(options());
  const auto error_with = [&](std::string_view topic, std::size_t size, Space space) {
    Batch batch = batch_of(1, 1);
    batch.publish(topic, std::string(size, 'x'), space);
    return a.commit(batch).error;
  };
  EXPECT_EQ(error_with("", 1, 0), PublishError::invalid_topic);
  EXPECT_EQ(error_with(std::string(256, 't'), 1, 1), PublishError::invalid_topic);
  EXPECT_EQ(error_with("t", 1, all_spaces), PublishError::invalid_topic);
  EXPECT_EQ(error_with("t", value_size_limit + 1, 0), PublishError::too_large);
  EXPECT_EQ(a.commit(batch_of(4, value_size_limit)).error, PublishError::too_large);
  EXPECT_THAT(read_all(a, all_topics), IsEmpty());
  EXPECT_TRUE(a.commit(batch_of(4, value_size_limit - 1)));
}

TEST_F(MeshTest, HalfOfASmallRetentionLimitsValuesAndBatches) {
  Options small = options();
  small.retain_bytes = 100'000;
  Mesh a(small);
  EXPECT_TRUE(a.publish("t", std::string(50'000, 'x')));
  EXPECT_EQ(a.publish("t", std::string(50'001, 'x')).error, PublishError::too_large);
  EXPECT_TRUE(a.commit(batch_of(2, 24'000)));
  EXPECT_EQ(a.commit(batch_of(2, 25'000)).error, PublishError::too_large);
}

TEST_F(MeshTest, ARefusalNamesItsCause) {
  Options limited = options();
  limited.seeds = {Mesh(options()).address()};  // it is never reached, so no value is confirmed
  limited.unreplicated_bytes_max = 64 << 10;
  limited.publish_timeout = {};
  Mesh a(limited);
  EXPECT_EQ(a.publish("t", std::string(40'000, 'x')).cause, RefusalCause::none);
  const PublishResult full = a.commit(batch_of(2, 20'000));
  EXPECT_EQ(full.error, PublishError::refused);
  EXPECT_EQ(full.cause, RefusalCause::back_pressure);
  EXPECT_EQ(a.length("t"), 1U);
  a.force_leave();
  EXPECT_EQ(a.publish("t", "x").cause, RefusalCause::leaving);
}

TEST_F(MeshTest, SpacesAreSeparateOnPeersAndAfterARestart) {
  const auto expect_separate = [](const Mesh& member) {
    EXPECT_THAT(read_all(member, "t"), ElementsAre("zero"));
    EXPECT_THAT(read_all(member, all_topics), ElementsAre("zero"));
    EXPECT_THAT(read_all(member, "t", {.space = 7}), ElementsAre("seven"));
    EXPECT_THAT(read_all(member, all_topics, {.space = all_spaces}), ElementsAre("seven", "zero"));
    EXPECT_EQ(member.length(all_topics), 1U);
  };
  {
    Mesh a(options(nullptr, "a"));
    Mesh b(options(&a));
    Lines lines;
    const auto subscription = b.subscribe_in(
        7, "t", Cursor::oldest(),
        [&](const Value& value) { lines.add(std::to_string(value.space).append(value.bytes)); },
        {});
    Batch batch;
    batch.publish("t", "seven", 7);
    batch.publish("t", "zero");
    ASSERT_TRUE(a.commit(batch));
    ASSERT_TRUE(eventually([&] { return b.status().retained_values == 2 && lines.count("") > 0; }));
    EXPECT_THAT(lines.all(), ElementsAre("7seven"));
    expect_separate(b);
  }
  expect_separate(Mesh(options(nullptr, "a")));
}

TEST(StoredValue, KeepsTheFormOfRelease030InSpaceZero) {
  EXPECT_EQ(detail::label_of(0, "bans"), "\4bans");
  const std::string stored("\1\0\0payload", 10);
  const detail::StoredValue value = detail::split_value(stored);
  EXPECT_EQ(value.space, 0);
  EXPECT_EQ(value.topic, std::string(1, '\0'));
  EXPECT_EQ(value.payload, stored.substr(2));
}

TEST_F(MeshTest, SubscriberCountsAddUpOverTheMembers) {
  Mesh a(options());
  Mesh b(options(&a));
  ASSERT_TRUE(eventually([&] { return a.status().members == 2; }));
  a.set_subscriber_count("t", 1);
  b.set_subscriber_count("t", 2);
  b.set_subscriber_count("t", 40, 3);
  SubscriberCounts counted;
  const auto count = [&](const std::vector<std::string>& topics, Space space) {
    EXPECT_TRUE(eventually([&] {
      counted = a.count_subscribers(topics, space);
      return counted.is_complete && counted.counts[0] > 1;
    }));
    return counted.counts;
  };
  EXPECT_THAT(count({"t", "", "other"}, 0), ElementsAre(3, 0, 0));
  EXPECT_THAT(count({"t"}, 3), ElementsAre(40));
  EXPECT_THROW(a.count_subscribers(std::vector<std::string>(counted_topics_max + 1)),
               std::length_error);
}

}  // namespace
}  // namespace bruit::mesh::batch_test

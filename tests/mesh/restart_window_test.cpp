// Options::restart_window: a reader from now begins with the values of its member's downtime.
#include <atomic>
#include <optional>
#include <string>
#include <vector>

#include "mesh/fixture.h"

namespace bruit::mesh::restart_window_test {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

// A sole member with a data directory and a long window.
class RestartTest : public MeshTest {
 public:
  void start() {
    Options settings = options(nullptr, "a");
    settings.restart_window = std::chrono::hours(1);
    member.reset();
    member.emplace(settings);
  }
  std::vector<std::string> due(std::string_view topic) const {
    return read_all(*member, topic, {.after = Cursor::now(), .is_peek = true});
  }
  Subscription watch(Lines& lines) {
    const auto add = [&lines](const KeyEvent& event) {
      const bool is_reset = event.kind == KeyEvent::Kind::reset;
      const char* sign = event.kind == KeyEvent::Kind::set ? "+" : "-";
      lines.add(is_reset ? "reset" : sign + std::string(event.entry.key));
    };
    return member->watch(add, {.skips_state = true});
  }
  // Returns the events of a new watch that precede a further change.
  std::vector<std::string> recent_events() {
    Lines lines;
    const Subscription subscription = watch(lines);
    EXPECT_TRUE(member->set("marker", ""));
    EXPECT_TRUE(eventually([&] { return lines.count("marker") > 0; }));
    std::vector<std::string> events = lines.all();
    events.pop_back();
    return events;
  }

  std::optional<Mesh> member;
};

TEST_F(MeshTest, ARestartWindowMovesNowBeforeTheDowntime) {
  Mesh a(options());
  Options settings = options(&a, "b");
  std::optional<Mesh> b(settings);
  ASSERT_TRUE(a.publish("t", "stored"));
  ASSERT_TRUE(eventually([&] { return b->length("t") == 1; }));
  b.reset();
  ASSERT_TRUE(a.publish("t", "downtime"));

  settings.restart_window = std::chrono::hours(1);
  b.emplace(settings);
  Lines lines;
  const Subscription subscription =
      b->subscribe("t", Cursor::now(), [&](const Value& value) { lines.add(value.bytes); }, {});
  ASSERT_TRUE(eventually([&] { return lines.count("downtime") == 1; }));
  EXPECT_THAT(lines.all(), ElementsAre("downtime"));
  EXPECT_THAT(read_all(*b, "t", {.after = b->subscription_start(), .skip_history = true}),
              ElementsAre("downtime"));
  b.reset();

  b.emplace(options(&a, "b"));
  EXPECT_EQ(b->subscription_start(), b->end());
  EXPECT_THAT(read_all(*b, "t", {.after = Cursor::now()}), IsEmpty());
}

TEST_F(RestartTest, AValueIsDueUntilASubscriptionOrAReadFromNowHasIt) {
  start();
  for (const char* topic : {"ended", "open", "read", "other"}) {
    ASSERT_TRUE(member->publish(topic, topic));
  }
  start();
  Lines lines;
  const OnValue add = [&](const Value& value) { lines.add(value.bytes); };
  Subscription ended = member->subscribe("ended", Cursor::now(), add, {});
  const Subscription open = member->subscribe("open", Cursor::now(), add, {});
  ASSERT_TRUE(eventually([&] { return lines.all().size() == 2; }));
  ended.cancel();
  EXPECT_THAT(read_all(*member, "read", {.after = Cursor::now()}), ElementsAre("read"));
  EXPECT_THAT(read_all(*member, "other"), ElementsAre("other"));
  start();
  EXPECT_THAT(due(all_topics), ElementsAre("other"));
}

TEST_F(RestartTest, WhatASlowSubscriptionLacksIsDueAlthoughAnotherHasIt) {
  start();
  for (const char* value : {"1", "2", "3"}) ASSERT_TRUE(member->publish("t", value));
  Lines fast;
  const Subscription first =
      member->subscribe("t", Cursor::now(), [&](const Value& value) { fast.add(value.bytes); }, {});
  std::atomic<bool> is_assigned = false;
  std::atomic<bool> has_ended = false;
  Subscription slow;
  const auto end_at_once = [&](const Value&) {
    eventually([&] { return is_assigned.load(); });
    slow.cancel();
    has_ended = true;
  };
  slow = member->subscribe("t", Cursor::now(), end_at_once, {});
  is_assigned = true;
  ASSERT_TRUE(eventually([&] { return has_ended && fast.all().size() == 3; }));
  start();
  EXPECT_THAT(due("t"), ElementsAre("2", "3"));
}

TEST_F(RestartTest, AWatchWithoutTheStateBeginsWithTheChangesThatNoWatchWasSent) {
  start();
  ASSERT_TRUE(member->set("deleted", "1"));
  ASSERT_TRUE(member->set("kept", "1"));
  ASSERT_TRUE(member->erase("deleted"));
  start();
  EXPECT_THAT(recent_events(), ElementsAre("-deleted", "+kept"));
  start();
  EXPECT_THAT(recent_events(), IsEmpty());
}

TEST_F(RestartTest, EachWatchRecallsTheChangesOfItsPrefixAndSpaceUpToItsBeginning) {
  start();
  const auto recalled = [&] {
    Lines lines;
    const auto add = [&](const KeyEvent& event) {
      lines.add(event.kind == KeyEvent::Kind::synced ? "synced" : event.entry.key);
    };
    const Subscription subscription =
        member->watch(add, {.skips_state = true, .prefix = "b", .recent = RecentChanges::only});
    EXPECT_TRUE(eventually([&] { return lines.count("synced") > 0; }));
    return lines.all();
  };
  for (const char* name : {"c", "b3", "a"}) ASSERT_TRUE(member->set(name, "1"));
  EXPECT_THAT(recalled(), ElementsAre("b3", "synced"));
  for (const char* name : {"b3", "b1"}) ASSERT_TRUE(member->set(name, "2"));
  ASSERT_TRUE(member->set("b2", "2", std::nullopt, 1));
  EXPECT_THAT(recalled(), ElementsAre("b1", "b3", "synced"));
}

TEST_F(RestartTest, AWatchBeginsWithTheStateAfterACrash) {
  start();
  const std::filesystem::path record = directory / "a/member.restart";
  std::filesystem::create_hard_link(record, directory / "while-running");
  ASSERT_TRUE(member->set("unreported", "1"));
  member.reset();
  std::filesystem::rename(directory / "while-running", record);
  start();
  Lines lines;
  const Subscription subscription = watch(lines);
  ASSERT_TRUE(eventually([&] { return lines.count("+unreported") > 0; }));
  EXPECT_EQ(lines.all().front(), "reset");
}

TEST_F(RestartTest, AWatchBeginsWithTheStateIfTooManyKeysHaveChanged) {
  Options settings = options();
  settings.restart_window = std::chrono::hours(1);
  member.emplace(settings);
  for (int batches = 0; batches < 30; ++batches) {
    Batch batch;
    for (int number = 0; number < 1000; ++number) {
      batch.set(std::to_string(1000 * batches + number) + std::string(1000, 'k'), "");
    }
    ASSERT_TRUE(member->commit(batch));
  }
  Lines lines;
  const Subscription subscription = watch(lines);
  ASSERT_TRUE(eventually([&] { return !lines.all().empty(); }));
  EXPECT_EQ(lines.all().front(), "reset");
}

TEST(RestartWindow, IsNeitherNegativeNorLongerThanTheRetentionAllows) {
  EXPECT_THROW(check_options({.restart_window = std::chrono::seconds(-1)}), Error);
  Options beyond_retention;
  beyond_retention.retain_for = std::chrono::seconds(60);
  beyond_retention.restart_window = std::chrono::seconds(30);
  EXPECT_NO_THROW(check_options(beyond_retention));
  beyond_retention.restart_window = std::chrono::seconds(31);
  EXPECT_THROW(check_options(beyond_retention), Error);
}

}  // namespace
}  // namespace bruit::mesh::restart_window_test

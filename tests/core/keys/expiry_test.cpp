// Deadlines (M6) and touches (M10).
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>

#include "bruit/simulator/members/key_disk.h"
#include "core/keys/site.h"

namespace bruit::core::keys::expiry_test {
namespace {

using namespace test_site;
using testing::ElementsAre;

// Three sites that list each other, and whose clocks agree.
class KeyExpiry : public testing::Test {
 protected:
  explicit KeyExpiry(const Options& options = {}) : a(1, options), b(2, options), c(3, options) {
    a.replica.set_members(a.id, {b.id, c.id}, {}, false, a.now);
    b.replica.set_members(b.id, {a.id, c.id}, {}, false, b.now);
    c.replica.set_members(c.id, {a.id, b.id}, {}, false, c.now);
  }

  void pass(Duration time) {
    for (Site* site : {&a, &b, &c}) {
      site->now += time;
      site->sent();
    }
  }
  void meet_all() {
    meet(a, b);
    meet(a, c);
    meet(b, c);
    meet(a, b);
  }
  std::string get(const std::string& key) const { return a.get(key) + b.get(key) + c.get(key); }
  static std::optional<Duration> ttl(const Site& site, bool with_staged = false) {
    const View view = site.replica.view(with_staged, site.now);
    const PackedRow* row = view.find(0, "k");
    return row != nullptr ? view.ttl(*row) : Duration::zero();
  }
  static std::size_t keys(const Site& site) { return site.replica.view(false, site.now).size(0); }
  // One letter for each change: an `e` for an expiry, and otherwise a `w`.
  static std::string take_changes(Site& site) {
    site.sent();
    std::string letters;
    for (const Changed& each : std::exchange(site.effects.changed, {})) {
      letters += each.is_expiry ? 'e' : 'w';
    }
    return letters;
  }

  Site a, b, c;
};

TEST_F(KeyExpiry, AValueIsHiddenAtItsDeadlineAndCountsAsExpiredFromThenOn) {
  a.write("k", "1", 10s);
  EXPECT_EQ(take_changes(a), "w");
  pass(9s);
  EXPECT_EQ(ttl(a), 1s);
  EXPECT_EQ(a.replica.state().table().lives().next_change(), a.now + 1s);
  pass(1s);
  EXPECT_EQ(a.get("k") + take_changes(a), "-e");
  const Table& table = a.replica.state().table();
  EXPECT_EQ(keys(a) + table.bytes(), 0U);
  EXPECT_EQ(table.lives().expired_bytes(), row_overhead + 2);
  a.write("k", {});
  EXPECT_EQ(a.rows(), 0U);
  EXPECT_EQ(take_changes(a), "");
}

TEST_F(KeyExpiry, ASoleMemberDropsAValueAtOnceAndWakesUpForThat) {
  Site sole(4);
  sole.write("k", "1", 5s);
  EXPECT_EQ(sole.replica.tick(sole.now), sole.now + 5s);
  sole.now += 5s;
  sole.replica.set_has_unlisted(true);
  sole.sent();
  EXPECT_EQ(sole.rows(), 1U);
  sole.replica.set_has_unlisted(false);
  sole.sent();
  EXPECT_EQ(sole.rows(), 0U);
  EXPECT_EQ(sole.replica.state().dropped_early(), 0U);
}

TEST_F(KeyExpiry, AValueIsDroppedOnlyWhenEveryMemberWasCoveredWellAfterItsDeadline) {
  a.write("k", "1", 10s);
  meet_all();
  pass(10s + timing::touch_margin - 1ms);
  meet_all();
  EXPECT_EQ(a.rows() + b.rows() + c.rows(), 3U);
  pass(1ms);
  meet(a, b);
  EXPECT_EQ(a.rows(), 1U);
  meet(a, c);
  EXPECT_EQ(a.rows(), 0U);
  meet(a, b);
  EXPECT_EQ(b.rows(), 0U) << "a sync spreads the drop";
}

TEST_F(KeyExpiry, AnOldReceiptOrLapCoversOnlyTheTimeOfItsRequest) {
  a.write("k", "1", 10s);
  meet_all();
  a.replica.reconnected(b.id, a.now);
  b.receive(a, a.sent<Probe>().at(0));
  const Receipt old = b.sent<Receipt>().at(0);
  c.write("other", "1");
  const Fetch fetch = begin_lap(a, c);
  pass(1min);
  meet(b, c);
  a.receive(b, old);
  Receipt of_another_run = old;
  ++of_another_run.probe_run;
  of_another_run.probe_sent_at = a.now;
  a.receive(b, of_another_run);
  finish_lap(a, c, fetch);
  EXPECT_EQ(a.rows(), 2U);
  meet(a, c);
  EXPECT_EQ(a.rows(), 2U);
  meet(a, b);
  EXPECT_EQ(a.rows(), 1U);
}

TEST_F(KeyExpiry, ADepartureStartsTheCoveringAgain) {
  a.write("k", "1", 10s);
  meet_all();
  c.touch("k", 1h);
  pass(1min);
  meet(a, b);
  meet(b, c);
  a.replica.set_members(a.id, {b.id}, {}, false, a.now);
  a.sent();
  meet(a, b);
  EXPECT_EQ(a.get("k"), "1");
}

TEST_F(KeyExpiry, AMemberThatIsCutOffEndsNoSessionThatTheOthersHaveRefreshed) {
  a.write("k", "1", 10s);
  meet_all();
  for (int i = 0; i < 100; ++i) {
    pass(8s);
    b.touch("k", 10s);
    meet(a, b);
  }
  EXPECT_EQ(get("k"), "11-");
  EXPECT_EQ(a.rows(), 2U);
  take_changes(c);
  meet(c, a);
  EXPECT_EQ(get("k") + take_changes(c), "111w");
  EXPECT_EQ(ttl(c), 10s);
  EXPECT_EQ(keys(c), 1U);
}

TEST_F(KeyExpiry, ATouchNeitherRevivesADeletedValueNorRevertsANewOne) {
  for (const char* key : {"deleted", "written"}) a.write(key, "1", 1h);
  meet_all();
  a.write("deleted", {});
  a.write("written", "2", 1min);
  pass(1s);
  for (const char* key : {"deleted", "written"}) b.touch(key, 2h);
  meet(b, c);
  meet_all();
  EXPECT_EQ(get("deleted") + get("written"), "---222");
  EXPECT_EQ(a.rows() + b.rows() + c.rows(), 3U);
  pass(1min);
  EXPECT_EQ(get("written"), "---");
}

TEST_F(KeyExpiry, TheLongestOfConcurrentTouchesWinsAndALaterOneReplacesThem) {
  a.write("k", "1", 1h);
  meet_all();
  a.touch("k", 30s);
  b.touch("k", 20s);
  meet_all();
  EXPECT_EQ(ttl(c), 30s);
  c.touch("k", {});
  EXPECT_EQ(ttl(c), std::nullopt);
  c.touch("k", 5s);
  meet_all();
  EXPECT_EQ(ttl(a), 5s);
  EXPECT_EQ(a.rows(), 2U);
  EXPECT_EQ(a.replica.state().table().bytes(), row_overhead + 2);
  pass(5s);
  EXPECT_EQ(a.replica.state().table().lives().expired_bytes(), 2 * row_overhead + 3);
  a.touch("k", 1h);
  EXPECT_EQ(get("k"), "---");
  pass(timing::touch_margin);
  meet_all();
  EXPECT_EQ(a.rows(), 0U);
}

TEST_F(KeyExpiry, ATouchReplacesTheValuesBelowItsOwn) {
  b.write("k", "b");
  pass(1s);
  a.write("k", "a");
  meet_all();
  c.touch("k", 1s);
  meet_all();
  pass(1s);
  EXPECT_EQ(get("k"), "---");
}

TEST_F(KeyExpiry, AnUpdateWithATouchWaitsForItsValue) {
  a.link({c.id});
  b.link({c.id});
  a.write("k", "1", 10s);
  const Updates write = a.sent<Updates>().at(0);
  meet(a, b);
  b.touch("k", 1h);
  c.receive(b, b.sent<Updates>().at(0));
  c.receive(a, write);
  EXPECT_EQ(ttl(c), 1h);
}

TEST_F(KeyExpiry, TheStagedViewShowsWhatTheStagedTouchesWillDo) {
  const auto stage = [this](std::optional<std::string> value, Duration time, bool is_touch) {
    a.replica.stage({{0, "k", std::move(value), time, is_touch}}, a.wall + a.now.time_since_epoch(),
                    a.now);
  };
  a.write("k", "1", 10s);
  stage({}, 1h, true);
  stage({}, 20s, true);
  EXPECT_EQ(ttl(a), 10s);
  pass(15s);
  EXPECT_EQ(ttl(a, true), 5s);
  EXPECT_TRUE(a.replica.has_room(std::vector<Write>{{0, "k", {}, 1s, true}}));
  a.flush();
  EXPECT_EQ(ttl(a), 5s);
  stage({}, 1h, true);
  stage("2", 7s, false);
  EXPECT_EQ(ttl(a, true), 7s);
  stage({}, 2s, true);
  EXPECT_EQ(ttl(a, true), 2s);
  pass(2s);
  EXPECT_EQ(ttl(a, true), 0s);
  a.flush();
  EXPECT_EQ(a.get("k") + std::to_string(a.rows()), "-2");
}

TEST_F(KeyExpiry, AStagedTouchDoesNotHideAValueThatArrivesAboveItsOwn) {
  a.write("k", "a");
  a.replica.stage({{0, "k", {}, 1h, true}}, a.wall + a.now.time_since_epoch(), a.now);
  pass(1s);
  b.write("k", "b");
  run_lap(a, b);
  EXPECT_EQ(a.replica.view(true, a.now).find(0, "k")->value(), "b");
}

TEST_F(KeyExpiry, AJournalDropsATouchWhoseValueWasReplacedInItsTransaction) {
  workbench::KeyDisk disk;
  const Duration wall = a.wall + a.now.time_since_epoch();
  a.replica.stage({{0, "k", "1"}, {0, "k", {}, 1h, true}, {0, "k", "2"}}, wall, a.now);
  disk.commit(a.flush());
  ASSERT_EQ(disk.rows(), 2U);
  State restored(true, 1, 1);
  restored.restore(disk.read(), a.now);
  EXPECT_EQ(restored.digest(), a.digest());
  EXPECT_FALSE(restored.unstored().empty());
}

TEST_F(KeyExpiry, AClockThatJumpsForwardHidesKeysOnlyThereAndOnlyUntilItIsCorrected) {
  a.write("k", "1", 1h);
  meet_all();
  take_changes(c);
  c.wall += 24h;
  pass(1min);
  meet_all();
  EXPECT_EQ(get("k") + take_changes(c), "11-e");
  EXPECT_EQ(keys(c), 0U);
  EXPECT_EQ(c.replica.state().table().bytes(), 0U);
  EXPECT_EQ(c.replica.state().table().lives().all_bytes(), row_overhead + 2);
  c.wall -= 24h;
  EXPECT_EQ(take_changes(c).size(), 1U);
  EXPECT_EQ(ttl(c), 59min);
  EXPECT_EQ(keys(c), 1U);
}

TEST_F(KeyExpiry, AKeyThatIsHiddenAndShownAgainBetweenTwoTicksHasChanged) {
  a.write("k", "1", 10s);
  a.wall += 5s;
  EXPECT_EQ(take_changes(a), "w");
  a.now += 6s;
  EXPECT_EQ(a.get("k"), "-");
  a.wall -= 5s;
  EXPECT_EQ(take_changes(a), "ee");
  EXPECT_EQ(a.get("k"), "1");
}

TEST_F(KeyExpiry, ClocksThatAreWrongAllAlongHideNothingEarly) {
  for (const Duration error : {Duration(-24h), Duration(24h), -a.wall - 2h, wall_max}) {
    Site wrong(4), right(5);
    wrong.wall += error;
    wrong.write("of wrong", "1", 1h);
    right.write("of right", "1", 1h);
    wrong.sent();
    meet(wrong, right);
    for (const Duration time : {Duration(1h - 1ms), Duration(1ms)}) {
      for (Site* site : {&wrong, &right}) {
        site->now += time;
        site->sent();
        EXPECT_EQ(site->get("of wrong") + site->get("of right"), time > 1ms ? "11" : "--");
      }
    }
  }
}

TEST_F(KeyExpiry, ADeadlinePassesWhileTheRunningClockStandsStill) {
  a.write("k", "1", 10s);
  meet(a, b);
  b.wall += 6s;
  b.sent();
  EXPECT_EQ(ttl(b), 4s);
  pass(4s);
  c.wall += 6s;
  c.sent();
  meet(b, c);
  EXPECT_EQ(get("k"), "1--");
}

TEST(KeyExpiryLimit, TheOldestExpiredRowsAreDroppedBeyondTwiceTheLimit) {
  const std::size_t row_bytes = row_overhead + 2;
  Site a(1, {.bytes_max = row_bytes});
  a.replica.set_has_unlisted(true);
  for (const char* key : {"1", "2", "3", "4", "5"}) {
    a.write(key, "v", 1s);
    a.now += 1s;
    a.sent();
  }
  const Table& table = a.replica.state().table();
  EXPECT_EQ(table.lives().expired_bytes(), 2 * row_bytes);
  EXPECT_EQ(table.lives().first_expired()->key(), "4");
  EXPECT_EQ(a.replica.state().dropped_early(), 3U);
}

TEST(KeyExpiryLimit, ManyDeadlinesTakeSeveralCalls) {
  Site a(1);
  for (int i = 0; i < 25'000; ++i) a.write(std::to_string(i), "v", 1s + i * 1us);
  a.now += 2s;
  std::vector<std::size_t> rows;
  while (a.replica.tick(a.now) <= a.now) rows.push_back(a.rows());
  EXPECT_THAT(rows, ElementsAre(21'000, 17'000, 13'000, 9000, 5000, 1000));
  EXPECT_EQ(a.rows(), 0U);
}

TEST(KeyExpiryLimit, AStepOfTheClockLooksOnlyAtTheKeysWhoseDeadlinesItPasses) {
  const Time now(1h);
  const Duration wall = 480'000h;
  std::vector<Slot> slots;
  slots.reserve(100);
  Lives lives(now, wall);
  for (std::uint64_t serial = 0; serial < slots.capacity(); ++serial) {
    const Duration ttl = 1min * (serial + 1);
    slots.push_back(
        {0, pack({{1, serial}, 0, std::to_string(serial), "v", 1, ttl, wall + ttl}, serial, now)});
    lives.enter({&slots.back(), 1});
  }
  int lookups = 0;
  const auto step_to = [&](Duration ahead) {
    const auto find = [&](const PackedRow& row) {
      ++lookups;
      return KeyRows(&slots[row.serial()], 1);
    };
    EXPECT_TRUE(lives.set_wall(wall + ahead, now, find, [](const PackedRef&) {}));
    return std::pair(std::exchange(lookups, 0), static_cast<int>(lives.keys(0)));
  };
  EXPECT_EQ(step_to(20ms), std::pair(0, 100));
  EXPECT_EQ(step_to(3min), std::pair(3, 97));
  EXPECT_EQ(step_to(1min), std::pair(2, 99));
  EXPECT_EQ(step_to(-1h), std::pair(1, 100));
}

TEST(KeyExpiryLimit, AStepPastManyDeadlinesTakesSeveralCallsAndReportsAllEvenIfItIsUndone) {
  constexpr std::size_t count = 25'000;
  Site a(1);
  for (std::size_t i = 0; i < count; ++i) a.write(std::to_string(i), "v", 1h + i * 1us);
  a.effects.changed.clear();
  a.replica.set_wall(a.wall + 2h + a.now.time_since_epoch(), a.now);
  EXPECT_EQ(a.get("24999"), "-");
  EXPECT_EQ(a.replica.view(false, a.now).size(0), 21'000U);
  a.replica.set_wall(a.wall + a.now.time_since_epoch(), a.now);
  EXPECT_EQ(a.get("24999"), "v");
  while (a.replica.tick(a.now) <= a.now) a.replica.check_invariants();
  EXPECT_EQ(a.effects.changed.size(), 2 * count);
  EXPECT_EQ(a.replica.view(false, a.now).size(0), count);
}

}  // namespace
}  // namespace bruit::core::keys::expiry_test

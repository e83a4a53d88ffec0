// The checker of the keys finds each kind of violation, and excuses only the documented cases.
#include "bruit/simulator/invariants/members/key_checker.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace bruit::workbench::key_checker_test {
namespace {

using namespace std::chrono_literals;
using testing::Contains;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;
namespace event = member_event;

// Two members with journals. All operations are of one key, and of the origin 1.
class Keys : public testing::Test {
 protected:
  Keys() {
    for (const std::uint32_t node : {0, 1}) start(node);
  }

  void on(std::uint32_t node, std::initializer_list<MemberEvent> events) {
    for (const MemberEvent& each : events) {
      checker_.on_event(node, each, now);
      log_.on_event(node, each, now);
    }
  }
  void start(std::uint32_t node) {
    on(node, {event::Started{{node}, true}, event::RosterChanged{1}});
  }
  void issue(std::uint64_t number, event::KeyIssued issued = {}) {
    issued.id = {1, number};
    on(0, {issued});
  }
  // The process holds `rows`, and a read returns the first of them, or nothing.
  void show(std::uint32_t node, std::uint64_t count, const std::set<event::KeyOperation>& rows,
            std::optional<core::Duration> ttl, std::uint64_t dropped_early = 0) {
    event::KeysHeld held{.copy = {{{{1, 0}, count}}, rows},
                         .dropped_early = dropped_early,
                         .clock = now,
                         .others = {core::NodeId{1 - node}}};
    if (ttl) held.reads[0] = {*rows.begin(), now + *ttl};
    on(node, {held, event::KeysStored{held.copy}});
  }
  // Both members hold a write of 2 s. After `delay`, the first touches it for an hour.
  void touch_after(core::Duration delay) {
    issue(0, {.ttl = 2s, .bytes = 300});
    for (const std::uint32_t node : {0, 1}) show(node, 1, {0}, 2s);
    now += delay;
    issue(1, {.ttl = 1h, .is_touch = true, .target = 0});
    show(0, 2, {0, 1}, 1h);
    on(0, {event::KeyCompleted{1, true}});
  }
  void hold(std::uint32_t node, std::uint64_t count, const std::set<event::KeyOperation>& rows) {
    event::KeysHeld held{.copy = {.rows = rows}, .clock = now};
    if (count > 0) held.copy.counts[{1, 0}] = count;
    if (!rows.empty()) held.reads[0] = {*rows.rbegin()};
    on(node, {event::KeysStored{held.copy}, held});
  }
  void write_first(event::KeyIssued issued = {}) {
    issue(0, issued);
    hold(0, 1, {0});
    on(0, {event::KeyCompleted{0, true}});
  }
  std::vector<std::string> finish() {
    checker_.finish(now, report_);
    std::vector<std::string> texts;
    texts.reserve(report_.findings.size());
    for (const auto& finding : report_.findings) texts.push_back(finding.what);
    return texts;
  }
  std::uint64_t excused(Exception exception) const {
    return report_.exceptions.at(static_cast<std::size_t>(exception));
  }

  core::Time now{};

 private:
  MemberChecker log_{{"n0", "n1"}};
  KeyChecker checker_{{"n0", "n1"}, log_};
  MemberChecker::Report report_;
};

TEST_F(Keys, AWriteAndItsDeletePass) {
  write_first();
  hold(1, 1, {0});
  issue(1, {.is_delete = true});
  hold(0, 2, {});
  hold(1, 2, {});
  EXPECT_THAT(finish(), IsEmpty());
}

TEST_F(Keys, MembersMustEndEqual) {
  write_first();
  EXPECT_THAT(finish(), Contains("n0 and n1 end with different keys"));
}

TEST_F(Keys, ACountedWriteMustBeHeldUntilItMayHaveExpired) {
  issue(0, {.ttl = 2s});
  show(0, 1, {0}, 2s);
  now += 1s;
  hold(1, 1, {});
  EXPECT_THAT(finish(), Contains(HasSubstr("nothing replaced it")));
}

TEST_F(Keys, AWriteShowsOnlyForItsTimeToLiveAndItsTransit) {
  issue(0, {.ttl = 2s});
  now += 1s;
  on(1, {event::KeyTravelled{{1, 0}, 500ms}});
  show(1, 1, {0}, 1500ms);
  EXPECT_THAT(finish(), Not(Contains(HasSubstr("after its time to live"))));
  show(1, 1, {0}, 1600ms);
  EXPECT_THAT(finish(), Contains(HasSubstr("after its time to live")));
}

TEST_F(Keys, AfterAStepOfAClockAWriteStillExpiresInRunningTime) {
  issue(0, {.ttl = 2s});
  on(0, {event::WallClockStepped{}});
  now += 10s;
  show(1, 1, {0}, 2s);
  EXPECT_THAT(finish(), Not(Contains(HasSubstr("after its time to live"))));
  now += 1s;
  show(1, 1, {0}, 2s);
  EXPECT_THAT(finish(), Contains(HasSubstr("after its time to live")));
}

TEST_F(Keys, OnlyAStepOfItsReadersOrWritersClockMayHideAWrite) {
  issue(0, {.ttl = 1h});
  on(1, {event::WallClockStepped{}});
  show(0, 1, {0}, 1h);
  show(1, 1, {0}, {});
  EXPECT_THAT(finish(), IsEmpty());
  EXPECT_EQ(excused(Exception::key_hidden_by_clock), 1U);
  show(0, 1, {0}, {});
  EXPECT_THAT(finish(), Contains(HasSubstr("a read does not find it")));
}

TEST_F(Keys, NoStepOfAClockMayDropAWrite) {
  issue(0, {.ttl = 1h});
  on(1, {event::WallClockStepped{}});
  show(1, 1, {}, {});
  EXPECT_THAT(finish(), Contains(HasSubstr("nothing replaced it")));
}

TEST_F(Keys, AnExpiredWriteMustWaitForTouches) {
  issue(0, {.ttl = 2s});
  now += 6s;
  show(1, 1, {}, {});
  EXPECT_THAT(finish(), Contains(HasSubstr("without waiting for touches")));
}

TEST_F(Keys, ATouchOfAListedMemberMustNotBeLost) {
  touch_after(1s);
  now += 1min;
  show(1, 1, {}, {});
  EXPECT_THAT(finish(), Contains(HasSubstr("dropped its write without it")));
}

TEST_F(Keys, AWriteMustStayForATouchThatIsCounted) {
  touch_after(1s);
  now += 1min;
  show(1, 2, {}, {});
  EXPECT_THAT(finish(), Contains(HasSubstr("nothing replaced it")));
}

TEST_F(Keys, AWriteMustNotBeDroppedForRoomWithinTwiceTheLimit) {
  on(1, {event::Stopped{}, event::Started{.id = {1}, .has_journal = true, .key_bytes_max = 150}});
  touch_after(1s);
  now += 2s;
  show(1, 1, {}, {}, 1);
  EXPECT_THAT(finish(), Contains(HasSubstr("without waiting for touches")));
}

TEST_F(Keys, ATouchMayBeLostIfItsWriteIsDroppedForRoom) {
  touch_after(1s);
  now += 2s;
  show(1, 1, {}, {}, 1);
  for (const std::uint32_t node : {0, 1}) show(node, 2, {}, {}, node);
  EXPECT_THAT(finish(), IsEmpty());
  EXPECT_EQ(excused(Exception::key_touch_lost), 1U);
}

// The first member writes, and then publishes a fence and a value, which the second receives.
class Order : public Keys {
 protected:
  static constexpr core::Origin origin{{0}, 1};

  Order() {
    on(1, {event::Stopped{}, event::Started{.id = {1}, .has_journal = true, .key_wait_max = 15s}});
    on(1, {event::KeysHeld{.is_complete = true}});
    write_first();
    now += 1s;
    on(0, {event::Submitted{1}});
    for (const std::uint32_t node : {0, 1}) {
      on(node, {event::Delivered{0, origin, 0}, event::Delivered{1, origin, 1}});
    }
    on(0, {event::Fed{0, origin, 0}, event::Fed{1, origin, 1}});
  }
  void give_up(std::uint64_t counted) {
    on(1, {event::Fed{0, origin, 0, true, true, counted}, event::Fed{1, origin, 1}});
    hold(1, 1, {0});
  }
};

TEST_F(Order, AValueMayFollowItsWrite) {
  hold(1, 1, {0});
  on(1, {event::Fed{0, origin, 0}, event::Fed{1, origin, 1}});
  EXPECT_THAT(finish(), IsEmpty());
}

TEST_F(Order, AValueMustNotOvertakeItsWrite) {
  on(1, {event::Fed{0, origin, 0}, event::Fed{1, origin, 1}});
  EXPECT_THAT(finish(), Contains(HasSubstr("published after it, but lacks it")));
}

TEST_F(Order, AFenceMayBeGivenUpAtTheLimit) {
  now += 15s;
  give_up(1);
  EXPECT_THAT(finish(), IsEmpty());
  EXPECT_EQ(excused(Exception::key_overtaken), 1U);
}

TEST_F(Order, AFenceMustNotBeGivenUpEarly) {
  now += 14s;
  give_up(1);
  EXPECT_THAT(finish(), Contains(HasSubstr("without a cause")));
}

TEST_F(Order, AFenceMustNotBeGivenUpSilently) {
  now += 15s;
  give_up(0);
  EXPECT_THAT(finish(), Contains(HasSubstr("did not count that")));
}

TEST_F(Order, AValueMustNotWaitForever) {
  hold(1, 1, {0});
  EXPECT_THAT(finish(), Contains(HasSubstr("has not entered its feed")));
}

TEST_F(Keys, AWaitMustNotCountAMemberThatLacksTheWrite) {
  write_first();
  on(0, {event::WaitBegan{1, true}, event::WaitEnded{1, 1, true}});
  EXPECT_THAT(finish(), Contains(HasSubstr("confirmed copies on 1 other disks, but 0 held")));
}

TEST_F(Keys, AWaitMayCountAMemberThatHasStoppedSinceItAnswered) {
  write_first();
  on(0, {event::WaitBegan{1, true}});
  hold(1, 1, {0});
  on(1, {event::Stopped{}});
  on(0, {event::WaitEnded{1, 1, true}});
  EXPECT_THAT(finish(), IsEmpty());
}

TEST_F(Keys, ADeletedWriteMustNotBeHeldBesideItsDelete) {
  write_first();
  issue(1, {.is_delete = true});
  hold(1, 2, {0});
  EXPECT_THAT(finish(), Contains(HasSubstr("after it was replaced")));
}

TEST_F(Keys, OnlyAnotherProcessMayShowADeletedWriteAgain) {
  write_first();
  issue(1, {.is_delete = true});
  hold(1, 1, {0});
  hold(1, 2, {});
  on(1, {event::Stopped{}});
  start(1);
  hold(1, 1, {0});
  EXPECT_THAT(finish(), IsEmpty());
  EXPECT_EQ(excused(Exception::key_shown_again), 1U);
  hold(0, 2, {});
  hold(0, 1, {0});
  EXPECT_THAT(finish(), Contains(HasSubstr("again after dropping it")));
}

TEST_F(Keys, AnAcknowledgementNeedsTheDiskAndARefusalTakesNoEffect) {
  issue(0);
  issue(1);
  on(0, {event::KeyCompleted{0, true}, event::KeyCompleted{1, false}});
  hold(1, 2, {0, 1});
  const std::vector<std::string> findings = finish();
  EXPECT_THAT(findings, Contains(HasSubstr("before it was durable")));
  EXPECT_THAT(findings, Contains(HasSubstr("although it was refused")));
}

TEST_F(Keys, AFaultExcusesOnlyTheLossOfTheLastCopy) {
  write_first();
  on(0, {event::Stopped{}, event::DiskErased{}});
  EXPECT_THAT(finish(), IsEmpty());
  EXPECT_EQ(excused(Exception::key_destroyed), 1U);
}

TEST_F(Keys, LeavingExcusesNothingUnlessTheMemberIsSole) {
  write_first();
  on(0, {event::BeganLeaving{}, event::Left{}, event::Stopped{}, event::DiskErased{}});
  EXPECT_THAT(finish(), Contains(HasSubstr("end without it")));
}

TEST_F(Keys, OnlyASilentRevertMayUseANumberAgain) {
  write_first();
  on(0, {event::SnapshotTaken{}});
  issue(1);
  on(0, {event::Reverted{}});
  issue(1, {.clock_offset = 999ms});
  hold(1, 1, {0});
  EXPECT_THAT(finish(), IsEmpty());
  on(0, {event::Reverted{}});
  issue(1, {.clock_offset = 1s});
  EXPECT_THAT(finish(), Contains(HasSubstr("used its number before")));
}

class KeyReadiness : public Keys {
 protected:
  // The second member restarts without the write that the first, which is ready, holds.
  KeyReadiness() {
    write_first();
    on(0, {event::KeysHeld{.copy = {{{{1, 0}, 1}}, {0}}, .reads = {{0, {0}}}, .is_ready = true}});
    on(1,
       {event::Stopped{}, event::Started{.id = {1}, .has_journal = true, .has_seed_of_all = true},
        event::KeysHeld{}});
  }
  std::vector<std::string> become_ready_after(core::Duration delay) {
    on(1, {event::KeysHeld{.clock = now += delay, .is_ready = true}});
    return finish();
  }
};

TEST_F(KeyReadiness, AProcessThatIsReadyTooEarlyIsFound) {
  EXPECT_THAT(become_ready_after(14s), Contains(HasSubstr("is ready without it")));
}

TEST_F(KeyReadiness, AProcessThatHasWaitedIsCounted) {
  EXPECT_THAT(become_ready_after(15s), Not(Contains(HasSubstr("is ready without it"))));
  EXPECT_EQ(excused(Exception::key_ready_without), 1U);
}

}  // namespace
}  // namespace bruit::workbench::key_checker_test

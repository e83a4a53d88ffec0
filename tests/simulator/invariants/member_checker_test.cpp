// The checker of open clusters finds each kind of violation, and excuses only the documented cases.
#include "bruit/simulator/invariants/members/member_checker.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <initializer_list>
#include <string>
#include <vector>

#include "bruit/workbench/options/test_options.h"

namespace bruit::workbench::member_checker_test {
namespace {

using namespace std::chrono_literals;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
namespace event = member_event;

constexpr core::NodeId first_id{0, 1};
constexpr core::Origin first_run{first_id, 10};
constexpr core::Origin second_run{first_id, 20};
constexpr core::Origin of_n1{{1, 1}, 10};
constexpr core::Gap fork_notice{.origin = {first_id, 99}};

// Three members with journals, which know each other and drop values after a second.
class Members : public testing::Test {
 protected:
  Members() {
    for (int value = 0; value < 10; ++value) elements_.intern(std::to_string(value));
    for (std::uint32_t node = 0; node < 3; ++node) start(node, {node, 1});
  }

  void on(std::uint32_t node, std::initializer_list<MemberEvent> events) {
    for (const MemberEvent& each : events) checker_.on_event(node, each, now_);
  }
  void wait(Duration duration) { now_ += duration; }
  void start(std::uint32_t node, core::NodeId id) {
    on(node, {event::Started{id, true, node > 0, {.age_max = 1s}}, event::RosterChanged{2}});
  }
  void sync(std::uint32_t node) { on(node, {event::WriteBegan{}, event::WriteStored{}}); }
  void publish(std::uint32_t node, const event::Delivered& entry) {
    on(node, {event::Submitted{entry.value, 1}, entry, event::Acknowledged{entry.value}});
    sync(node);
  }
  void deliver(std::initializer_list<std::uint32_t> nodes, const MemberEvent& item) {
    for (const std::uint32_t node : nodes) {
      on(node, {item});
      sync(node);
    }
  }
  void report(std::initializer_list<std::uint32_t> nodes, const core::Gap& gap) {
    deliver(nodes, event::GapReported{gap});
  }
  void drop(std::uint32_t node) {
    wait(1s);
    on(node, {event::Dropped{}});
  }
  void destroy(std::uint32_t node) { on(node, {event::Stopped{}, event::DiskErased{}}); }
  void finish_leaving(std::uint32_t node) {
    on(node, {event::Left{}});
    destroy(node);
  }
  // n1 and n2 have the value 0 under the number that the reverted n0 gives to the value 1.
  void fork() {
    on(0, {event::SnapshotTaken{}});
    publish(0, {0, first_run, 0});
    deliver({1, 2}, event::Delivered{0, first_run, 0});
    on(0, {event::Reverted{}});
    publish(0, {1, first_run, 0});
  }

  MemberChecker::Report finish() const { return MemberChecker(checker_).finish(elements_, now_); }
  std::vector<std::string> findings() const {
    std::vector<std::string> texts;
    for (const auto& [invariant, at, what] : finish().findings) {
      texts.push_back(describe(Violation{invariant, {}, what}));
    }
    return texts;
  }
  std::uint64_t excused(Exception exception) const {
    return finish().exceptions.at(static_cast<std::size_t>(exception));
  }
  bool has_converged() const { return checker_.has_converged(); }

 private:
  MemberChecker checker_{numbered_nodes(3)};
  ElementTable elements_;
  Time now_{};
};

TEST_F(Members, AValueThatOneMemberLacksIsLostUntilItIsDelivered) {
  publish(0, {0, first_run, 0});
  deliver({1}, event::Delivered{0, first_run, 0});
  EXPECT_THAT(findings(), ElementsAre("lost value: value 0 was counted by a surviving member but "
                                      "is missing on n2, without a gap"));
  EXPECT_FALSE(has_converged());
  deliver({2}, event::Delivered{0, first_run, 0});
  EXPECT_THAT(findings(), IsEmpty());
  EXPECT_TRUE(has_converged());
}

TEST_F(Members, ALossIsExcusedOnlyIfNoSurvivorHasCountedTheValue) {
  publish(0, {0, first_run, 0});
  drop(0);
  on(1, {event::Delivered{0, first_run, 0}, event::Stopped{}});  // before its write
  start(1, {1, 1});
  destroy(0);
  EXPECT_THAT(findings(), IsEmpty());
  EXPECT_THAT(finish().died, ElementsAre(0));
  report({2}, {first_run, 0, 1});
  EXPECT_THAT(findings(), ElementsAre(HasSubstr("is missing on n1")));
}

TEST_F(Members, AMemberMustRecoverWhatItHasAcknowledged) {
  on(0, {event::Submitted{0, 1}, event::WriteBegan{}, event::WriteStored{},
         event::Delivered{0, first_run, 0}, event::Acknowledged{0}, event::Stopped{}});
  start(0, first_id);
  EXPECT_THAT(findings(),
              ElementsAre("lost value: n0 acknowledged value 0 but does not remember it"));
  deliver({0}, event::Delivered{0, first_run, 0, event::Delivered::Source::journal});
  deliver({1, 2}, event::Delivered{0, first_run, 0});
  EXPECT_THAT(findings(), IsEmpty());
}

TEST_F(Members, AGapOfKnownSizeCoversOnlyItsRange) {
  for (const event::Delivered entry :
       {event::Delivered{0, first_run, 0}, {1, first_run, 1}, {2, second_run, 0}}) {
    publish(0, entry);
    deliver({1}, entry);
  }
  drop(1);
  report({2}, {first_run, 0, 1});
  EXPECT_THAT(finish().lost, ElementsAre(1, 2));
}

TEST_F(Members, AGapNeedsADropThatTheRetentionAllows) {
  publish(0, {0, first_run, 0});
  deliver({1}, event::Delivered{0, first_run, 0});
  on(1, {event::Dropped{}});  // the value is too young
  wait(1s);
  report({2}, {first_run, 0, 1});
  EXPECT_THAT(findings(),
              ElementsAre("unjustified gap: n2 reported a gap for entry 0 of an origin, "
                          "which no retention has dropped"));
}

TEST_F(Members, AGapNeedsAPublishedValueOrAFork) {
  report({1}, {first_run, 0, 1});
  report({2}, fork_notice);
  EXPECT_THAT(findings(),
              ElementsAre(HasSubstr("was never published"), HasSubstr("has not forked")));
}

TEST_F(Members, AForkMustBeReportedOnBothBranches) {
  fork();
  EXPECT_THAT(finish().lost, ElementsAre(0, 1));
  report({0, 1}, fork_notice);
  EXPECT_THAT(findings(), ElementsAre(HasSubstr("value 1 was counted by a surviving member but is "
                                                "missing on n2")));
  report({2}, fork_notice);
  EXPECT_THAT(findings(), IsEmpty());
}

TEST_F(Members, ANoticeCoversNoOtherValueAndNoLaterFork) {
  fork();
  publish(0, {2, first_run, 1});
  publish(1, {3, of_n1, 0});
  report({0, 1, 2}, fork_notice);
  EXPECT_THAT(finish().lost, ElementsAre(2, 3));
  on(0, {event::Reverted{}});
  publish(0, {4, first_run, 0});
  EXPECT_THAT(finish().lost, testing::Contains(4));
}

TEST_F(Members, AForkWhoseLastWitnessVanishesIsCounted) {
  fork();
  destroy(0);
  EXPECT_THAT(findings(), IsEmpty());
  EXPECT_EQ(excused(Exception::fork_without_witness), 1U);
}

TEST_F(Members, ASkipCannotHideAValueThatOnlyItsPublisherKnows) {
  on(0, {event::SnapshotTaken{}});
  for (const event::Delivered entry : {event::Delivered{0, first_run, 0}, {1, first_run, 1}}) {
    publish(0, entry);
    deliver({1, 2}, entry);
  }
  on(0, {event::Reverted{}});
  publish(0, {2, first_run, 0});
  report({0}, {first_run, 1, 2});
  EXPECT_THAT(finish().lost, ElementsAre(2));
  EXPECT_EQ(excused(Exception::fork_hidden_by_skip), 1U) << "n0 lacks the value 0";
}

TEST_F(Members, ADuplicateIsExcusedOnlyAfterALossOfState) {
  publish(0, {0, first_run, 0});
  deliver({2}, event::Delivered{0, first_run, 0});
  on(1, {event::Delivered{0, first_run, 0}, event::Stopped{}});
  start(1, {1, 1});
  deliver({1}, event::Delivered{0, first_run, 0});
  EXPECT_THAT(findings(), IsEmpty());
  EXPECT_EQ(excused(Exception::redelivered), 1U);
  on(1, {event::Stopped{}});
  start(1, {1, 1});
  deliver({1}, event::Delivered{0, first_run, 0});
  EXPECT_THAT(findings(), ElementsAre("duplicate value: n1 delivered a value twice"));
}

TEST_F(Members, ValuesKeepTheirOrderWithinARun) {
  publish(0, {0, first_run, 0});
  publish(0, {1, first_run, 1});
  deliver({1}, event::Delivered{1, first_run, 1});
  EXPECT_THAT(findings(), testing::Contains(HasSubstr("n1 counted entry 1 of an origin, but")));
}

TEST_F(Members, ValuesKeepTheirOrderAcrossARestart) {
  publish(0, {0, first_run, 0});
  on(0, {event::Stopped{}});
  start(0, first_id);
  publish(0, {1, second_run, 0});
  deliver({2}, event::Delivered{0, first_run, 0});
  deliver({1, 2}, event::Delivered{1, second_run, 0});
  deliver({1}, event::Delivered{0, first_run, 0});
  EXPECT_THAT(findings(), ElementsAre(HasSubstr("n1 counted a value of a member's later run"),
                                      HasSubstr("n1 delivered a value after a later one")));
}

TEST_F(Members, OnlyValuesAfterABackupAreUnorderedAcrossItsRestoration) {
  publish(0, {0, first_run, 0});
  on(0, {event::SnapshotTaken{}});
  publish(0, {1, first_run, 1});
  on(0, {event::Stopped{}, event::BackupRestored{}});
  start(0, first_id);
  publish(0, {2, second_run, 0});
  deliver({1, 2}, event::Delivered{0, first_run, 0});
  deliver({1, 2}, event::Delivered{2, second_run, 0});
  deliver({0, 1, 2}, event::Delivered{1, first_run, 1});
  EXPECT_THAT(findings(), IsEmpty());
  EXPECT_EQ(excused(Exception::unordered), 1U);
  destroy(2);
  start(2, {2, 2});
  deliver({2}, event::Delivered{2, second_run, 0});
  EXPECT_THAT(findings(), testing::Contains(HasSubstr("n2 counted a value of a member's later")));
}

TEST_F(Members, ARefusedValueIsNeverDelivered) {
  on(0, {event::Submitted{0, 1}, event::Refused{0}});
  deliver({0, 1, 2}, event::Delivered{0, first_run, 0});
  EXPECT_THAT(findings(), ElementsAre("unexpected value: n0 delivered a value that was refused"));
}

TEST_F(Members, AMemberDeletesItsOwnValueOnlyWhenAnotherHasStoredIt) {
  publish(0, {0, first_run, 0});
  publish(0, {1, first_run, 1});
  deliver({1, 2}, event::Delivered{0, first_run, 0});
  on(1, {event::Delivered{1, first_run, 1}});
  on(2, {event::Delivered{1, first_run, 1}});
  on(0, {event::RosterChanged{.timed_out = 2}, event::Deleted{first_run, 0},
         event::Deleted{first_run, 1}});
  EXPECT_THAT(findings(), ElementsAre(HasSubstr("n0 deleted its own entry 1 before")));
}

TEST_F(Members, OnlyASoleMemberMayDropTheOnlyCopy) {
  publish(0, {0, first_run, 0});
  on(0, {event::RosterChanged{.departed = 2}, event::RosterChanged{2}});
  publish(0, {1, first_run, 1});
  drop(0);
  report({1, 2}, {first_run, 0, 1});
  EXPECT_EQ(excused(Exception::sole_survivor), 1U);
  report({1, 2}, {first_run, 1, 2});
  EXPECT_THAT(findings(),
              ElementsAre(HasSubstr("entry 1 of an origin, which its publisher dropped")));
}

TEST_F(Members, AMemberThatHasNotReachedItsSeedIsNotSole) {
  destroy(1);
  on(1, {event::Started{{1, 2}, true, true}, event::RosterChanged{}});
  publish(1, {0, {{1, 2}, 10}, 0});
  on(1, {event::BeganLeaving{}});
  finish_leaving(1);
  EXPECT_THAT(findings(), ElementsAre(HasSubstr("n1 left without an heir for 1 of the values")));
}

TEST_F(Members, ASeedThatKnowsNoOtherMemberIsCountedWhenItLeaves) {
  on(0, {event::RosterChanged{}});
  publish(0, {0, first_run, 0});
  on(0, {event::BeganLeaving{}});
  finish_leaving(0);
  EXPECT_THAT(findings(), IsEmpty());
  EXPECT_EQ(excused(Exception::sole_seed), 1U);
}

TEST_F(Members, TwoLeavingMembersAreNotEachOthersHeirs) {
  publish(0, {0, first_run, 0});
  on(0, {event::BeganLeaving{}});
  on(1, {event::BeganLeaving{}});
  deliver({1}, event::Delivered{0, first_run, 0});
  finish_leaving(0);
  finish_leaving(1);
  EXPECT_THAT(findings(), ElementsAre(HasSubstr("n1 left without an heir")));
}

TEST_F(Members, OnlyACrashDuringTheHandoverExcusesALeavingMember) {
  publish(0, {0, first_run, 0});
  deliver({1, 2}, event::Delivered{0, first_run, 0});
  on(0, {event::BeganLeaving{}});
  destroy(1);
  on(2, {event::BeganLeaving{}});
  finish_leaving(0);
  EXPECT_THAT(findings(), IsEmpty());
  finish_leaving(2);
  EXPECT_THAT(findings(), ElementsAre(HasSubstr("n2 left without an heir")));
}

TEST_F(Members, OnlyTheLaterOfTwoProcessesTakesANewId) {
  on(0, {event::Connected{}});
  wait(3s);
  for (const std::uint32_t copy : {1U, 2U}) {
    on(copy, {event::Stopped{}, event::DiskCloned{0}});
    start(copy, first_id);
    on(copy, {event::Connected{}});
  }
  on(1, {event::TookNewId{{7, 7}}});
  EXPECT_THAT(findings(), IsEmpty());
  on(0, {event::TookNewId{{8, 8}}, event::TookNewId{{9, 9}}});
  EXPECT_THAT(findings(), ElementsAre(HasSubstr("had connected before the other process"),
                                      HasSubstr("no other process had its id")));
}

}  // namespace
}  // namespace bruit::workbench::member_checker_test

// When a Member is sole, how it leaves, and what it does about another process with its id.
#include <gmock/gmock.h>

#include "core/member/member_cluster.h"

namespace bruit::core::membership_test {
namespace {

using namespace member_cluster;
using roster::Roster;
using testing::Contains;
using testing::ElementsAre;
using testing::IsEmpty;
using testing::SizeIs;
using testing::UnorderedElementsAre;
using Outcome = Completion::Outcome;

bool is_sole(MemberCluster& cluster, const char* at) { return cluster.member(at).node().is_sole(); }

TEST(MemberAlone, KeepsItsValuesForMembersThatWereRemovedAutomatically) {
  MemberCluster cluster;
  cluster.options.rounds.retention.age_max = 5s;
  start_three(cluster);
  cluster.isolate("a");
  cluster.publish("a", "v");
  cluster.run(3h);  // their records are forgotten too
  EXPECT_THAT(cluster.member("a").node().roster().by_rank(), SizeIs(1));
  cluster.start("a", {"a"}, cluster["a"].disk);
  cluster.run(1min);
  EXPECT_FALSE(is_sole(cluster, "a"));
  cluster.heal();
  cluster.run(15s);
  EXPECT_THAT(cluster["c"].delivered, ElementsAre("v"));
}

TEST(MemberAlone, IsSoleWhenAnOperatorHasRemovedAllThatAreMissing) {
  MemberCluster cluster;
  start_three(cluster);
  const NodeId b = cluster.member("b").self();
  const NodeId c = cluster.member("c").self();
  cluster.kill("b");
  cluster.run(2h);
  cluster.kill("c");
  cluster.publish("a", "v");
  cluster.run(2min);
  EXPECT_FALSE(cluster.remove("a", b)) << "it is forgotten";
  EXPECT_TRUE(cluster.remove("a", c));
  EXPECT_FALSE(cluster.remove("a", c));
  EXPECT_FALSE(is_sole(cluster, "a"));
  EXPECT_TRUE(cluster.remove("a", Roster::forgotten));
  EXPECT_EQ(cluster.member("a").node().unreplicated_bytes(), 0U);
  cluster.run(2h);
  cluster.start("a", {"b"}, cluster["a"].disk);
  cluster.run(1s);
  EXPECT_TRUE(is_sole(cluster, "a"));
}

TEST(MemberAlone, AClockThatJumpsDuringARestartMakesItNeitherSoleNorForgetful) {
  MemberCluster cluster;
  start_three(cluster);
  Disk disk = *cluster["a"].disk;
  for (roster::Record& record : disk.roster) record.age = Retention::longest;
  cluster.isolate("a");
  cluster.start("a", {}, disk);
  cluster.run(1s);
  EXPECT_EQ(cluster.member("a").node().roster().count_missing(), 2U);
  EXPECT_FALSE(is_sole(cluster, "a"));
}

TEST(MemberAlone, IsSoleOnceItsOnlySeedTurnsOutToBeItself) {
  MemberCluster cluster;
  cluster.start("a", {"name"});
  cluster.publish("a", "v");
  cluster.run(1s);
  EXPECT_GT(cluster.member("a").node().unreplicated_bytes(), 0U);
  cluster.call(
      "a", [&](Member& a, auto& out) { a.reached("name", a.self(), a.run(), cluster.now, out); });
  EXPECT_EQ(cluster.member("a").node().unreplicated_bytes(), 0U);
}

TEST(MemberLeaving, TwoThatAreCutOffDoNotLeaveWithTheOnlyCopies) {
  MemberCluster cluster;
  start_three(cluster);
  cluster.isolate("a");
  cluster.run(2min);
  cluster.call("b", [&](Member& b, auto& output) {
    b.publish(Value("v"), cluster.now);
    b.leave(cluster.now, output);
  });
  cluster.publish("b", "too late");
  cluster.run(2s);
  EXPECT_THAT(cluster["b"].outcomes(), ElementsAre(Outcome::published, Outcome::leaving));
  ASSERT_TRUE(cluster.member("b").has_left());
  cluster.kill("b");
  cluster.leave("c");
  cluster.run(3h);
  EXPECT_FALSE(cluster.member("c").has_left());
  cluster.heal();
  cluster.run(15s);
  EXPECT_TRUE(cluster.member("c").has_left());
  EXPECT_THAT(cluster["a"].delivered, ElementsAre("v"));
}

TEST(MemberLeaving, AnHeirWhoseDiskFailsIsNone) {
  MemberCluster cluster;
  start_three(cluster);
  for (const char* at : {"a", "c"}) cluster[at].disk_result = Member::WriteResult::failed;
  cluster.publish("b", "v");
  cluster.leave("b");
  cluster.run(30s);
  EXPECT_FALSE(cluster.member("b").has_left());
  cluster["c"].disk_result = Member::WriteResult::durable;
  cluster.run(15s);
  EXPECT_TRUE(cluster.member("b").has_left());
}

TEST(MemberLeaving, AllCanLeaveAtOnceWithValues) {
  MemberCluster cluster;
  start_three(cluster);
  for (const char* at : {"a", "b", "c"}) cluster.publish(at, at), cluster.leave(at);
  cluster.run(3s);
  for (const char* at : {"a", "b", "c"}) EXPECT_TRUE(cluster.member(at).has_left()) << at;
  EXPECT_THAT(cluster["a"].delivered, UnorderedElementsAre("a", "b", "c"));
}

TEST(MemberLeaving, ASoleMemberFinishesItsWriteFirst) {
  MemberCluster cluster;
  cluster.start_durable("a");
  cluster.run(1s);
  cluster.publish("a", "v");
  cluster.leave("a");
  EXPECT_FALSE(cluster.member("a").has_left());
  cluster.run(100ms);
  EXPECT_TRUE(cluster.member("a").has_left());
  EXPECT_THAT(cluster["a"].outcomes(), ElementsAre(Outcome::published));
}

TEST(MemberLeaving, ForceGivesTheValuesUp) {
  MemberCluster cluster;
  start_three(cluster);
  cluster.publish("b", "v");
  cluster.call("b", [&](Member& b, auto& output) { b.force_leave(cluster.now, output); });
  EXPECT_TRUE(cluster.member("b").has_left());
  EXPECT_THAT(cluster["b"].outcomes(), ElementsAre(Outcome::unknown));
  cluster.run(2s);
  EXPECT_THAT(cluster["b"].completions, SizeIs(1));
  EXPECT_TRUE(cluster.member("b").is_flushed());
  EXPECT_THAT(cluster.member("a").node().roster().by_rank(), SizeIs(2));
  EXPECT_EQ(cluster.member("a").node().roster().count_missing(), 0U);
}

void expect_two_members(MemberCluster& cluster, NodeId id, const char* earlier, const char* later) {
  EXPECT_EQ(cluster.member(earlier).self(), id);
  EXPECT_NE(cluster.member(later).self(), id);
  EXPECT_THAT(cluster[later].events, Contains(Member::Event::took_new_id).Times(1));
  EXPECT_EQ(cluster.member(later).node().duplicate_ids(), 1U);
  EXPECT_EQ(cluster[later].disk->member, cluster.member(later).self());
  EXPECT_EQ(cluster.member("a").address_of(id), earlier);
  cluster.publish("a", "to both");
  cluster.run(1s);
  for (const char* at : {earlier, later}) {
    EXPECT_THAT(cluster[at].delivered, Contains("to both")) << at;
    EXPECT_THAT(cluster[at].gaps, IsEmpty());
  }
}

TEST(MemberCopy, TakesANewIdAndKeepsWhatItHasPublished) {
  for (const char* original : {"b", "c"}) {
    for (const Duration age_of_copy : {0s, 50s}) {
      MemberCluster cluster;
      start_three(cluster);
      const Disk copy = *cluster[original].disk;
      cluster.run(age_of_copy);
      cluster.start("copy", {"a"}, copy);
      for (int i = 0; i < 50; ++i) cluster.publish("copy", "of the copy"), cluster.run(1ms);
      cluster.run(2s);
      expect_two_members(cluster, copy.member, original, "copy");
      EXPECT_THAT(cluster["a"].delivered, Contains("of the copy").Times(50));
      EXPECT_EQ(cluster.member("copy").node().unreplicated_bytes(), 0U);
      EXPECT_EQ(cluster.member("copy").node().roster().by_rank().back(),
                cluster["copy"].disk->member);
    }
  }
}

TEST(MemberCopy, StoresItsNewIdAfterTheValuesOfTheFormerOne) {
  MemberCluster cluster;
  start_three(cluster);
  const Disk copy = *cluster["b"].disk;
  cluster.start("copy", {"a"}, copy);
  cluster["copy"].disk_result.reset();
  cluster.run(0s);
  cluster.publish("copy", "former");
  cluster.run(2s);
  ASSERT_NE(cluster.member("copy").self(), copy.member);
  cluster.publish("copy", "new");
  cluster["copy"].disk_result = Member::WriteResult::durable;
  for (int step = 0; step < 10; ++step) {
    cluster.run(1ms);
    const Disk& disk = *cluster["copy"].disk;
    // A crash now must leave every entry that no checkpoint counts under the stored id.
    for (const Entry& entry : disk.entries) {
      const auto& logs = disk.state.checkpoint.logs;
      const bool is_counted = std::ranges::count(logs, entry.origin, &Checkpoint::Log::origin) > 0;
      EXPECT_TRUE(is_counted || entry.origin.node == disk.member) << entry.value.bytes();
    }
    const bool lists_new_id = std::ranges::count(disk.roster, "copy", &roster::Record::name) > 0 &&
                              disk.roster.size() == 4;
    EXPECT_EQ(lists_new_id, disk.member != copy.member);
  }
  EXPECT_THAT(cluster["copy"].outcomes(), ElementsAre(Outcome::published, Outcome::published));
}

// The order of the runs decides which record wins, so each case is tried with several.
TEST(MemberCopy, CopiesThatKnowOnlyOtherMembersSeparateWithinSeconds) {
  for (int variant = 0; variant < 24; ++variant) {
    MemberCluster cluster;
    cluster.options.roster.remove_after = cluster.options.roster.forget_after;
    for (int i = 0; i <= variant / 4; ++i) cluster.start_durable("image");
    cluster.run(1s);
    const Disk image = cluster["image"].disk.value();
    cluster.kill("image");
    cluster.start_durable("a");
    cluster.start_durable("b", {"a"});
    cluster.run(1s);
    const char* const other_seed = variant % 2 == 0 ? "a" : "b";
    for (const std::string address : {"x", "y", "z"}) {
      cluster.start(address, {address == "x" ? "a" : other_seed}, image);
      cluster.run(variant % 4 < 2 ? 0ms : 700ms);
    }
    cluster.run(4s);
    cluster.publish("a", "v");
    cluster.run(1s);
    for (const char* address : {"x", "y", "z"}) {
      EXPECT_THAT(cluster[address].delivered, ElementsAre("v")) << variant << address;
      EXPECT_THAT(cluster.member(address).node().roster().by_rank(), SizeIs(5)) << variant;
    }
  }
}

TEST(MemberCopy, KeepsItsKindOfStorageUnderItsNewId) {
  MemberCluster cluster;
  cluster.start("a", {});
  const NodeId former = cluster.member("a").self();
  roster::Record senior = *cluster.member("a").node().roster().find(former);
  senior.rival = std::exchange(senior.run, senior.run + 1);
  senior.seniority = 1'000'000;
  cluster.call("a", [&](Member& at, auto& output) {
    at.receive(former, roster::Update{.records = {senior}}, cluster.now, output);
  });
  const Member& member = cluster.member("a");
  ASSERT_NE(member.self(), former);
  EXPECT_TRUE(member.node().roster().find(member.self())->is_in_memory);
}

TEST(MemberCopy, IsFoundThroughAThirdMemberIfTheTwoCannotConnect) {
  MemberCluster cluster;
  start_three(cluster);
  cluster.is_cut = [](auto& from, auto& to) { return from == "b" && to == "copy"; };
  cluster.start("copy", {"a"}, cluster["b"].disk);
  cluster.run(15s);
  expect_two_members(cluster, cluster["b"].disk->member, "b", "copy");
}

TEST(MemberCopy, TheLaterOneToConnectYieldsEvenIfItStartedFirst) {
  MemberCluster cluster;
  start_three(cluster);
  const Disk disk = *cluster["b"].disk;
  cluster.isolate("b");
  cluster.start("b", {"a"}, disk);
  cluster.run(20s);
  cluster.start("copy", {"a"}, disk);
  cluster.run(1s);
  cluster.heal();
  cluster.run(15s);
  expect_two_members(cluster, disk.member, "copy", "b");
}

TEST(MemberCopy, OfTheOnlyMemberYieldsToIt) {
  MemberCluster cluster;
  cluster.start_durable("a");
  cluster.run(2s);
  cluster.start("copy", {"a"}, cluster["a"].disk);
  cluster.run(2s);
  expect_two_members(cluster, cluster["a"].disk->member, "a", "copy");
}

TEST(MemberCopy, AMovedOrRestoredDirectoryKeepsItsId) {
  MemberCluster cluster;
  start_three(cluster);
  const Disk backup = *cluster["b"].disk;
  cluster.run(40s);
  cluster.kill("b");
  cluster.start("moved", {"a"}, backup);
  cluster.run(3s);
  EXPECT_EQ(cluster.member("c").address_of(backup.member), "moved");
  cluster.run(5min);
  EXPECT_EQ(cluster.member("moved").self(), backup.member);
  EXPECT_EQ(cluster.member("moved").node().duplicate_ids(), 0U);
}

}  // namespace
}  // namespace bruit::core::membership_test

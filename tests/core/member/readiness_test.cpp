// When a member is ready (M7 and M11), and what a rollout that waits for that keeps.
#include <gmock/gmock.h>

#include "core/member/member_cluster.h"

namespace bruit::core::member_readiness_test {
namespace {

using namespace member_cluster;
using testing::ElementsAre;

class MemberReadiness : public testing::Test {
 protected:
  void set(const std::string& address, const std::string& key) {
    cluster.call(address, [&](Member& at, auto& output) {
      at.commit({{0, key, "1"}}, {}, cluster.now.time_since_epoch(), cluster.now, output);
    });
  }
  bool has(const std::string& address, const std::string& key) {
    return cluster.member(address).view_keys(false, cluster.now).find(0, key) != nullptr;
  }
  bool is_ready(const std::string& address) { return cluster.member(address).keys().is_ready(); }
  // Stops within a millisecond of the moment at which the member becomes ready.
  Duration run_until_ready(const std::string& address) {
    const Time start = cluster.now;
    while (!is_ready(address) && cluster.now < start + 1min) cluster.run(1ms);
    return cluster.now - start;
  }
  void restart(const std::string& address, std::vector<std::string> seeds) {
    cluster.start(address, std::move(seeds), Disk(cluster[address].disk.value()));
  }
  void retire(const std::string& address) {
    cluster.leave(address);
    for (int i = 0; i < 300 && !cluster.member(address).has_left(); ++i) cluster.run(10ms);
    EXPECT_TRUE(cluster.member(address).has_left());
    cluster.kill(address);
  }

  MemberCluster cluster;
};

TEST_F(MemberReadiness, ANewMemberWaitsToBeDialledUnlessItsSeedsLeadToAnother) {
  cluster.names["own"] = {"c"};
  cluster.start("a", {});
  EXPECT_EQ(run_until_ready("a"), 5s);
  cluster.start("b", {"b"});
  EXPECT_EQ(run_until_ready("b"), 15s);
  cluster.start("c", {"own"});
  EXPECT_EQ(run_until_ready("c"), 15s);
  cluster.start("d", {"a"});
  EXPECT_LT(run_until_ready("d"), 1s);
  cluster.found("e", {});
  EXPECT_LE(run_until_ready("e"), 1ms);
}

TEST_F(MemberReadiness, AFirstMemberWithANewDiskIsDialledInTimeAfterAnyDowntime) {
  for (const Duration downtime : {Duration(0s), Duration(3s), Duration(27s), Duration(10min)}) {
    cluster = {};
    cluster.options.roster.remove_after = 5min;
    cluster.start_durable("a");
    cluster.start_durable("b", {"a"});
    set("a", "k");
    cluster.run(2min);
    const NodeId former = cluster.member("a").self();
    cluster.kill("a");
    cluster.call("b", [&](Member& at, auto& out) { at.disconnected(former, cluster.now, out); });
    cluster.run(downtime);
    cluster.start_durable("a");
    EXPECT_LT(run_until_ready("a"), 5s);
    EXPECT_TRUE(has("a", "k"));
  }
}

TEST_F(MemberReadiness, AFirstMemberInMemoryIsDialledInTimeAfterItHasLeft) {
  cluster.start("a", {});
  cluster.start("b", {"a"});
  set("a", "k");
  for (const Duration pause : {61s, 63s, 67s}) {
    cluster.run(pause);
    retire("a");
    cluster.start("a", {});
    EXPECT_LT(run_until_ready("a"), 2s);
    ASSERT_TRUE(has("a", "k"));
  }
}

TEST_F(MemberReadiness, ANewcomerDoesNotEndTheWaitToBeDialled) {
  cluster.start("a", {});
  cluster.start("b", {"a"});
  cluster.run(4900ms);
  EXPECT_FALSE(cluster.member("a").keys().is_readable() ||
               cluster.member("b").keys().is_readable());
  EXPECT_LT(run_until_ready("b"), 1s);
}

TEST_F(MemberReadiness, LeavingDoesNotMakeAMemberReady) {
  cluster.start("a", {"a"});
  cluster.leave("a");
  cluster.run(20s);
  EXPECT_TRUE(cluster.member("a").has_left());
  EXPECT_FALSE(is_ready("a"));
}

TEST_F(MemberReadiness, ANameStandsForAllItsAddresses) {
  cluster.start("old", {});
  set("old", "k");
  cluster.names["all"] = {"old", "new"};
  cluster.isolate("old");
  cluster.start("new", {"all"});
  cluster.run(1min);
  EXPECT_FALSE(is_ready("new") || cluster.member("new").node().has_joined());
  EXPECT_THAT(cluster.member("new").node().seeds(cluster.now).silent, ElementsAre("old"));
  cluster.heal();
  EXPECT_LT(run_until_ready("new"), 3s);
  EXPECT_TRUE(has("new", "k"));
}

TEST_F(MemberReadiness, AColdStartFollowsTheAddressesOfItsName) {
  cluster.names["all"] = {"a", "b", "gone"};
  for (const char* address : {"a", "b"}) cluster.start(address, {"all"});
  cluster.run(1min);
  EXPECT_TRUE(cluster.member("a").keys().is_settled());
  EXPECT_FALSE(is_ready("a") || is_ready("b"));
  cluster.names["all"] = {"a", "b", "c"};
  cluster.start("c", {"all"});
  cluster.run(15s);
  EXPECT_TRUE(is_ready("a") && is_ready("b") && is_ready("c"));
}

TEST_F(MemberReadiness, ANameThatListsTheOldMemberLateLosesNoKey) {
  cluster.start("old", {});
  set("old", "k");
  cluster.names["all"] = {"new"};
  cluster.start("new", {"all"});
  cluster.run(10s);
  cluster.names["all"] = {"old", "new"};
  run_until_ready("new");
  EXPECT_TRUE(has("new", "k"));
}

TEST_F(MemberReadiness, ARolloutInMemoryThroughTheFirstHostKeepsTheKeys) {
  for (const char* address : {"a", "b", "c"}) cluster.start(address, {"a"});
  EXPECT_EQ(run_until_ready("a"), 15s);
  set("a", "k");
  for (const Duration pause : {1s, 14s, 33s}) {
    cluster.run(pause);
    for (const char* address : {"a", "b", "c"}) {
      retire(address);
      cluster.start(address, {"a"});
      EXPECT_LT(run_until_ready(address), 11s);
      ASSERT_TRUE(has(address, "k")) << address;
    }
  }
}

TEST_F(MemberReadiness, AReturningMemberAnswersAtOnceButIsReadyOnlyWithWhatItMissed) {
  start_three(cluster);
  const Disk disk = cluster["b"].disk.value();
  cluster.kill("b");
  set("a", "k");
  cluster.run(1s);
  cluster.kill("c");
  cluster.loses = [](auto&, const Send& send) {
    const auto* page = std::get_if<keys::Page>(&send.message);
    return page != nullptr && !page->is_empty;
  };
  cluster.start("b", {"a"}, disk);
  cluster.run(40s);
  EXPECT_TRUE(cluster.member("b").keys().is_readable());
  EXPECT_FALSE(is_ready("b")) << "a sync may outlast any timeout";
  cluster.loses = [](auto&, auto&) { return false; };
  EXPECT_LT(run_until_ready("b"), 3s);
  EXPECT_TRUE(has("b", "k"));
}

TEST_F(MemberReadiness, MembersThatReturnTogetherDoNotVouchForEachOther) {
  start_three(cluster);
  cluster.isolate("c");
  set("c", "k");
  cluster.run(1s);
  restart("a", {"a"});
  restart("b", {"a"});
  cluster.run(5s);
  EXPECT_FALSE(is_ready("a") || is_ready("b"));
  EXPECT_THAT(cluster.member("a").keys().awaited(), ElementsAre(cluster.member("c").self()));
  cluster.heal();
  run_until_ready("a");
  EXPECT_TRUE(has("a", "k"));
}

TEST_F(MemberReadiness, AnIsolatedMemberComesUpAfter15SecondsAndKnowsItsLastSync) {
  start_three(cluster);
  set("a", "k");
  cluster.run(1s);
  cluster.isolate("b");
  const std::optional<Time> synced_at = cluster.member("b").keys_synced_at();
  cluster.call("b", [&](Member& at, auto& output) { at.stop(cluster.now, output); });
  cluster.run(20s);
  restart("b", {"a"});
  const Duration waited = run_until_ready("b");
  EXPECT_TRUE(waited >= 15s && waited < 16s);
  ASSERT_TRUE(synced_at);
  EXPECT_EQ(cluster.member("b").keys_synced_at(), synced_at);
}

TEST_F(MemberReadiness, AMemberWithoutSeedsWaitsForThoseThatItsDowntimeMadeMissing) {
  start_three(cluster);
  Disk disk = cluster["a"].disk.value();
  cluster.kill("a");
  set("b", "k");
  cluster.run(2min);
  for (roster::Record& record : disk.roster) record.age += 2min;
  cluster.start("a", {}, disk);
  cluster.run(1ms);
  EXPECT_EQ(cluster.member("a").node().roster().count_missing(), 2U);
  EXPECT_LT(run_until_ready("a"), 3s);
  EXPECT_TRUE(has("a", "k"));
}

TEST_F(MemberReadiness, AMissingMemberDelaysAColdStartUntilItIsRemoved) {
  start_three(cluster);
  const NodeId dead = cluster.member("c").self();
  cluster.kill("c");
  cluster.run(2min);
  for (const char* address : {"a", "b"}) restart(address, {"a"});
  EXPECT_EQ(run_until_ready("a"), 15s);
  ASSERT_TRUE(cluster.remove("a", dead));
  cluster.run(2s);
  for (const char* address : {"a", "b"}) restart(address, {"a"});
  EXPECT_LT(run_until_ready("a"), 3s);
}

TEST_F(MemberReadiness, AMemberThatAcceptsLessGivesItsSilentSeedsUpOnlyWhenItHasSettled) {
  cluster.options.keys.accepts_incomplete = true;
  cluster.start("b", {"dead"});
  cluster.options.keys.accepts_incomplete = false;
  cluster.start("c", {"b"});
  cluster.run(14s);
  EXPECT_TRUE(cluster.member("b").keys().is_readable());
  EXPECT_FALSE(is_ready("b") || cluster.member("c").keys().is_readable());
  cluster.run(5s);
  EXPECT_TRUE(is_ready("b") && is_ready("c"));
}

TEST_F(MemberReadiness, TheLastHolderOfKeysTriesItsSeedsBeforeItLeaves) {
  cluster.names["all"] = {"old"};
  cluster.start("old", {"all"});
  cluster.run(20s);
  set("old", "k");
  cluster.names["all"] = {"new", "old"};
  cluster.start("new", {});
  retire("old");
  EXPECT_TRUE(has("new", "k"));
}

// The peer was ready when the member got its keys, and a revert then takes it back to its start.
class RevertedPeer : public MemberReadiness {
 protected:
  RevertedPeer() { cluster.start("a", {}); }

  static rounds::Exchange reply(Time sent_at, Time reply_to) {
    return {.header = {.hub = peer, .sent_at = sent_at},
            .body = {.reply_to = reply_to, .versions = Shared(anti_entropy::Versions())}};
  }

  static constexpr NodeId peer{99};
  const Time now = cluster.now;
};

TEST_F(RevertedPeer, ItsReplyCountsAsThatOfAMemberThatIsNotReadyOnceItHasSaidSo) {
  LogTargets targets(cluster.member("a").node());
  targets.on_covered(peer, /*is_ready=*/true, now);
  targets.on_covered(peer, /*is_ready=*/false, now);
  EXPECT_TRUE(targets.on_exchange(peer, reply(Time(1s), now), now));
  EXPECT_THAT(targets.take_reached(),
              ElementsAre(testing::Field(&LogTargets::Reached::was_ready, false)));
}

TEST_F(RevertedPeer, AReplyFromAnEarlierTimeOfItsClockFixesNoTarget) {
  LogTargets targets(cluster.member("a").node());
  targets.on_exchange(peer, reply(Time(9s), now - 1s), now);
  targets.on_covered(peer, /*is_ready=*/true, now);
  EXPECT_FALSE(targets.on_exchange(peer, reply(Time(7s), now), now));
  EXPECT_THAT(targets.take_reached(), testing::IsEmpty());
  targets.on_covered(peer, /*is_ready=*/true, now);
  EXPECT_TRUE(targets.on_exchange(peer, reply(Time(8s), now), now));
  EXPECT_THAT(targets.take_reached(), testing::SizeIs(1));
}

}  // namespace
}  // namespace bruit::core::member_readiness_test

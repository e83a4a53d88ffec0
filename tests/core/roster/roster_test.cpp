#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>

#include "core/roster/open_cluster.h"

namespace bruit::core::roster::roster_test {
namespace {

using namespace std::chrono_literals;
using testing::ElementsAre;
using testing::UnorderedElementsAre;

constexpr std::uint64_t high_id = 0xfedcba9876543210;

// Members 3, 2 and high_id, in the order of joining.
void start_three(OpenCluster& cluster) {
  cluster.start("a", 3, {"a"});
  cluster.run(100ms);
  cluster.start("b", 2, {"a"});
  cluster.run(100ms);
  cluster.start("c", high_id, {"b"});
  cluster.run(1s);
}

TEST(Roster, MergesToTheSameRecordInAnyOrder) {
  const std::vector<Record> records{{.member = {1}, .version = 1, .state = State::left},
                                    {.member = {1}, .version = 2, .state = State::alive},
                                    {.member = {1}, .version = 2, .state = State::removed}};
  std::vector<std::size_t> order{0, 1, 2};
  do {
    Roster roster(1min, 1h);
    for (const std::size_t i : order) roster.merge(records[i], Time{});
    EXPECT_THAT(roster.records(Time{}), ElementsAre(records[2]));
    EXPECT_EQ(roster.digest(), 0U);
  } while (std::ranges::next_permutation(order).found);
}

TEST(Roster, DoesNotReviveAForgottenMemberFromAStaleRecord) {
  Roster roster(1min, 1h);
  roster.merge({.member = {1}, .version = 1, .age = 2min}, Time{});
  EXPECT_FALSE(roster.is_present({1}));
  EXPECT_FALSE(roster.merge({.member = {2}, .version = 1, .age = 1h}, Time{}));
  EXPECT_EQ(roster.expire({9}, Time{}), Time{58min});
  roster.expire({9}, Time{58min});
  EXPECT_EQ(roster.find({1}), nullptr);
  EXPECT_EQ(roster.count_missing(), 1U) << "the removal is still outstanding";
}

TEST(Roster, RefusesInvalidUpdates) {
  const Members open = Members::open({1});
  EXPECT_FALSE(validate(Update{.records = {{}}}, {2}, open));
  EXPECT_TRUE(validate(Update{}, {0}, Members({1}, 2)));
  EXPECT_TRUE(validate(Update{.is_request = true, .is_reply = true}, {2}, open));
  for (const Record& record :
       {Record{.member = {}, .state = State{5}}, Record{.member = {}, .age = -1s},
        Record{.member = {}, .version = ~std::uint64_t{0}},
        Record{.member = {}, .name = std::string(text_size_max + 1, 'x')}}) {
    EXPECT_TRUE(validate(Update{.records = {record}}, {2}, open));
  }
}

TEST(RosterNode, JoinsThroughAnySeedAndRanksByJoinTime) {
  OpenCluster cluster;
  start_three(cluster);
  cluster.publish("c", "v");
  cluster.run(1s);
  for (const char* address : {"a", "b", "c"}) {
    EXPECT_THAT(cluster.members(address), ElementsAre(3, 2, high_id));
    EXPECT_EQ(cluster.node(address).status(cluster.now()).hub.bits(), 3U);
    EXPECT_THAT(cluster.delivered(address), ElementsAre("v"));
  }
}

TEST(RosterNode, RetriesASeedThatStartsLateAndExchangesHistory) {
  OpenCluster cluster;
  cluster.start("b", 2, {"a"});
  cluster.publish("b", "early");
  cluster.run(10min);
  EXPECT_FALSE(cluster.node("b").has_joined());
  cluster.start("a", 1);
  cluster.publish("a", "late");
  cluster.run(3s);
  EXPECT_TRUE(cluster.node("b").has_joined());
  EXPECT_THAT(cluster.delivered("a"), UnorderedElementsAre("early", "late"));
  EXPECT_THAT(cluster.delivered("b"), UnorderedElementsAre("early", "late"));
}

TEST(RosterNode, RetriesASeedThatHasLedToItself) {
  OpenCluster cluster;
  cluster.start("a", 1, {"name"});
  cluster.call("a", [&](Node& node, Outbox& outbox) {
    node.reached("name", NodeId::from_bits(1), node.run(), cluster.now(), outbox);
  });
  EXPECT_TRUE(cluster.node("a").has_joined());
  cluster.run(1min);
  cluster.start("name", 2);
  cluster.run(3s);
  EXPECT_THAT(cluster.members("a"), ElementsAre(1, 2));
}

TEST(RosterNode, HalvesThatRemovedEachOtherReuniteWithoutSeeds) {
  OpenCluster cluster;
  start_three(cluster);
  const std::vector<Record> stored = cluster.node("b").records(cluster.now());
  cluster.start("b", 2, {}, stored);
  cluster.run(1s);
  cluster.is_cut = [](auto& from, auto& to) { return from == "a" && to != "a"; };
  cluster.start("d", 4, {"c"});
  cluster.publish("a", "left");
  cluster.publish("d", "right");
  cluster.run(5min);
  ASSERT_THAT(cluster.members("a"), ElementsAre(3));
  ASSERT_THAT(cluster.members("b"), ElementsAre(2, high_id, 4));
  cluster.is_cut = [](auto&, auto&) { return false; };
  cluster.run(12s);
  for (const char* address : {"a", "b", "c", "d"}) {
    EXPECT_THAT(cluster.members(address), ElementsAre(3, 2, high_id, 4));
    EXPECT_THAT(cluster.delivered(address), UnorderedElementsAre("left", "right"));
  }
}

TEST(RosterNode, ARunningMemberReturnsAfterItsRemoval) {
  OpenCluster cluster;
  cluster.remove_after = 1h;
  start_three(cluster);
  cluster.call("a", [&](Node& a, Outbox& out) {
    EXPECT_FALSE(a.remove({3}, cluster.now(), out));
    EXPECT_TRUE(a.remove({2}, cluster.now(), out));
  });
  cluster.run(6ms);
  EXPECT_THAT(cluster.members("c"), ElementsAre(3, high_id));
  cluster.run(12s);
  EXPECT_THAT(cluster.members("c"), ElementsAre(3, 2, high_id));
}

TEST(RosterNode, AMemberKeepsItsRankAtANewAddress) {
  OpenCluster cluster;
  start_three(cluster);
  const std::vector<Record> stored = cluster.node("b").records(cluster.now());
  cluster.kill("b");
  cluster.start("moved", 2, {}, stored);
  cluster.run(1s);
  EXPECT_EQ(cluster.node("c").address_of({2}), "moved");
  EXPECT_THAT(cluster.members("c"), ElementsAre(3, 2, high_id));
  EXPECT_EQ(cluster.node("moved").duplicate_ids(), 0U);
}

TEST(RosterNode, ACrashLoopWithNewIdsLeavesTheRosterBounded) {
  OpenCluster cluster;
  cluster.start("a", 1);
  for (std::uint64_t id = 100; id < 300; ++id) {
    cluster.start("b", id, {"a"});
    cluster.run(200ms);
    ASSERT_LE(cluster.members("a").size(), 2U + 64) << "predecessors that may still be running";
  }
  cluster.run(predecessor_wait);
  EXPECT_THAT(cluster.members("a"), ElementsAre(1, 299));
  EXPECT_EQ(cluster.node("a").records(cluster.now()).size(), 3 + Roster::gone_max);
  cluster.run(61min);
  EXPECT_EQ(cluster.node("a").records(cluster.now()).size(), 3U) << "one stands for the forgotten";
}

TEST(RosterNode, LeavesOnlyWhenAnotherMemberHoldsItsValues) {
  OpenCluster cluster;
  start_three(cluster);
  cluster.is_cut = [](auto& from, auto&) { return from == "c"; };
  cluster.publish("c", "last");
  cluster.leave("c");
  EXPECT_EQ(cluster.publish("c", "too late"), PublishResult::refused);
  cluster.run(10s);
  EXPECT_FALSE(cluster.node("c").has_left());
  cluster.is_cut = [](auto&, auto&) { return false; };
  cluster.run(5s);
  ASSERT_TRUE(cluster.node("c").has_left());
  cluster.kill("c");
  cluster.run(5s);
  for (const char* address : {"a", "b"}) {
    EXPECT_THAT(cluster.members(address), ElementsAre(3, 2));
    EXPECT_THAT(cluster.delivered(address), ElementsAre("last"));
  }
}

TEST(RosterNode, TwoLeavingMembersDoNotRelyOnEachOther) {
  OpenCluster cluster;
  start_three(cluster);
  cluster.is_cut = [](auto& from, auto&) { return from == "a"; };
  cluster.publish("b", "b");
  cluster.publish("c", "c");
  cluster.leave("b");
  cluster.leave("c");
  cluster.run(10s);
  EXPECT_FALSE(cluster.node("b").has_left());
  EXPECT_FALSE(cluster.node("c").has_left());
  cluster.is_cut = [](auto&, auto&) { return false; };
  cluster.run(5s);
  EXPECT_TRUE(cluster.node("b").has_left() && cluster.node("c").has_left());
  EXPECT_THAT(cluster.delivered("a"), UnorderedElementsAre("b", "c"));
}

TEST(RosterNode, AllMembersCanLeaveAtOnce) {
  OpenCluster cluster;
  start_three(cluster);
  for (const char* address : {"a", "b", "c"}) cluster.leave(address);
  cluster.run(2s);
  for (const char* address : {"a", "b", "c"}) EXPECT_TRUE(cluster.node(address).has_left());
}

TEST(RosterNode, AMemberThatHasNotJoinedKeepsItsValuesUntilItHas) {
  OpenCluster cluster;
  cluster.start("b", 2, {"a"});
  cluster.publish("b", "v");
  cluster.leave("b");
  cluster.run(5s);
  EXPECT_FALSE(cluster.node("b").has_left());
  cluster.start("a", 1);
  cluster.run(5s);
  EXPECT_TRUE(cluster.node("b").has_left());
  EXPECT_THAT(cluster.delivered("a"), ElementsAre("v"));
}

TEST(RosterNode, AnIdleClusterSendsOnlyRenewals) {
  OpenCluster cluster;
  start_three(cluster);
  cluster.updates = 0;
  cluster.run(10min);
  EXPECT_EQ(cluster.updates, 3U * 2 * 40);
}

TEST(RosterNode, TheSearchForASuspectedMemberEndsWhenAnotherAnswersAtItsAddress) {
  OpenCluster cluster;
  cluster.remove_after = 1h;
  start_three(cluster);
  // A renewal that arrives late looks recent, so the successor does not remove its member (V10).
  Record late = cluster.node("c").roster().record_of(NodeId::from_bits(high_id), cluster.now());
  ++late.version;
  late.age = 0s;
  cluster.start("c", 4, {"a"}, {late});
  cluster.run(1s);
  cluster.publish("a", "v");
  cluster.run(30s);
  ASSERT_THAT(cluster.node("a").status(cluster.now()).suspected, ElementsAre(late.member));
  cluster.updates = 0;
  cluster.run(1min);
  EXPECT_EQ(cluster.updates, 0U);
}

}  // namespace
}  // namespace bruit::core::roster::roster_test

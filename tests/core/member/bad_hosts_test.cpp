// A host that is away, has a bad disk or a bad path, or shares an address, harms no other.
#include <gmock/gmock.h>

#include "core/member/member_cluster.h"

namespace bruit::core::member_bad_hosts_test {
namespace {

using namespace member_cluster;
using testing::Contains;
using testing::IsEmpty;

class BadHosts : public testing::Test {
 protected:
  static std::string key(int number) { return "session:" + std::to_string(number); }
  NodeId hub_of(const std::string& address) {
    return cluster.member(address).node().roster().by_rank().front();
  }

  MemberCluster cluster;
};

TEST_F(BadHosts, AHostThatMissesTheExtensionOfSessionsDoesNotEndThem) {
  cluster.options.keys.bytes_max = 40 * (keys::row_overhead + 20);
  start_three(cluster);
  for (int i = 0; i < 38; ++i) EXPECT_EQ(cluster.set("a", key(i), "1", 10s), std::nullopt);
  cluster.run(1s);
  cluster.isolate("c");
  for (int i = 0; i < 38; ++i) {
    cluster.call("a", [&](Member& at, auto& output) {
      const keys::Write touch{.space = 0, .key = key(i), .ttl = 1h, .is_touch = true};
      at.commit({touch}, {}, cluster.now.time_since_epoch(), cluster.now, output);
    });
  }
  cluster.run(30s);
  EXPECT_EQ(cluster.get("c", key(0)), "-");
  cluster.heal();
  cluster.run(1min);
  for (const char* address : {"a", "b", "c"}) {
    EXPECT_EQ(cluster.member(address).keys().state().table().keys(0), 38U) << address;
  }
}

TEST_F(BadHosts, KeysThatExpiredDuringDowntimeLeaveRoomForAsManyNewOnes) {
  cluster.options.keys.bytes_max = 40 * (keys::row_overhead + 20);
  cluster.start_durable("a");
  for (int i = 0; i < 38; ++i) cluster.set("a", key(i), "1", 1h);
  cluster.run(1s);
  Disk disk = cluster["a"].disk.value();
  cluster.kill("a");
  cluster.run(2h);
  cluster.start("a", {}, std::move(disk));
  cluster.run(1s);
  for (int i = 100; i < 138; ++i) EXPECT_EQ(cluster.set("a", key(i), "1"), std::nullopt) << i;
  EXPECT_EQ(cluster.set("a", "large", std::string(1000, 'x')), Completion::Outcome::keys_full);
}

TEST_F(BadHosts, AHubWhoseDiskHangsStepsDownAndReturns) {
  cluster.options.keys.unstored_bytes_max = 1000;
  start_three(cluster);
  cluster["a"].disk_result.reset();
  for (int i = 0; i < 10; ++i, cluster.run(100ms)) cluster.set("b", key(i), std::string(500, 'x'));
  cluster.isolate("b");
  cluster.set("b", "meanwhile", "1");
  cluster.run(3s);
  cluster.heal();
  cluster.run(10s);
  cluster.set("b", "ban", "1");
  cluster.run(500ms);
  EXPECT_EQ(cluster.get("c", "ban"), "1");
  EXPECT_EQ(hub_of("c"), cluster.member("b").self());
  cluster["a"].disk_result = Member::WriteResult::durable;
  cluster.run(15s);
  EXPECT_EQ(hub_of("c"), cluster.member("a").self());
}

TEST_F(BadHosts, AMemberLooksForRoomOnItsDiskWithoutAnyClient) {
  cluster.start_durable("a");
  cluster["a"].disk_result = Member::WriteResult::durable_without_room;
  cluster.run(10s);
  EXPECT_TRUE(cluster.member("a").lacks_room());
  cluster["a"].disk_result = Member::WriteResult::durable;
  cluster.run(2s);
  EXPECT_FALSE(cluster.member("a").lacks_room());
}

TEST_F(BadHosts, ANewMemberDoesNotRemoveARunningOneWithTheSameAddress) {
  start_three(cluster);
  const auto advertise = [&](const std::string& address) {
    cluster.call(address,
                 [&](Member& at, auto& out) { at.set_address("shared", cluster.now, out); });
    cluster.run(5s);
  };
  advertise("b");
  advertise("c");
  for (const char* address : {"a", "b", "c"}) {
    EXPECT_EQ(cluster.member(address).node().roster().by_rank().size(), 3U) << address;
  }
  EXPECT_THAT(cluster.member("c").node().address_sharers(), Contains(cluster.member("b").self()));
}

TEST_F(BadHosts, APathThatDropsOnlyLargeMessagesIsReportedAfterAMinute) {
  cluster.options.roster.remove_after = 1h;
  cluster.start_durable("a");
  cluster.start_durable("b", {"a"});
  cluster.run(2s);
  cluster.loses = [](const std::string& from, const Send& send) {
    return carries_keys(from, send) || carries_values(from, send);
  };
  cluster.set("a", "k", "1");
  cluster.publish("a", "v");
  cluster.run(55s);
  EXPECT_THAT(cluster["a"].stalls, IsEmpty());
  cluster.run(2min);
  const NodeId b = cluster.member("b").self();
  EXPECT_THAT(cluster["a"].stalls, testing::UnorderedElementsAre(Stall{b, Stall::Kind::values},
                                                                 Stall{b, Stall::Kind::keys}));
}

TEST_F(BadHosts, AMemberThatIsOnlyUnreachableIsNoStall) {
  cluster.options.roster.remove_after = 1h;
  start_three(cluster);
  cluster.isolate("c");
  cluster.set("a", "k", "1");
  cluster.publish("a", "v");
  cluster.run(5min);
  cluster.heal();
  cluster.run(5min);
  EXPECT_THAT(cluster["a"].stalls, IsEmpty());
}

}  // namespace
}  // namespace bruit::core::member_bad_hosts_test

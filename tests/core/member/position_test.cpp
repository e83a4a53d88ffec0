// Readiness and waits for copies cover the whole position of a member: its values and its keys.
#include <gmock/gmock.h>

#include "core/member/member_cluster.h"

namespace bruit::core::member_position_test {
namespace {

using namespace member_cluster;
using testing::IsEmpty;
using testing::SizeIs;

class MemberPosition : public testing::Test {
 protected:
  void await(const std::string& address, Copies::Wanted wanted) {
    wanted.deadline = cluster.now + 2min;
    cluster.call(address, [&](Member& at, auto& output) { at.await_copies(wanted, output); });
  }
  bool is_ready(const std::string& address) { return cluster.member(address).keys().is_ready(); }

  MemberCluster cluster;
};

TEST_F(MemberPosition, ANewMemberIsNotReadyWithoutTheValuesOfItsPeer) {
  cluster.start("a", {});
  cluster.publish("a", "old");
  cluster.loses = carries_values;
  cluster.start("b", {"a"});
  cluster.run(10s);
  EXPECT_TRUE(cluster.member("b").keys().is_complete());
  EXPECT_FALSE(is_ready("b"));
  cluster.loses = loses_nothing;
  cluster.run(4s);
  EXPECT_THAT(cluster["b"].delivered, SizeIs(1));
  EXPECT_TRUE(is_ready("b"));
}

TEST_F(MemberPosition, ABusyTopicDoesNotPostponeReadiness) {
  cluster.found("a", {});
  cluster.start("b", {"a"});
  for (int i = 0; i < 1000 && !is_ready("b"); ++i, cluster.run(1ms)) cluster.publish("a", "v");
  EXPECT_TRUE(is_ready("b"));
}

TEST_F(MemberPosition, AWaitCoversTheValuesOfAnEarlierProcess) {
  start_three(cluster);
  cluster.isolate("b");
  cluster.publish("b", "old");
  cluster.run(10ms);
  cluster.restart("b");
  cluster.heal();
  cluster.loses = carries_values;
  await("b", {.members = 1});
  cluster.run(5s);
  EXPECT_THAT(cluster["b"].copies, IsEmpty());
  cluster.loses = loses_nothing;
  cluster.run(1min);
  EXPECT_THAT(cluster["b"].copies, SizeIs(1));
}

TEST_F(MemberPosition, ARepeatedDeleteIsConfirmedOnlyWhenTheFirstIsOnTheLocalDisk) {
  start_three(cluster);
  cluster.set("a", "session", "alice");
  cluster.run(2s);
  cluster["b"].disk_result.reset();
  cluster.set("a", "session", std::nullopt);
  cluster.run(100ms);
  cluster.set("b", "session", std::nullopt);
  await("b", {.members = 1, .is_durable = true, .is_local = true});
  cluster.run(2s);
  EXPECT_THAT(cluster["b"].copies, IsEmpty());
  cluster["b"].disk_result = Member::WriteResult::durable;
  cluster.run(20ms);
  ASSERT_THAT(cluster["b"].copies, SizeIs(1));
  EXPECT_TRUE(cluster["b"].copies[0].is_stored);
  cluster.restart("b");
  EXPECT_EQ(cluster.get("b", "session"), "-");
}

TEST_F(MemberPosition, APeerThatHasRestartedMustConfirmTheWholePositionAgain) {
  cluster.start_durable("a");
  cluster.start_durable("b", {"a"});
  cluster.run(2s);
  cluster["b"].disk_result.reset();
  cluster.publish("a", "old");
  cluster.run(10ms);
  cluster.restart("a", {});
  await("a", {.members = 1});
  cluster.run(2s);
  ASSERT_THAT(cluster["a"].copies, SizeIs(1));

  cluster.loses = carries_values;
  cluster.restart("b");
  cluster.call("a", [&](Member& at, auto& output) {
    at.reconnected(cluster.member("b").self(), cluster.now, output);
  });
  await("a", {.members = 1});
  cluster.run(5s);
  EXPECT_THAT(cluster["a"].copies, SizeIs(1));
}

}  // namespace
}  // namespace bruit::core::member_position_test

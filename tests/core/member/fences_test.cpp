// A value follows the keys that its publisher wrote before it: rules O1 to O4.
#include <gmock/gmock.h>

#include "core/member/member_cluster.h"

namespace bruit::core::member_fences_test {
namespace {

using namespace member_cluster;
using testing::ElementsAre;
using testing::IsEmpty;

class MemberFences : public testing::Test {
 protected:
  void start() {
    start_three(cluster);
    cluster.set("a", "k", "old");
    cluster.run(1s);
  }
  // The write of b reaches no other member, but its announcement does.
  void announce_a_lost_write() {
    cluster.loses = carries_keys;
    cluster.set("b", "k", "new");
    cluster.publish("b", "purge");
    cluster.run(1s);
  }
  // Returns what a subscriber reads when it gets its first value.
  std::string read_at_delivery(const std::string& address) {
    cluster.loses = loses_nothing;
    for (const Time end = cluster.now + 1min; cluster.now < end; cluster.run(1ms)) {
      if (!cluster[address].delivered.empty()) return cluster.get(address, "k");
    }
    return "no delivery";
  }
  const Fences::Figures& figures(const std::string& address) {
    return cluster.member(address).fences().figures();
  }

  MemberCluster cluster;
};

TEST_F(MemberFences, AValueWaitsForTheWriteBeforeItAndHoldsUpNoOtherPublisher) {
  start();
  announce_a_lost_write();
  EXPECT_THAT(cluster["b"].delivered, ElementsAre("purge"));
  EXPECT_THAT(cluster["c"].delivered, IsEmpty());
  EXPECT_EQ(figures("c").waiting, 2U);
  cluster.publish("a", "other");
  cluster.run(1s);
  EXPECT_THAT(std::exchange(cluster["c"].delivered, {}), ElementsAre("other"));
  EXPECT_EQ(read_at_delivery("c"), "new");
  EXPECT_EQ(figures("c").waits, 1U);
  EXPECT_EQ(figures("c").abandoned, 0U);
}

TEST_F(MemberFences, AValueAfterARestartFollowsTheWritesOfTheEarlierProcess) {
  start();
  cluster.loses = carries_keys;
  cluster.set("b", "k", "new");
  cluster.run(10ms);
  cluster.restart("b");
  cluster.publish("b", "purge");
  cluster.run(1s);
  EXPECT_EQ(read_at_delivery("c"), "new");
}

TEST_F(MemberFences, AValueAfterADeleteThatFindsNothingFollowsTheDeleteOfAnotherMember) {
  start();
  cluster.publish("b", "first");
  cluster.run(1s);
  cluster["c"].delivered.clear();
  cluster.loses = [c = cluster.member("c").self()](const auto& from, const Send& send) {
    return send.to == c && carries_keys(from, send);
  };
  cluster.set("a", "k", std::nullopt);
  cluster.run(1s);
  cluster.set("b", "k", std::nullopt);
  cluster.publish("b", "purge");
  cluster.run(1s);
  EXPECT_EQ(read_at_delivery("c"), "-");
}

TEST_F(MemberFences, AValueThatWaitsSurvivesARestartOfItsReader) {
  start();
  announce_a_lost_write();
  cluster.restart("c");
  cluster.run(1s);
  EXPECT_EQ(figures("c").waiting, 2U);
  EXPECT_EQ(read_at_delivery("c"), "new");
  EXPECT_THAT(cluster["c"].delivered, ElementsAre("purge"));
}

TEST_F(MemberFences, AReaderGivesUpAtItsLimitAndCountsThat) {
  cluster.options.key_wait_max = 3s;
  start();
  announce_a_lost_write();
  cluster.run(1900ms);
  EXPECT_THAT(cluster["c"].delivered, IsEmpty());
  cluster.run(400ms);
  EXPECT_THAT(cluster["c"].delivered, ElementsAre("purge"));
  EXPECT_EQ(figures("c").abandoned, 1U);
  EXPECT_EQ(figures("c").waited, 3s);
}

TEST_F(MemberFences, ALimitOfZeroTurnsThemOff) {
  cluster.options.key_wait_max = 0s;
  start();
  announce_a_lost_write();
  EXPECT_THAT(cluster["c"].delivered, ElementsAre("purge"));
  EXPECT_EQ(cluster["c"].fences, 0U);
}

TEST_F(MemberFences, ValuesWithoutWritesBetweenThemShareOneAndNeedNoneWithoutKeys) {
  start_three(cluster);
  cluster.publish("b", "1");
  cluster.run(1s);
  EXPECT_EQ(cluster["c"].fences, 0U);
  cluster.set("b", "k", "1");
  for (const char* value : {"2", "3", "4"}) {
    cluster.publish("b", value);
    cluster.run(1s);
  }
  EXPECT_EQ(cluster["c"].fences, 1U);
}

TEST(FenceBytes, AnyBytesAfterTheLabelAreRead) {
  for (std::size_t size = 0; size < 24; ++size) {
    EXPECT_THAT(decode_fence(std::string(fence_label) + std::string(size, '\xff')), IsEmpty());
  }
  EXPECT_EQ(decode_fence(std::string(fence_label) + std::string(100, '\x01')).size(), 1U);
}

TEST(StoredFeed, AGapTakesThePlaceOfADroppedValueThatOthersHadOvertaken) {
  const Origin origin{NodeId{1}, 1};
  Feed::Stored stored;
  stored.append_dropped(origin, 0);
  stored.items.push_back({Entry{{NodeId{2}, 1}, 0, Value("kept")}, Time{}});
  stored.append_dropped(origin, 1);
  EXPECT_EQ(stored.first, 2U);
  ASSERT_EQ(stored.items.size(), 2U);
  EXPECT_EQ(*stored.items[1].gap(), (Gap{origin, 1, 2}));
}

}  // namespace
}  // namespace bruit::core::member_fences_test

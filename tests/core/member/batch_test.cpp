// Batches of a Member: all of their values or none.
#include <gmock/gmock.h>

#include "core/member/member_cluster.h"

namespace bruit::core::batch_test {
namespace {

using namespace member_cluster;
using testing::AllOf;
using testing::Each;
using testing::ElementsAre;
using testing::IsEmpty;
using testing::SizeIs;
using Outcome = Completion::Outcome;

bool publish_all(MemberCluster& cluster, const std::string& address,
                 const std::vector<std::string>& texts) {
  const std::vector<Value> values(texts.begin(), texts.end());
  bool is_queued = false;
  cluster.call(address,
               [&](Member& at, auto&) { is_queued = at.publish_all(values, cluster.now); });
  return is_queued;
}

TEST(MemberBatch, IsOneWriteAlthoughItExceedsTheUnsyncedBytes) {
  MemberCluster cluster;
  cluster.options.unsynced_bytes_max = 1;
  start_three(cluster);
  cluster.publish("b", "before");
  ASSERT_TRUE(publish_all(cluster, "b", {"1", "2", "3"}));
  cluster.publish("b", "after");
  cluster.run(3ms);
  ASSERT_TRUE(cluster["b"].write);
  EXPECT_EQ(cluster["b"].write->batch->own, 3U);
  cluster.run(1s);
  EXPECT_THAT(cluster["b"].outcomes(), AllOf(SizeIs(5), Each(Outcome::published)));
  EXPECT_EQ(cluster["b"].completions.at(3).cursor.position, 4U);
  EXPECT_THAT(cluster["c"].delivered, ElementsAre("before", "1", "2", "3", "after"));
}

TEST(MemberBatch, IsRefusedWholeIfOnlyAPartHasRoom) {
  for (const bool is_durable : {true, false}) {
    MemberCluster cluster;
    cluster.options.rounds.unreplicated_bytes_max = 3 * log_bytes(Value("0"));
    cluster.start_durable("a");
    is_durable ? cluster.start_durable("b", {"a"}) : cluster.start("b", {"a"});
    cluster.run(2s);
    cluster.isolate("b");
    cluster.publish("b", "0");
    publish_all(cluster, "b", {"1", "2", "3"});
    cluster.run(11s);
    publish_all(cluster, "b", {"4", "5"});
    cluster.heal();
    cluster.run(30s);
    EXPECT_THAT(cluster["b"].outcomes(),
                ElementsAre(Outcome::published, Outcome::unconfirmed, Outcome::unconfirmed,
                            Outcome::unconfirmed, Outcome::published, Outcome::published));
    EXPECT_THAT(cluster["a"].delivered, ElementsAre("0", "4", "5"));
  }
}

TEST(MemberBatch, AboveTheLimitWaitsUntilEarlierValuesAreConfirmed) {
  MemberCluster cluster;
  cluster.options.rounds.unreplicated_bytes_max = 2 * log_bytes(Value("0"));
  start_three(cluster);
  cluster.publish("b", "0");
  publish_all(cluster, "b", {"1", "2", "3"});
  cluster.run(5s);
  EXPECT_THAT(cluster["c"].delivered, ElementsAre("0", "1", "2", "3"));
}

TEST(MemberBatch, SharesTheOutcomeOfAFailedWrite) {
  for (const auto& [result, outcome] :
       {std::pair(Member::WriteResult::failed, Outcome::broken_journal),
        std::pair(Member::WriteResult::unknown, Outcome::unknown)}) {
    MemberCluster cluster;
    start_three(cluster);
    cluster["b"].disk_result = result;
    publish_all(cluster, "b", {"1", "2", "3"});
    cluster.run(2s);
    EXPECT_THAT(cluster["b"].outcomes(), AllOf(SizeIs(3), Each(outcome)));
    EXPECT_THAT(cluster["b"].delivered, IsEmpty());
    EXPECT_EQ(cluster.member("b").pending_bytes(), 0U);
  }
}

TEST(MemberBatch, ValuesAboveTheMessageSizeArriveLiveAndInACatchUp) {
  MemberCluster cluster;
  cluster.options.rounds.message_size_max = 100;
  start_three(cluster);
  const std::string large(1000, 'x');
  publish_all(cluster, "b", {large, "small", large});
  cluster.run(200ms);
  EXPECT_THAT(cluster["c"].delivered, ElementsAre(large, "small", large));
  cluster.start_durable("d", {"a"});
  cluster.run(2s);
  EXPECT_THAT(cluster["d"].delivered, ElementsAre(large, "small", large));
}

}  // namespace
}  // namespace bruit::core::batch_test

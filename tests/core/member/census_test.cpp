// The census of a Member: sums over the members that it can reach.
#include <gmock/gmock.h>

#include "core/member/member_cluster.h"

namespace bruit::core::census_test {
namespace {

using namespace member_cluster;
using testing::ElementsAre;
using testing::IsEmpty;
using testing::SizeIs;

class MemberCensus : public testing::Test {
 public:
  MemberCensus() {
    start_three(cluster);
    cluster.member("a").set_tally("x", 1);
    cluster.member("b").set_tally("x", 10);
    cluster.member("c").set_tally("x", 100);
    cluster.member("c").set_tally("y", 7);
  }

  std::uint64_t begin(const std::string& address, const std::vector<std::string>& names) {
    std::uint64_t number = 0;
    cluster.call(address, [&](Member& at, Member::Output& output) {
      number = at.begin_census(names, cluster.now, output);
    });
    return number;
  }

  MemberCluster cluster;
};

TEST_F(MemberCensus, AddsTheTalliesOfAllMembersInOneRoundTrip) {
  const std::uint64_t first = begin("b", {"y", "none", "x", "y"});
  cluster.run(10ms);
  cluster.member("c").set_tally("x", 0);
  const std::uint64_t second = begin("b", {"x"});
  cluster.run(10ms);
  const auto& results = cluster["b"].censuses;
  ASSERT_THAT(results, SizeIs(2));
  EXPECT_EQ(results[0].number, first);
  EXPECT_THAT(results[0].sums, ElementsAre(7, 0, 111, 7));
  EXPECT_TRUE(results[0].is_complete);
  EXPECT_EQ(results[1].number, second);
  EXPECT_THAT(results[1].sums, ElementsAre(11));
}

TEST_F(MemberCensus, WaitsHalfASecondForAMemberThatDoesNotAnswer) {
  cluster.isolate("c");
  begin("b", {"x"});
  cluster.run(499ms);
  EXPECT_THAT(cluster["b"].censuses, IsEmpty());
  cluster.run(1ms);
  ASSERT_THAT(cluster["b"].censuses, SizeIs(1));
  EXPECT_THAT(cluster["b"].censuses[0].sums, ElementsAre(11));
  EXPECT_FALSE(cluster["b"].censuses[0].is_complete);
}

TEST_F(MemberCensus, DoesNotWaitForASuspectedMember) {
  cluster.isolate("c");
  cluster.publish("a", "value");
  cluster.run(15s);
  ASSERT_THAT(cluster.member("a").node().status(cluster.now).suspected, SizeIs(1));
  begin("a", {"x"});
  cluster.run(10ms);
  ASSERT_THAT(cluster["a"].censuses, SizeIs(1));
  EXPECT_THAT(cluster["a"].censuses[0].sums, ElementsAre(11));
}

TEST_F(MemberCensus, AsksAgainAfterAReconnectionAndCountsEachAnswerOnce) {
  const auto reconnect = [&](const std::string& peer) {
    cluster.call("b", [&](Member& at, Member::Output& output) {
      at.reconnected(cluster.member(peer).self(), cluster.now, output);
    });
  };
  cluster.isolate("c");
  begin("b", {"x"});
  reconnect("a");
  cluster.run(100ms);
  cluster.heal();
  reconnect("c");
  cluster.run(10ms);
  ASSERT_THAT(cluster["b"].censuses, SizeIs(1));
  EXPECT_THAT(cluster["b"].censuses[0].sums, ElementsAre(111));
}

TEST_F(MemberCensus, IgnoresAnAnswerOfAnotherSizeOrNumber) {
  cluster.isolate("b");
  const std::uint64_t number = begin("b", {"x"});
  for (const roster::Update& answer :
       {roster::Update{.answer = number, .tallies = {{.count = 1}, {.count = 1}}},
        roster::Update{.answer = number + 1, .tallies = {{.count = 1}}}}) {
    cluster.call("b", [&](Member& at, Member::Output& output) {
      at.receive(cluster.member("a").self(), answer, cluster.now, output);
    });
  }
  cluster.run(1s);
  ASSERT_THAT(cluster["b"].censuses, SizeIs(1));
  EXPECT_THAT(cluster["b"].censuses[0].sums, ElementsAre(10));
}

TEST_F(MemberCensus, CountsAnInvalidUpdateAndDoesNotAnswerIt) {
  cluster.call("b", [&](Member& at, Member::Output& output) {
    const auto unexpected = at.node().counters().unexpected;
    const roster::Update both{.question = 1, .answer = 1, .tallies = {{"x"}}};
    at.receive(cluster.member("a").self(), both, cluster.now, output);
    EXPECT_THAT(output.outbox.sends, IsEmpty());
    EXPECT_EQ(at.node().counters().unexpected, unexpected + 1);
  });
}

// A question has no digest of the roster, and so must not be taken for a sign that rosters differ.
TEST_F(MemberCensus, SendsNothingButTheAnswer) {
  cluster.run(10s);
  cluster.call("b", [&](Member& at, Member::Output& output) {
    const roster::Update question{.question = 1, .tallies = {{"x"}}};
    at.receive(cluster.member("a").self(), question, cluster.now, output);
    ASSERT_THAT(output.outbox.sends, SizeIs(1));
    EXPECT_EQ(std::get<roster::Update>(output.outbox.sends[0].message).answer, 1);
  });
}

TEST_F(MemberCensus, AQuestionMakesAProcessSeniorToAnUnconnectedClone) {
  cluster.start("alone", {});
  const std::uint64_t before = cluster.seniority("alone");
  cluster.call("alone", [&](Member& at, Member::Output& output) {
    at.receive(cluster.new_id(), roster::Update{.question = 1}, cluster.now, output);
  });
  EXPECT_GT(cluster.seniority("alone"), before);
}

TEST_F(MemberCensus, EndsAtOnceWithoutPeersAndWhenTheMemberStops) {
  cluster.start("alone", {});
  cluster.member("alone").set_tally("x", 2);
  begin("alone", {"x"});
  ASSERT_THAT(cluster["alone"].censuses, SizeIs(1));
  EXPECT_THAT(cluster["alone"].censuses[0].sums, ElementsAre(2));

  begin("b", {"x"});
  cluster.call("b", [&](Member& at, Member::Output& output) { at.stop(cluster.now, output); });
  EXPECT_THAT(cluster["b"].censuses, SizeIs(1));
}

}  // namespace
}  // namespace bruit::core::census_test

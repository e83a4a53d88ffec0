// Publishing, the journal and the feed of a Member.
#include <gmock/gmock.h>

#include "core/member/member_cluster.h"

namespace bruit::core::member_test {
namespace {

using namespace member_cluster;
using testing::AllOf;
using testing::Each;
using testing::ElementsAre;
using testing::IsEmpty;
using testing::SizeIs;
using Health = Member::JournalHealth;
using Outcome = Completion::Outcome;
using Result = Member::WriteResult;

TEST(MemberPublishing, CompletesWithTheCursorWhenTheValueIsDurable) {
  MemberCluster cluster;
  start_three(cluster);
  cluster.publish("a", "first");
  cluster.run(1s);
  cluster.publish("b", "same");
  cluster.publish("b", "same");
  EXPECT_THAT(cluster["b"].completions, IsEmpty());
  EXPECT_EQ(cluster.member("b").pending_bytes(), 2 * log_bytes(Value("same")));
  cluster.run(4ms);
  EXPECT_THAT(cluster["b"].completions, ElementsAre(Completion{Outcome::published, {2, 2}},
                                                    Completion{Outcome::published, {2, 3}}));
  EXPECT_EQ(cluster.member("b").pending_bytes(), 0U);
  cluster.run(1s);
  EXPECT_THAT(cluster["c"].delivered, ElementsAre("first", "same", "same"));
}

TEST(MemberPublishing, InMemoryItCompletesAtOnceInBoundedBatches) {
  MemberCluster cluster;
  cluster.options.unsynced_bytes_max = 2 * log_bytes(Value("v"));
  cluster.options.publish_timeout = 0s;
  cluster.start("a", {});
  cluster.call("a", [&](Member& a, auto&) {
    for (int i = 0; i < 5; ++i) a.publish(Value("v"), cluster.now);
    EXPECT_LE(a.next_settle(), cluster.now);
  });
  EXPECT_THAT(cluster["a"].completions, SizeIs(2));
  cluster.run(0s);
  EXPECT_THAT(cluster["a"].outcomes(), AllOf(SizeIs(5), Each(Outcome::published)));
  EXPECT_EQ(cluster["a"].writes, 0U);
  EXPECT_TRUE(cluster.member("a").is_flushed());
}

TEST(MemberPublishing, ASoleMemberInMemoryNeverWaitsForAConfirmation) {
  MemberCluster cluster;
  cluster.options.rounds.unreplicated_bytes_max = 1;
  cluster.start("a", {});
  cluster.run(1s);
  cluster.call("a", [&](Member& a, auto&) {
    for (int i = 0; i < 3; ++i) a.publish(Value("v"), cluster.now);
  });
  cluster.run(0s);
  EXPECT_THAT(cluster["a"].outcomes(), AllOf(SizeIs(3), Each(Outcome::published)));
}

TEST(MemberPublishing, WaitsForAConfirmationUntilItsDeadline) {
  MemberCluster cluster;
  cluster.options.rounds.unreplicated_bytes_max = 1;
  cluster.options.pending_bytes_max = 2 * log_bytes(Value("1"));
  start_three(cluster);
  cluster.isolate("b");
  cluster.publish("b", "1");
  cluster.run(1s);
  EXPECT_TRUE(cluster.publish("b", "2"));
  cluster.run(5s);
  EXPECT_TRUE(cluster.publish("b", "3"));
  EXPECT_FALSE(cluster.publish("b", "4"));
  cluster.run(5s - 1ns);
  EXPECT_THAT(cluster["b"].outcomes(), ElementsAre(Outcome::published));
  cluster.run(1ns);
  EXPECT_THAT(cluster["b"].outcomes(), ElementsAre(Outcome::published, Outcome::unconfirmed));
  cluster.heal();
  cluster.run(5s);
  EXPECT_EQ(cluster["b"].outcomes().back(), Outcome::published);
  EXPECT_THAT(cluster["a"].delivered, ElementsAre("1", "3"));
}

TEST(MemberPublishing, TheBacklogEndsSoonAfterAPeerHasTheValueAndStaysEnded) {
  MemberCluster cluster;
  cluster.options.roster.remove_after = 1h;
  start_three(cluster);
  for (const char* address : {"a", "b"}) {
    cluster.publish(address, "v");
    cluster.run(900ms);
    EXPECT_GT(cluster.member(address).node().unreplicated_bytes(), 0U);
    cluster.run(300ms);
    EXPECT_EQ(cluster.member(address).node().unreplicated_bytes(), 0U);
  }
  cluster.run(2s);
  cluster.messages = 0;
  cluster.run(10s);
  EXPECT_LE(cluster.messages, 6U) << "only sweeps remain";
  cluster.start("b", {"a"}, cluster["b"].disk);
  EXPECT_EQ(cluster.member("b").node().unreplicated_bytes(), 0U);
}

TEST(MemberPublishing, ValuesKeepTheirOrderAcrossRestartsInAscendingOrigins) {
  MemberCluster cluster;
  start_three(cluster);
  cluster.isolate("b");
  std::vector<std::string> values;
  std::vector<Incarnation> runs;
  for (int run = 0; run < 10; ++run) {
    cluster.publish("b", values.emplace_back(std::to_string(run)));
    cluster.run(run % 2 == 0 ? 5ms : 1s);  // a checkpoint counts only every other value
    runs.push_back(cluster["b"].disk->entries.back().origin.incarnation);
    cluster.start("b", {"a"}, cluster["b"].disk);
  }
  cluster.publish("b", values.emplace_back("last"));
  cluster.heal();
  cluster.run(5s);
  EXPECT_EQ(cluster["c"].delivered, values);
  EXPECT_TRUE(std::ranges::is_sorted(runs));
  EXPECT_THAT(cluster["b"].events, IsEmpty());
}

TEST(MemberJournal, AFailedWriteRefusesItsValuesAndRecovers) {
  for (const Result failure : {Result::failed, Result::unknown}) {
    MemberCluster cluster;
    start_three(cluster);
    cluster["b"].disk_result = failure;
    cluster.publish("b", "in the write");
    cluster.publish("b", "behind it");
    cluster.run(10ms);
    cluster.publish("b", "after it");
    EXPECT_THAT(cluster["b"].outcomes(),
                ElementsAre(failure == Result::unknown ? Outcome::unknown : Outcome::broken_journal,
                            Outcome::broken_journal, Outcome::broken_journal));
    EXPECT_EQ(cluster.member("b").journal_health(), Health::failing);
    EXPECT_TRUE(cluster.member("b").is_flushed());
    cluster["b"].disk_result = Result::durable;
    cluster.run(2s);
    EXPECT_EQ(cluster.member("b").journal_health(), Health::working);
    cluster.publish("b", "later");
    cluster.run(1s);
    EXPECT_THAT(cluster["a"].delivered, ElementsAre("later"));
  }
}

TEST(MemberJournal, TheFirstWriteComesAtOnce) {
  MemberCluster cluster;
  cluster.start_durable("a");
  cluster["a"].disk_result = Result::failed;
  cluster.run(2ms);
  EXPECT_EQ(cluster.member("a").journal_health(), Health::failing);
}

TEST(MemberJournal, AHangingWriteEndsAllCallsAndItsValuesArriveWhenItReturns) {
  MemberCluster cluster;
  cluster.options.roster.remove_after = 1h;
  cluster.options.unsynced_bytes_max = 2 * log_bytes(Value("1"));
  cluster.options.publish_timeout = 4s;
  start_three(cluster);
  cluster["b"].disk_result.reset();
  for (const char* value : {"1", "2", "3"}) cluster.publish("b", value);
  cluster.run(10s - 1ns);
  EXPECT_THAT(cluster["b"].completions, IsEmpty()) << "the refusal of the third keeps its place";
  EXPECT_EQ(cluster.member("b").journal_health(), Health::working);
  cluster.run(1ns);
  EXPECT_EQ(cluster.member("b").journal_health(), Health::hanging);
  EXPECT_THAT(cluster["b"].completions, SizeIs(3));
  cluster.publish("b", "4");
  EXPECT_THAT(cluster["b"].outcomes(), ElementsAre(Outcome::unknown, Outcome::unknown,
                                                   Outcome::slow_journal, Outcome::broken_journal));
  cluster.run(1min);
  EXPECT_FALSE(cluster.member("b").is_flushed());
  cluster["b"].disk_result = Result::durable;
  cluster.run(1ms);
  cluster.publish("b", "5");
  cluster.run(1s);
  EXPECT_THAT(cluster["a"].delivered, ElementsAre("1", "2", "5"));
  EXPECT_THAT(cluster["b"].completions, SizeIs(5));
  EXPECT_EQ(cluster["b"].completions.back(), (Completion{Outcome::published, {2, 3}}));
}

TEST(MemberJournal, ASuspendDoesNotCountTowardsTheTimeoutOfAWrite) {
  MemberCluster cluster;
  cluster.start_durable("a");
  cluster.run(1s);
  cluster["a"].disk_result.reset();
  cluster.publish("a", "1");
  cluster.run(4s);
  cluster.now += 30min;
  cluster.call("a", [&](Member& at, auto&) {
    at.set_clocks(cluster.now.time_since_epoch(), 30min, cluster.now);
  });
  cluster.run(6s - 1ns);
  EXPECT_EQ(cluster.member("a").journal_health(), Health::working);
  EXPECT_THAT(cluster["a"].completions, IsEmpty());
  cluster.run(1ns);
  EXPECT_EQ(cluster.member("a").journal_health(), Health::hanging);
}

TEST(MemberJournal, WhileAWriteHangsItQueuesNoMoreThanTheLogHolds) {
  MemberCluster cluster;
  cluster.options.rounds.retention.bytes_max = 20 * log_bytes(Value("v"));
  start_three(cluster);
  cluster["b"].disk_result.reset();
  for (int i = 0; i < 300; ++i) cluster.publish("a", "v"), cluster.run(100ms);
  cluster["b"].disk_result = Result::durable;
  cluster.run(2s);
  EXPECT_THAT(cluster["b"].delivered, SizeIs(300));
  EXPECT_LT(cluster["b"].disk->entries.size(), 35U);
  cluster.start("b", {"a"}, cluster["b"].disk);
  EXPECT_EQ(cluster.member("b").node().retained_entries(), 20U);
}

TEST(MemberJournal, StoppingRefusesValuesAndFlushesWithoutADelay) {
  MemberCluster cluster;
  start_three(cluster);
  const std::size_t writes = cluster["b"].writes;
  cluster.publish("a", "learned");
  cluster.run(100ms);
  EXPECT_EQ(cluster["b"].writes, writes) << "a peer's value waits for company";
  EXPECT_FALSE(cluster.member("b").is_flushed());
  cluster.call("b", [&](Member& b, auto& output) {
    b.publish(Value("late"), cluster.now);
    b.stop(cluster.now, output);
    EXPECT_THAT(output.completions, ElementsAre(Completion{Outcome::stopped}));
  });
  cluster.run(2ms);
  EXPECT_TRUE(cluster.member("b").is_flushed());
  EXPECT_THAT(cluster["b"].disk->entries, SizeIs(1));
  EXPECT_THAT(cluster["b"].disk->roster, SizeIs(3));
}

TEST(MemberJournal, ReportsOnceThatAPeerHasOwnValuesWhichTheJournalLacks) {
  for (const std::size_t retained : {std::size_t{1}, std::size_t{1000}}) {
    MemberCluster cluster;
    cluster.options.rounds.retention.bytes_max = retained;
    start_three(cluster);
    const Disk backup = *cluster["b"].disk;
    for (const char* value : {"1", "2"}) cluster.publish("b", value), cluster.run(3s);
    cluster.start("b", {"a"}, backup);
    cluster.run(3s);
    cluster.publish("a", "more");
    cluster.run(1s);
    EXPECT_THAT(cluster["b"].events, ElementsAre(Member::Event::own_values_returned));
    EXPECT_THAT(cluster["a"].events, IsEmpty());
  }
}

TEST(MemberOutput, SeveralInputsAppendToOne) {
  MemberCluster cluster;
  cluster.start("a", {});
  Member& a = cluster.member("a");
  Member::Output output;
  const Origin origin{NodeId{9}, 1};
  for (std::uint64_t next = 0; next < 6; next += 2) {
    const anti_entropy::Exchange body{.versions = Shared(anti_entropy::Versions{}),
                                      .skips = {{origin, next, next + 1, 1s}},
                                      .entries = {{{origin, next + 1, Value("v")}, 2s}}};
    a.receive(origin.node, rounds::Exchange{{origin.node}, body}, cluster.now, output);
  }
  EXPECT_THAT(output.outbox.gaps,
              ElementsAre(Gap{origin, 0, 1, 0}, Gap{origin, 2, 3, 1}, Gap{origin, 4, 5, 2}));
  EXPECT_THAT(output.outbox.gap_ages, ElementsAre(1s, 1s, 1s));
  EXPECT_THAT(output.outbox.delivered, SizeIs(3));
  EXPECT_THAT(output.outbox.delivered_ages, ElementsAre(2s, 2s, 2s));
  EXPECT_EQ(a.feed().end(), 7U);
  output.dials = {"b"};
  output.completions.emplace_back();
  output.events.emplace_back();
  output.write = Member::Write{};
  output.clear();
  EXPECT_TRUE(output.outbox.empty() && output.dials.empty() && output.completions.empty() &&
              output.events.empty() && !output.write);
}

TEST(MemberTraffic, AnIdleClusterOf25SendsAFewMessagesPerMemberAndMinute) {
  for (const Duration between_starts : {1s, 0s}) {
    MemberCluster cluster;
    cluster.options.roster = {.self = {}};
    for (int member = 0; member < 25; ++member) {
      cluster.start(std::to_string(member), {"0"});
      cluster.run(between_starts);
    }
    cluster.run(10min);
    cluster.messages = 0;
    cluster.run(2h);
    const double rate = static_cast<double>(cluster.messages) / 25 / 120;
    std::cout << "messages per member and minute: " << rate << '\n';
    EXPECT_GT(rate, 3.5) << "two of the sweep, and 1.6 renewals";
    EXPECT_LT(rate, 7);
  }
}

TEST(MemberFeed, HoldsWhatTheLogHolds) {
  MemberCluster cluster;
  cluster.options.rounds.retention = {.age_max = 1h, .horizon = 4s};
  start_three(cluster);
  cluster.isolate("b");
  cluster.publish("b", "own");
  cluster.publish("a", "confirmed");
  cluster.run(10s);
  const auto size = [&](const char* at) {
    return cluster.member(at).feed().end() - cluster.member(at).feed().first();
  };
  EXPECT_EQ(size("a"), 0U);
  EXPECT_EQ(size("b"), 1U);
  cluster.heal();
  cluster.run(20s);
  EXPECT_THAT(cluster["b"].gaps, SizeIs(1));
  EXPECT_THAT(cluster["a"].delivered, ElementsAre("confirmed", "own"));
  EXPECT_EQ(size("a") + size("b"), 0U) << "the gap has expired too";
}

// The positions up to which a new member's subscriber may read while it skips these origins.
std::vector<std::uint64_t> readable_ends(std::size_t origins, Duration cut_after) {
  MemberCluster cluster;
  Disk disk{cluster.new_id()};
  for (Incarnation run = 1; run <= origins; ++run) {
    disk.state.checkpoint.logs.push_back({{NodeId{99}, run}, 1, 1});
  }
  cluster.start("a", {}, disk);
  cluster.start("b", {"a"});
  const Time cut_at = cluster.now + cut_after;
  cluster.is_cut = [&](auto&, auto&) { return cluster.now >= cut_at; };
  std::vector<std::uint64_t> ends{1};
  for (int step = 0; step < 2000; ++step) {
    cluster.run(1ms);
    const std::uint64_t end = cluster.member("b").readable_end();
    if (end != ends.back()) ends.push_back(end);
  }
  EXPECT_EQ(ends.back(), cluster.member("b").feed().end());
  EXPECT_GT(ends.back(), 3U) << "the gaps came in several replies";
  EXPECT_LT(ends.back(), 100U) << "those of one reply are one item";
  return ends;
}

TEST(MemberFeed, TheGapsOfOneCatchUpBecomeReadableTogether) {
  EXPECT_THAT(readable_ends(100'000, 1h), SizeIs(2));
}

TEST(MemberFeed, NoValueWaitsBehindAGapAndNoGapWaitsLongerThanFiveSeconds) {
  MemberCluster cluster;
  Disk disk{cluster.new_id()};
  for (Incarnation run = 1; run <= 10'000; ++run) {
    disk.state.checkpoint.logs.push_back({{NodeId{99}, run}, 1, 1});
  }
  cluster.start("a", {}, disk);
  cluster.start("b", {"a"});
  const Member& b = cluster.member("b");
  const auto await_hidden_gap = [&] {
    for (int i = 0; i < 1000 && b.readable_end() == b.feed().end(); ++i) cluster.run(1ms);
    ASSERT_LT(b.readable_end(), b.feed().end());
  };
  await_hidden_gap();
  cluster.publish("b", "v");
  EXPECT_EQ(b.readable_end(), b.feed().end());

  await_hidden_gap();
  cluster.isolate("a");
  for (int i = 0; i < 50; ++i) {
    ASSERT_LT(b.readable_end(), b.feed().end());
    cluster.member("b").receiving(disk.member, cluster.now);
    cluster.run(100ms);
  }
  EXPECT_TRUE(b.node().is_catching_up());
  EXPECT_EQ(b.readable_end(), b.feed().end());
}

TEST(MemberFeed, GapsBecomeReadableWhenTheCatchUpBreaksOff) {
  EXPECT_THAT(readable_ends(100'000, 100ms), SizeIs(2));
}

}  // namespace
}  // namespace bruit::core::member_test

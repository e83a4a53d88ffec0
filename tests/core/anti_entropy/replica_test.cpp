// The rules R1, R2, R3, R7 and R9 of the kernel, between replicas with few origins.
#include <gmock/gmock.h>

#include <set>

#include "core/anti_entropy/site.h"

namespace bruit::core::anti_entropy::replica_test {
namespace {

using namespace test_site;
using test_site::exchange;
using testing::ElementsAre;
using testing::IsEmpty;
using testing::SizeIs;

TEST(R1Accept, AcceptsEachOriginOnceAndInOrder) {
  Site site(0);
  EXPECT_EQ(site.replica.merge(std::vector{entry(2), entry(1), entry(2)}, false, start), 0U);
  EXPECT_THAT(site.accepted(), IsEmpty());
  EXPECT_EQ(site.replica.merge(std::vector{entry(0), entry(1)}, false, start), 1U);
  EXPECT_THAT(site.accepted(), ElementsAre("0", "1", "2"));
}

TEST(R1Accept, BoundsTheEntriesThatWaitAndFreesTheirRoom) {
  Site site(0);
  const Value large(std::string(timing::early_bytes_max / 4, 'x'));
  for (const std::uint64_t first : {0, 5}) {
    for (std::uint64_t sequence = first + 1; sequence < first + 10; ++sequence) {
      site.replica.merge(std::vector<AgedEntry>{{{remote, sequence, large}}}, false, start);
    }
    site.replica.merge(std::vector{entry(first)}, false, start);
    EXPECT_EQ(site.store().size(), first + 5);
  }
}

TEST(R1Accept, ASweepDiscardsTheEntriesThatWait) {
  Site site(0);
  site.replica.merge(std::vector{entry(1)}, false, start);
  site.replica.tick(start + 48h);
  site.replica.merge(std::vector{entry(0)}, false, start + 48h);
  EXPECT_THAT(site.accepted(), ElementsAre("0"));
}

TEST(R1Accept, NoAgeCausesARefusal) {
  Site site(0, {.retention = {.horizon = 100s}});
  site.replica.merge(
      std::vector{entry(0, Duration::max()), entry(1, Duration::min()), entry(2, 99s)}, false,
      start);
  ASSERT_THAT(site.accepted(), ElementsAre("0", "1", "2"));
  EXPECT_EQ(site.effects.accepted[0].born, start - 50s) << "it stays readable for half the limit";
  EXPECT_EQ(site.effects.accepted[1].born, start);
  EXPECT_EQ(site.effects.accepted[2].born, start - 99s);
  EXPECT_EQ(site.replica.tick(start), start + 50s);
}

// A site that has dropped the entries 0 to 2 of five.
std::unique_ptr<Site> trimmed_site(std::uint32_t count = 2) {
  auto site = std::make_unique<Site>(
      0, Config{.retention = {.bytes_max = 2 * log_bytes(Value("0"))}, .count = count});
  site->replica.merge(std::vector{entry(0), entry(1), entry(2), entry(3, 7s), entry(4)}, false,
                      start);
  site->replica.tick(start);
  return site;
}

TEST(R2Skip, ReportsDroppedEntriesAsAGapAtItsPlace) {
  const auto small = trimmed_site();
  EXPECT_EQ(small->store().size(), 2U);
  EXPECT_EQ(small->effects.dropped.size(), 3U);
  EXPECT_EQ(small->replica.merge(std::vector{entry(0)}, false, start), 1U) << "it still counts";
  Site late(1);
  late.replica.merge(std::vector{entry(0)}, false, start);
  exchange(late, *small);
  EXPECT_THAT(late.accepted(), ElementsAre("0", "3", "4"));
  EXPECT_THAT(late.effects.gaps, ElementsAre(Gap{remote, 1, 3, 1}));
  EXPECT_THAT(late.effects.gap_ages, ElementsAre(7s));
  EXPECT_TRUE(late.effects.checkpoint_due);
  EXPECT_EQ(late.store().range_digest(), small->store().range_digest());
}

TEST(R2Skip, IgnoresASkipThatStartsBeyondTheCountOrEndsBelowIt) {
  Site site(0);
  site.replica.merge(std::vector{entry(0), entry(1)}, false, start);
  site.replica.receive(NodeId{1},
                       {.versions = Shared(Versions{}), .skips = {{remote, 3, 5}, {remote, 0, 2}}},
                       start);
  EXPECT_THAT(site.effects.gaps, IsEmpty());
  EXPECT_EQ(site.store().count_of(remote), 2U);
}

TEST(R2Skip, PassesOnWhatItHoldsOnBothSidesOfAGap) {
  Site site(1);
  site.replica.merge(std::vector{entry(0)}, false, start);
  const auto small = trimmed_site();
  exchange(site, *small);
  Site fresh(0);
  exchange(fresh, site);
  EXPECT_THAT(fresh.accepted(), ElementsAre("0", "3", "4"));
  EXPECT_THAT(fresh.effects.gaps, ElementsAre(Gap{remote, 1, 3, 1}));
  EXPECT_EQ(fresh.store().range_digest(), small->store().range_digest());
}

TEST(R2Skip, NoOriginIsEverForgotten) {
  Site a(0, {.retention = {.horizon = 100s}});
  a.replica.merge(std::vector{entry(0)}, false, start);
  for (Time now = start; now < start + 20h; now += 1h) a.replica.tick(now);
  Site b(1);
  exchange(b, a, start + 11h);
  EXPECT_THAT(b.effects.gaps, ElementsAre(Gap{remote, 0, 1}));
}

class R2Survey : public testing::Test {
 protected:
  // The late site has asked the site that has dropped entries, and now asks the third.
  void SetUp() override {
    small_->receive(late_, late_.request_to(*small_));
    late_.receive(*small_, small_->sent());
    ASSERT_THAT(late_.effects.gaps, IsEmpty());
    ASSERT_THAT(late_.effects.sends, SizeIs(1));
    ASSERT_EQ(late_.effects.sends[0].first, third_.id);
    ASSERT_TRUE(late_.replica.is_catching_up());
  }
  void fill_third() {
    third_.replica.merge(std::vector{entry(0), entry(1), entry(2), entry(3), entry(4)}, false,
                         start);
  }

  std::unique_ptr<Site> small_ = trimmed_site(3);
  Site late_{1, {.count = 3}};
  Site third_{2, {.count = 3, .incarnation = 99}};
};

TEST_F(R2Survey, FetchesFromAMemberThatStillHoldsTheEntries) {
  fill_third();
  settle(late_, third_);
  EXPECT_THAT(late_.accepted(), ElementsAre("0", "1", "2", "3", "4"));
  EXPECT_THAT(late_.effects.gaps, IsEmpty());
}

TEST_F(R2Survey, ReportsTheGapAtOnceIfNoMemberHoldsThem) {
  third_.receive(late_, late_.sent());
  late_.receive(third_, third_.sent());
  settle(late_, *small_);
  EXPECT_THAT(late_.effects.gaps, ElementsAre(Gap{remote, 0, 3}));
  EXPECT_FALSE(late_.replica.is_catching_up());
}

TEST_F(R2Survey, ReportsTheGapIfAMemberDoesNotAnswer) {
  late_.effects.sends.clear();
  EXPECT_EQ(late_.replica.tick(start), start + timing::survey_time);
  EXPECT_THAT(late_.effects.sends, IsEmpty());
  late_.replica.tick(start + timing::survey_time);
  settle(late_, *small_, start + timing::survey_time);
  EXPECT_THAT(late_.effects.gaps, ElementsAre(Gap{remote, 0, 3}));
}

TEST_F(R2Survey, WaitsForAHolderOnlyForAWhile) {
  fill_third();
  third_.receive(late_, late_.sent());
  late_.receive(third_, third_.sent());
  Time now = start;
  for (int ticks = 0; ticks < 20 && late_.effects.gaps.empty(); ++ticks) {
    settle(late_, *small_, now);  // the holder has died
    if (late_.effects.gaps.empty()) now = late_.replica.tick(now), late_.replica.tick(now);
  }
  EXPECT_THAT(late_.effects.gaps, ElementsAre(Gap{remote, 0, 3}));
  EXPECT_EQ(now, start + timing::holder_patience);
}

TEST(R3Exchange, LeavesBothSidesEqual) {
  Site a(0);
  Site b(1);
  EXPECT_THAT(exchange(a, b), SizeIs(2));
  a.publish("a");
  b.publish("b");
  EXPECT_THAT(exchange(a, b), SizeIs(3));
  EXPECT_THAT(a.accepted(), ElementsAre("a", "b"));
  EXPECT_THAT(b.accepted(), ElementsAre("b", "a"));
  EXPECT_EQ(a.store().digest(), b.store().digest());
}

TEST(R3Exchange, RepliesWithTheOriginThatHasWaitedLongestFirst) {
  const std::string large(900, 'x');
  Site replier(0, {.message_size_max = 1000});
  Site requester(1, {.message_size_max = 1000});
  replier.replica.merge(std::vector<AgedEntry>{{{remote, 0, Value(large)}, 5s}}, true, start);
  replier.publish(std::string(200, 'y'));
  exchange(requester, replier);
  EXPECT_THAT(requester.accepted(), ElementsAre(large, std::string(200, 'y')));
  EXPECT_EQ(requester.effects.accepted[0].born, start - 5s);
}

TEST(R3Exchange, OriginsShareAReplyEvenly) {
  Site replier(0, {.message_size_max = 4 * message_bytes(Value("0"))});
  Site requester(1);
  replier.replica.merge(std::vector{entry(0, 1s), entry(1), entry(2), entry(3)}, true, start);
  for (const char* text : {"a", "b", "c"}) replier.publish(text);
  replier.receive(requester, requester.request_to(replier));
  requester.receive(replier, replier.sent());
  EXPECT_THAT(requester.accepted(), ElementsAre("0", "1", "a", "b"));
}

TEST(R3Exchange, CatchesUpOneMessageAtATimeAndIgnoresADuplicateReply) {
  Site a(0, {.message_size_max = 100, .count = 3});
  Site b(1, {.message_size_max = 100, .count = 3});
  for (char letter = 'a'; letter < 'g'; ++letter) b.publish(std::string(40, letter));
  b.receive(a, a.request_to(b));
  const Exchange first = b.sent();
  EXPECT_EQ(first.entries.size(), 2U);
  a.receive(b, first, start + 1ms);
  const Exchange again = a.sent();
  a.receive(b, first, start + 2ms);
  EXPECT_THAT(a.effects.sends, IsEmpty()) << "one catch-up is outstanding";
  a.replica.request(NodeId{2}, start + 2ms);
  EXPECT_EQ(a.sent().bytes_max, 0U) << "another peer would send the same entries";
  b.receive(a, again, start + 3ms);
  EXPECT_THAT(settle(a, b, start + 4ms), SizeIs(3));
  EXPECT_EQ(a.store().size(), 6U);
  EXPECT_FALSE(a.replica.is_catching_up());
}

TEST(R3Exchange, TurnsToTheNextPeerWhenAReplyIsOverdue) {
  Site a(0, {.count = 3});
  Site b(1, {.count = 3});
  Site c(2, {.count = 3});
  b.publish("b");
  c.publish("c");
  a.receive(b, b.request_to(a));
  EXPECT_TRUE(a.sent().requested_at);
  a.receive(c, c.request_to(a));
  EXPECT_FALSE(a.sent().requested_at);
  const Time overdue = a.replica.tick(start);
  EXPECT_EQ(overdue, start + timing::catch_up_step);
  a.replica.tick(overdue);
  settle(a, c, overdue);
  EXPECT_THAT(a.accepted(), ElementsAre("c"));
  a.replica.tick(overdue + 1min);
  EXPECT_THAT(a.effects.sends, IsEmpty()) << "the silent peer is left to the sweep";
}

TEST(R3Exchange, AfterAnOverdueReplyPrefersAPeerThatItHasHeardMeanwhile) {
  Site a(0, {.count = 5});
  Site b(1, {.count = 5});
  Site c(2, {.count = 5});
  Site d(3, {.count = 5});
  Site e(4, {.count = 5});
  const auto hear = [&](Site& peer, Time now) {
    a.receive(peer, peer.request_to(a), now);
    a.effects.sends.clear();
  };
  const auto next_peer = [&](Time now) {
    a.replica.tick(now);
    return std::exchange(a.effects.sends, {}).at(0).first;
  };
  for (Site* peer : {&b, &c, &d, &e}) {
    peer->publish(std::to_string(peer->id.bits()));
    hear(*peer, start);
  }
  const Time overdue = start + timing::catch_up_step;
  EXPECT_EQ(next_peer(overdue), c.id);
  hear(b, overdue);
  hear(e, overdue);
  EXPECT_EQ(next_peer(overdue + timing::catch_up_step), e.id)
      << "d has been silent, and b has left a request unanswered";
}

TEST(R3Exchange, OnlyOnePeerSendsAValueThatIsLargerThanAFirstReply) {
  Site a(0, {.count = 3});
  Site b(1, {.count = 3});
  Site c(2, {.count = 3});
  const std::vector<AgedEntry> large{{{remote, 0, Value(std::string(1 << 20, 'x'))}}};
  for (Site* holder : {&b, &c}) {
    holder->replica.merge(large, false, start);
    holder->receive(a, a.request_to(*holder));
    EXPECT_THAT(holder->effects.sends.at(0).second.entries, IsEmpty());
  }
  a.receive(b, b.sent());
  b.receive(a, a.sent());
  a.receive(c, c.sent());
  for (Time now = start; now < start + 1min; now += 500ms) {
    a.replica.on_progress(b.id, now);
    a.replica.tick(now);
    ASSERT_THAT(a.effects.sends, IsEmpty()) << "the reply is arriving";
  }
  a.replica.on_progress(c.id, start + 1min);
  EXPECT_EQ(a.replica.tick(start + 1min), start + 1min + 500ms);
  a.receive(b, b.sent(), start + 1min);
  EXPECT_EQ(a.store().size(), 1U);
}

TEST(R3Exchange, SizesItsRepliesByTheirDuration) {
  Site a(0);
  Site b(1);
  for (int i = 0; i < 1000; ++i) b.publish(std::string(1000, 'x'));
  Exchange request = a.request_to(b);
  std::vector<std::uint64_t> windows{request.bytes_max >> 10};
  Time now = start;
  for (const Duration took : {10ms, 10ms, 3000ms, 3000ms, 3000ms}) {
    b.receive(a, request, now);
    a.receive(b, b.sent(), now += took);
    request = a.sent();
    windows.push_back(request.bytes_max >> 10);
  }
  EXPECT_THAT(windows, ElementsAre(32, 64, 128, 64, 32, 32));
  EXPECT_EQ(a.replica.tick(now), now + 6s) << "it waits twice as long as the last reply took";
}

TEST(R3Exchange, SweepsEveryOtherMemberInTurn) {
  Site site(3, {.count = 6});
  std::set<std::uint32_t> asked;
  Time now = start;
  while (asked.size() < 5 && now <= start + 7 * 24h) {
    const Time next = site.replica.tick(now);
    for (const auto& [to, message] : std::exchange(site.effects.sends, {})) {
      EXPECT_TRUE(asked.insert(to.index).second);
      EXPECT_GT(message.bytes_max, 0U);
    }
    now = next;
  }
  EXPECT_THAT(asked, ElementsAre(0, 1, 2, 4, 5));
}

TEST(R7Keep, KeepsOwnEntriesBeyondEveryLimitUntilAPeerHasThemOnDisk) {
  Site a(0, {.retention = {.age_max = 1s, .bytes_max = 1, .horizon = 2s}});
  Site b(1, {.has_journal = true});
  a.publish("a");
  exchange(b, a, start + 10s);
  exchange(b, a, start + 11s);
  EXPECT_TRUE(a.store().is_blocked());
  EXPECT_EQ(a.store().unreplicated_bytes(), log_bytes(Value("a")));
  b.replica.begin_checkpoint(true, start + 11s);
  a.publish("b", start + 11s);
  exchange(b, a, start + 11s);
  b.replica.confirm_checkpoint();
  exchange(b, a, start + 12s);
  EXPECT_EQ(a.store().size(), 1U) << "the second entry came after the checkpoint had begun";
  EXPECT_EQ(a.store().unreplicated_bytes(), log_bytes(Value("b")));
}

TEST(R7Keep, AnOldEntryStaysForHalfTheLimitAfterItsConfirmation) {
  Site a(0, {.retention = {.age_max = 10s}});
  Site b(1);
  a.publish("a");
  exchange(b, a, start + 1h);
  exchange(b, a, start + 1h);
  EXPECT_FALSE(a.store().is_blocked());
  EXPECT_EQ(a.replica.tick(start + 1h), start + 1h + 5s);
  a.replica.tick(start + 1h + 5s);
  EXPECT_EQ(a.store().size(), 0U);
}

TEST(R7Keep, OnlyASoleMemberDropsAtOnce) {
  Site alone(0, {.retention = {.bytes_max = 1}, .count = 1});
  alone.publish("a");
  EXPECT_THAT(alone.accepted(), ElementsAre("a"));
  EXPECT_EQ(alone.store().size(), 0U);
  alone.replica.set_standing(Standing::staying);
  alone.publish("b");
  EXPECT_EQ(alone.store().size(), 1U) << "its list is short only because it is cut off";
  alone.replica.set_standing(Standing::sole);
  alone.replica.tick(start);
  EXPECT_EQ(alone.store().size(), 0U);
}

TEST(R7Keep, ABlockedLogTakesOnlyWhatItRequested) {
  Site site(0, {.retention = {.bytes_max = log_bytes(Value("0"))}});
  site.publish("a");
  for (std::uint64_t sequence = 0; sequence < 5; ++sequence) {
    site.replica.merge(std::vector{entry(sequence)}, false, start);
    site.replica.tick(start);
  }
  EXPECT_EQ(site.store().size(), 3U);
  site.replica.merge(std::vector{entry(2)}, true, start);
  EXPECT_EQ(site.store().size(), 4U);
}

class R9Bulk : public testing::Test {
 protected:
  void SetUp() override {
    for (int i = 0; i < 3; ++i) source_.publish(std::string(timing::first_reply_bytes - 8, 'x'));
    source_.receive(site_, site_.request_to(source_));
    bulk_ = source_.sent();
    ASSERT_THAT(bulk_.entries, SizeIs(1));
  }
  Exchange reply_to_retry(Time now) {
    source_.receive(site_, site_.request_to(source_, now), now);
    return source_.sent();
  }

  Site source_{0};
  Site site_{1};
  Exchange bulk_;
};

TEST_F(R9Bulk, RetriesGetNoEntriesWhileAReplyIsInFlight) {
  const Exchange second = reply_to_retry(start + 1min);
  const Exchange third = reply_to_retry(start + 2min);
  EXPECT_THAT(second.entries, IsEmpty());
  EXPECT_THAT(third.entries, IsEmpty());
  for (const Exchange& reply : {bulk_, second, third}) site_.receive(source_, reply, start + 3min);
  std::size_t entries = 0;
  for (const Exchange& message : settle(site_, source_, start + 3min)) {
    entries += message.entries.size();
  }
  EXPECT_EQ(entries, 2U);
  EXPECT_EQ(site_.store().size(), 3U);
}

TEST_F(R9Bulk, ALaterReplyShowsThatTheLargeOneWasLost) {
  site_.receive(source_, reply_to_retry(start + 1s), start + 1s);
  settle(site_, source_, start + 1s);
  EXPECT_EQ(site_.store().size(), 3U);
}

TEST_F(R9Bulk, ACatchUpGoesOnAfterItsOwnRequestWasRefused) {
  Site restarted(1);  // it has no serial to echo
  restarted.receive(source_, source_.request_to(restarted));
  settle(restarted, source_);
  EXPECT_EQ(restarted.store().size(), 3U);
}

TEST_F(R9Bulk, ASweepForgetsOnlyThoseThatAreNoMembers) {
  Site stranger(5);
  const auto is_withheld = [&](Site& site, Time now) {
    source_.receive(site, site.request_to(source_, now), now);
    return source_.sent().is_withheld;
  };
  EXPECT_FALSE(is_withheld(stranger, start));
  EXPECT_TRUE(is_withheld(stranger, start));
  source_.replica.tick(start + 48h);
  source_.effects.sends.clear();
  EXPECT_FALSE(is_withheld(stranger, start + 48h));
  EXPECT_TRUE(is_withheld(site_, start + 48h));
}

TEST_F(R9Bulk, AnEchoOfAnotherRunOpensNothing) {
  Exchange request = site_.request_to(source_);
  request.serial_echo = bulk_.serial + 1;
  source_.receive(site_, request);
  EXPECT_TRUE(source_.sent().is_withheld);
}

}  // namespace
}  // namespace bruit::core::anti_entropy::replica_test

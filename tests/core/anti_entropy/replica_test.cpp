// The rules of the kernel, one at a time, between replicas whose messages the test passes by hand.
#include "bruit/core/anti_entropy/replica.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <set>
#include <string>
#include <vector>

namespace bruit::core::anti_entropy::replica_test {
namespace {

using namespace std::chrono_literals;
using testing::ElementsAre;
using testing::IsEmpty;

constexpr Time start{1000s};
constexpr Duration horizon = 100s;

struct Site {
  explicit Site(std::uint32_t index, Retention retention = {},
                std::size_t message_size_max = 1 << 20, bool writes_checkpoints = false,
                std::uint32_t count = 3)
      : id{index},
        members(Members(id, count)),
        replica({retention, 24h, message_size_max, writes_checkpoints}, members, 10 + index, start,
                effects) {}

  void publish(const std::string& text, Time now = start) {
    replica.commit(replica.prepare(Value(text), 0, now), now);
    replica.tick(now);
  }
  std::vector<std::string> accepted() const {
    std::vector<std::string> texts;
    texts.reserve(effects.accepted.size());
    for (const Item& item : effects.accepted) texts.emplace_back(item.entry.value.bytes());
    return texts;
  }
  // Returns the one message that the replica has sent.
  Exchange sent() {
    EXPECT_EQ(effects.sends.size(), 1U);
    return std::exchange(effects.sends, {}).at(0).second;
  }
  void receive(const Site& from, const Exchange& message, Time now = start) {
    replica.receive(from.id, message, now);
    replica.tick(now);
  }
  const Store& store() const { return replica.store(); }

  NodeId id;
  Ranking members;
  Effects effects;
  Replica replica;
};

// Runs one exchange to its end, and returns the number of its messages.
int exchange(Site& requester, Site& replier, Time now = start) {
  requester.replica.tick(now);
  replier.replica.tick(now);
  requester.replica.request(replier.id, now);
  int messages = 0;
  for (Site *from = &requester, *to = &replier; !from->effects.sends.empty(); std::swap(from, to)) {
    to->receive(*from, from->sent(), now);
    ++messages;
  }
  return messages;
}

AgedEntry entry(std::uint64_t sequence, Duration age = {}) {
  return {{{NodeId{2}, 12}, sequence, Value(std::to_string(sequence))}, age};
}

TEST(Kernel, RepliesWithTheOriginThatHasWaitedLongestFirst) {
  const std::string large(900, 'x');
  Site replier(0, {}, 1000);
  Site requester(1, {}, 1000);
  replier.replica.merge(std::vector<AgedEntry>{{{{NodeId{2}, 12}, 0, Value(large)}, 5s}}, true,
                        start);
  replier.publish(std::string(200, 'y'));
  exchange(requester, replier);
  EXPECT_THAT(requester.accepted(), ElementsAre(large, std::string(200, 'y')));
}

TEST(Kernel, AcceptsEachOriginOnceAndInOrder) {
  Site site(0);
  site.replica.merge(std::vector{entry(2), entry(1), entry(2)}, false, start);
  EXPECT_THAT(site.accepted(), IsEmpty());
  EXPECT_EQ(site.replica.merge(std::vector{entry(0), entry(1)}, false, start), 1U);
  EXPECT_THAT(site.accepted(), ElementsAre("0", "1", "2"));
}

TEST(Kernel, BoundsTheBufferOfEarlyEntries) {
  Site site(0);
  const std::string large(timing::early_bytes_max / 4, 'x');
  for (std::uint64_t sequence = 1; sequence < 10; ++sequence) {
    site.replica.merge(std::vector<AgedEntry>{{{{NodeId{2}, 12}, sequence, Value(large)}}}, false,
                       start);
  }
  site.replica.merge(std::vector{entry(0)}, false, start);
  EXPECT_EQ(site.store().size(), 5U);
}

TEST(Kernel, AnExchangeLeavesBothSidesEqual) {
  Site a(0);
  Site b(1);
  EXPECT_EQ(exchange(a, b), 2);
  a.publish("a");
  b.publish("b");
  EXPECT_EQ(exchange(a, b), 3);
  EXPECT_THAT(a.accepted(), ElementsAre("a", "b"));
  EXPECT_THAT(b.accepted(), ElementsAre("b", "a"));
  EXPECT_EQ(a.store().digest(), b.store().digest());
}

TEST(Kernel, CatchesUpOneMessageAtATimeAndIgnoresADuplicateReply) {
  Site a(0, {}, 100);
  Site b(1, {}, 100);
  for (char letter = 'a'; letter < 'g'; ++letter) b.publish(std::string(40, letter));
  a.replica.request(b.id, start);
  b.receive(a, a.sent());
  const Exchange first = b.sent();
  EXPECT_EQ(first.entries.size(), 2U);
  a.receive(b, first, start + 1ms);
  const Exchange again = a.sent();
  a.receive(b, first, start + 2ms);
  EXPECT_THAT(a.effects.sends, IsEmpty()) << "one catch-up is outstanding";
  a.replica.request(NodeId{2}, start + 2ms);
  EXPECT_EQ(a.sent().bytes_max, 0U) << "another peer would send the same entries";
  b.receive(a, again, start + 3ms);
  a.receive(b, b.sent(), start + 4ms);
  b.receive(a, a.sent(), start + 5ms);
  a.receive(b, b.sent(), start + 6ms);
  EXPECT_EQ(a.store().size(), 6U);
  EXPECT_THAT(a.effects.sends, IsEmpty());
}

TEST(Kernel, StopsACatchUpThatMakesNoProgress) {
  Site a(0, {.horizon = horizon}, 100);
  Site b(1, {}, 100);  // misconfigured: it sends entries that `a` refuses as too old
  for (char letter = 'a'; letter < 'g'; ++letter) b.publish(std::string(40, letter));
  EXPECT_EQ(exchange(a, b, start + 2 * horizon), 4);
  EXPECT_THAT(a.accepted(), IsEmpty());
}

TEST(Kernel, SweepsEveryOtherMemberInTurn) {
  Site site(3, {}, 100, false, 6);
  std::set<std::uint32_t> asked;
  Time now = start;
  while (asked.size() < 5 && now <= start + 7 * 24h) {
    const Time next = site.replica.tick(now);
    for (const auto& [to, message] : std::exchange(site.effects.sends, {})) {
      EXPECT_TRUE(asked.insert(to.index).second);
    }
    now = next;
  }
  EXPECT_THAT(asked, ElementsAre(0, 1, 2, 4, 5));
}

TEST(Kernel, ReportsDroppedEntriesAsAGapAtItsPlace) {
  Site small(0, {.bytes_max = 2 * log_bytes(Value("0"))});
  small.replica.merge(std::vector{entry(0), entry(1), entry(2), entry(3), entry(4)}, false, start);
  small.replica.tick(start);
  EXPECT_EQ(small.store().size(), 2U);
  EXPECT_EQ(small.replica.merge(std::vector{entry(0)}, false, start), 1U) << "it still counts";
  Site late(1);
  late.replica.merge(std::vector{entry(0)}, false, start);
  exchange(late, small);
  EXPECT_THAT(late.accepted(), ElementsAre("0", "3", "4"));
  EXPECT_THAT(late.effects.gaps, ElementsAre(Gap{entry(0).entry.origin, 1, 3, 1}));
}

TEST(Kernel, PassesOnWhatItHoldsOnBothSidesOfAGap) {
  Site site(0);
  site.replica.merge(std::vector{entry(0)}, false, start);
  const Origin origin = entry(0).entry.origin;
  site.replica.receive(NodeId{2},
                       {.reply_to = start,
                        .versions = Shared<Versions>(Versions{{origin, 4}}),
                        .skips = {{origin, 1, 3}},
                        .entries = {entry(3)}},
                       start);
  Site fresh(1);
  exchange(fresh, site);
  EXPECT_THAT(fresh.accepted(), ElementsAre("0", "3"));
  EXPECT_THAT(fresh.effects.gaps, ElementsAre(Gap{origin, 1, 3, 1}));
}

TEST(Kernel, KeepsOwnEntriesUntilAPeerHasThemOnDisk) {
  Site a(0, {.age_max = 1s});
  Site b(1, {}, 1 << 20, true);
  a.publish("a");
  exchange(b, a, start + 10s);
  exchange(b, a, start + 11s);
  EXPECT_TRUE(a.store().is_blocked());
  EXPECT_EQ(a.store().unreplicated_bytes(), log_bytes(Value("a")));
  b.replica.begin_checkpoint(start + 11s);
  b.replica.confirm_checkpoint();
  exchange(b, a, start + 12s);
  EXPECT_EQ(a.store().size(), 0U);
  EXPECT_EQ(a.store().unreplicated_bytes(), 0U);
}

TEST(Kernel, ASoleMemberDropsAtOnce) {
  Site alone(0, {.bytes_max = 1}, 100, false, 1);
  alone.publish("a");
  EXPECT_THAT(alone.accepted(), ElementsAre("a"));
  EXPECT_EQ(alone.store().size(), 0U);
}

TEST(Kernel, ABlockedLogTakesOnlyWhatItRequested) {
  Site site(0, {.bytes_max = log_bytes(Value("0"))});
  site.publish("a");
  for (std::uint64_t sequence = 0; sequence < 5; ++sequence) {
    site.replica.merge(std::vector{entry(sequence)}, false, start);
    site.replica.tick(start);
  }
  EXPECT_EQ(site.store().size(), 3U);
  site.replica.merge(std::vector{entry(2)}, true, start);
  EXPECT_EQ(site.store().size(), 4U);
}

TEST(Kernel, WithdrawnValuesDoNotKeepAnOriginAlive) {
  Site a(0, {.horizon = horizon});
  a.publish("old");
  EXPECT_EQ(a.replica.prepare(Value("withdrawn"), 0, start + horizon / 2).sequence, 1U);
  EXPECT_EQ(a.replica.prepare(Value("new"), 0, start + horizon).sequence, 0U);
}

TEST(Kernel, OriginsExpireAndAQuietNodeStartsANewOne) {
  Site a(0, {.horizon = horizon});
  a.publish("old");
  a.replica.tick(start + horizon);
  EXPECT_EQ(a.store().size(), 0U) << "the horizon also ends K4";
  EXPECT_EQ(a.store().versions(false).size(), 1U);
  a.publish("new", start + horizon);
  const Entry old = a.effects.accepted[0].entry;
  EXPECT_NE(a.effects.accepted[1].entry.origin, old.origin);
  EXPECT_EQ(a.effects.accepted[1].entry.sequence, 0U);
  a.replica.tick(start + 2 * horizon);
  EXPECT_EQ(a.store().versions(false).size(), 1U);
  EXPECT_EQ(a.store().count_of(old.origin), 1U) << "a peer's clock may lag";
  a.replica.tick(start + 3 * horizon);
  EXPECT_EQ(a.store().count_of(old.origin), 0U);
  EXPECT_EQ(a.store().digest(), 0U);
}

TEST(Kernel, ReportsAnUnknownGapOnceAfterMoreThanAHorizonApart) {
  Site a(0, {.horizon = horizon});
  Site b(1, {.horizon = horizon});
  exchange(b, a, start + horizon - 1s);
  EXPECT_THAT(b.effects.gaps, IsEmpty());
  a.publish("expires unseen", start + horizon);
  exchange(b, a, start + 5 * horizon);
  exchange(b, a, start + 5 * horizon + 1s);
  ASSERT_EQ(b.effects.gaps.size(), 1U);
  EXPECT_FALSE(b.effects.gaps[0].has_known_size());
  EXPECT_EQ(b.effects.gaps[0].origin.node, a.id);
}

TEST(Kernel, AMemberThatNeverReturnsCausesNoGap) {
  Site a(0, {.horizon = horizon});
  Site b(1, {.horizon = horizon});
  Site gone(2, {.horizon = horizon});
  gone.publish("last words", start + 1s);
  exchange(a, gone, start + 2s);
  for (Time now = start + 3s; now < start + 5 * horizon; now += 7s) {
    exchange(b, a, now);
    exchange(a, b, now);
  }
  EXPECT_THAT(b.accepted(), ElementsAre("last words"));
  EXPECT_THAT(a.effects.gaps, IsEmpty());
  EXPECT_THAT(b.effects.gaps, IsEmpty());
}

}  // namespace
}  // namespace bruit::core::anti_entropy::replica_test

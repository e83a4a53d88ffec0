// The rules R4, R5, R6 and R8 of the kernel, and what a journal restores of them.
#include <gmock/gmock.h>

#include "core/anti_entropy/site.h"

namespace bruit::core::anti_entropy::origins_test {
namespace {

using namespace test_site;
using test_site::exchange;
using testing::ElementsAre;
using testing::IsEmpty;

std::vector<AgedEntry> as_sent(const std::vector<Item>& items) {
  std::vector<AgedEntry> entries;
  entries.reserve(items.size());
  for (const Item& item : items) entries.push_back({item.entry, {}, item.link});
  return entries;
}

// Member 0 publishes one value in each run. `is_synced`: a checkpoint counts it before the restart.
std::unique_ptr<Site> after_runs(const std::vector<Incarnation>& runs, bool is_synced,
                                 Retention retention = {}) {
  std::unique_ptr<Site> site;
  for (const Incarnation run : runs) {
    site = std::make_unique<Site>(
        0, Config{.retention = retention, .message_size_max = 10, .incarnation = run},
        site ? site->stored : Disk{});
    site->publish(std::to_string(run));
    if (is_synced) site->sync();
  }
  return site;
}

TEST(R4Link, ValuesKeepTheirOrderAcrossRestarts) {
  for (const bool is_synced : {true, false}) {
    const auto publisher = after_runs({7, 3, 9, 1}, is_synced);
    Site relay(1);
    exchange(relay, *publisher);
    EXPECT_THAT(relay.accepted(), ElementsAre("7", "3", "9", "1"));
    std::vector<AgedEntry> reversed = as_sent(relay.effects.accepted);
    std::ranges::reverse(reversed);
    Site other(0, {.incarnation = 50});
    other.replica.merge(reversed, false, start);
    EXPECT_THAT(other.accepted(), ElementsAre("7", "3", "9", "1"));
  }
}

TEST(R4Link, AFirstEntryWaitsForTheWholePreviousOrigin) {
  Site site(0);
  const Origin next{remote.node, 5};
  site.replica.merge(std::vector<AgedEntry>{{{next, 0, Value("new")}, {}, {remote.incarnation, 2}},
                                            {{next, 1, Value("newer")}},
                                            entry(0)},
                     false, start);
  EXPECT_THAT(site.accepted(), ElementsAre("0"));
  site.replica.merge(std::vector{entry(1)}, false, start);
  EXPECT_THAT(site.accepted(), ElementsAre("0", "1", "new", "newer"));
}

TEST(R4Link, ASkipWaitsForTheLinkTooAndPassesItOn) {
  Site site(0);
  const Origin next{remote.node, 5};
  site.replica.receive(NodeId{1},
                       {.versions = Shared(Versions{}),
                        .skips = {{next, 0, 1, {}, 77, {remote.incarnation, 1}}},
                        .entries = {{{next, 1, Value("new")}}}},
                       start);
  EXPECT_THAT(site.effects.gaps, IsEmpty());
  site.replica.merge(std::vector{entry(0)}, false, start);
  EXPECT_THAT(site.accepted(), ElementsAre("0", "new"));
  EXPECT_THAT(site.effects.gaps, ElementsAre(Gap{next, 0, 1, 1}));
  Site other(1);
  site.receive(other, other.request_to(site));
  EXPECT_EQ(site.sent().skips.at(0).link, (OriginLink{remote.incarnation, 1}));
}

TEST(R4Link, SkipsThatWaitAreBoundedAndFreeTheirRoom) {
  constexpr std::uint64_t room = timing::early_bytes_max / Retention::entry_overhead;
  Site site(0);
  for (const std::uint32_t member : {2, 3}) {
    Exchange message{.versions = Shared(Versions{})};
    for (Incarnation run = room + 2; run > 0; --run) {
      message.skips.push_back({{NodeId{member}, run}, 0, 1, {}, 6, {run - 1, run > 1 ? 1U : 0U}});
    }
    std::reverse(message.skips.begin(), message.skips.end() - 1);  // 2, 3, ..., and then 1
    site.replica.receive(NodeId{1}, message, start);
    EXPECT_EQ(std::exchange(site.effects.gaps, {}).size(), room + 1);
  }
}

TEST(R4Link, AReplyLeavesOutWhatTheRequesterCouldNotAccept) {
  Site first(0, {.incarnation = 9}, {});
  for (int i = 0; i < 3; ++i) first.publish("old");
  Site second(0, {.message_size_max = 2 * message_bytes(Value("old")), .incarnation = 1},
              first.stored);
  second.publish("new");
  Site peer(1);
  std::size_t sent = 0;
  for (const Exchange& message : exchange(peer, second)) sent += message.entries.size();
  EXPECT_THAT(peer.accepted(), ElementsAre("old", "old", "old", "new"));
  EXPECT_EQ(sent, 4U);
}

TEST(R4Link, AnOlderJournalLinksToItsYoungestOwnOrigin) {
  const Origin older{NodeId{0}, 8};
  const Origin younger{NodeId{0}, 9};
  const Disk disk{{},
                  {{.logs = {{older, 1, 1, 1, 9s}, {younger, 2, 2, 2, 3s}, {remote, 1, 1, 0, 1s}},
                    .contacts = {}},
                   {}}};
  Site site(0, {}, disk);
  site.publish("a");
  EXPECT_EQ(site.effects.accepted.at(0).link, (OriginLink{9, 2}));
}

TEST(R4Link, IncarnationsAscendAndAreExactInJson) {
  Incarnation previous = unknown_incarnation;
  for (std::uint64_t random = 0; random < 10'000; ++random) {
    const Incarnation next = incarnation_after(previous, random);
    ASSERT_GT(next, previous);
    ASSERT_NE(next, incarnation_after(previous, ~random));
    previous = next;
  }
  EXPECT_LT(previous, std::uint64_t{1} << 53);
}

// Two futures of one run of member 0, which share the value "common".
struct Fork {
  Fork(int undone_values, int new_values, const std::string& text, Retention of_witness = {})
      : witness(1, {.retention = of_witness}) {
    undone.publish("common");
    reverted.publish("common");
    for (int i = 0; i < undone_values; ++i) undone.publish("undone");
    exchange(witness, undone);
    for (int i = 0; i < new_values; ++i) reverted.publish(text);
  }
  Site undone{0};
  Site reverted{0};
  Site witness;
};

TEST(R5Fork, BothSidesReportOneGapAndEndEqual) {
  // The texts vary which checksum is the larger.
  for (const std::string text : {"a", "b", "c", "d", "e", "f"}) {
    for (const int new_values : {1, 2, 3}) {
      Fork fork(2, new_values, text);
      for (int i = 0; i < 3; ++i) exchange(fork.reverted, fork.witness);
      EXPECT_EQ(fork.witness.unknown_gaps(), 1U) << text << new_values;
      EXPECT_EQ(fork.reverted.unknown_gaps(), 1U) << text << new_values;
      EXPECT_EQ(fork.witness.effects.gaps.at(0).origin.node, NodeId{0});
      EXPECT_EQ(fork.witness.store().range_digest(), fork.reverted.store().range_digest());
      EXPECT_EQ(fork.reverted.store().unreplicated_bytes(), 0U);
      Site later(0, {.incarnation = 77});
      exchange(later, fork.witness);
      EXPECT_EQ(later.unknown_gaps(), 1U);
    }
  }
}

TEST(R5Fork, TheOtherBranchConfirmsNothing) {
  Fork fork(1, 3, "new");
  fork.reverted.receive(fork.witness, fork.witness.request_to(fork.reverted));
  EXPECT_EQ(fork.reverted.store().unreplicated_bytes(),
            log_bytes(Value("common")) + 3 * log_bytes(Value("new")));
}

TEST(R5Fork, ASkipCannotHideEntriesThatOnlyTheirPublisherKnows) {
  Fork fork(3, 1, "new", {.bytes_max = 1});
  exchange(fork.reverted, fork.witness);
  exchange(fork.witness, fork.reverted);
  EXPECT_EQ(fork.witness.unknown_gaps(), 1U);
}

TEST(R5Fork, AnAdoptedChecksumIsNoConfirmationUntilItIsDurable) {
  for (const std::string text : {"a", "b", "c", "d", "e", "f"}) {
    Site undone(0);
    Site reverted(0);
    Site witness(1, {}, {});
    undone.publish("undone");
    reverted.publish(text);
    exchange(witness, undone);
    witness.sync();
    witness.effects.checkpoint_due = false;
    witness.receive(reverted, reverted.request_to(witness));
    if (witness.unknown_gaps() == 0) continue;  // its checksum was the larger
    EXPECT_TRUE(witness.effects.checkpoint_due);
    settle(witness, reverted);
    EXPECT_GT(reverted.store().unreplicated_bytes(), 0U);
    witness.sync();
    exchange(reverted, witness);
    EXPECT_EQ(reverted.store().unreplicated_bytes(), 0U);
    return;
  }
  FAIL() << "the witness never lost";
}

TEST(R5Fork, ARowWithoutAChecksumCausesNone) {
  const Disk disk{{entry(0).entry}, {{.logs = {{remote, 0, 1}}, .contacts = {}}, {}}};
  Site upgraded(0, {}, disk);
  Site fresh(1);
  exchange(fresh, upgraded);
  exchange(fresh, upgraded);
  EXPECT_THAT(fresh.accepted(), ElementsAre("0"));
  EXPECT_EQ(fresh.unknown_gaps() + upgraded.unknown_gaps(), 0U);
  EXPECT_EQ(fresh.store().range_digest(), upgraded.store().range_digest());
  EXPECT_EQ(fresh.store().find(remote)->second.checksum, unknown_checksum);
}

// Journals store the checksum, so these numbers must never change.
TEST(R5Fork, TheChecksumDependsOnEveryByteTheLengthAndTheOrder) {
  EXPECT_EQ(roll(empty_checksum, ""), 2128800053251828086U);
  EXPECT_EQ(roll(empty_checksum, "a value of 19 bytes"), 5249274531356521454U);
  EXPECT_EQ(roll(empty_checksum, std::string(201, 'v')), 17451529605483076886U);
  std::set<std::uint64_t> checksums;
  for (std::size_t size = 0; size < 210; ++size) {
    for (std::size_t place = 0; place <= size; ++place) {
      std::string value(size, '\0');
      if (place < size) value[place] = 1;
      EXPECT_TRUE(checksums.insert(roll(empty_checksum, value)).second) << size << " " << place;
    }
  }
  EXPECT_NE(roll(roll(empty_checksum, "a"), "b"), roll(roll(empty_checksum, "b"), "a"));
  EXPECT_EQ(roll(unknown_checksum, "a"), unknown_checksum);
}

TEST(R6Renew, ARevertedPublisherContinuesUnderANewOrigin) {
  for (const int new_values : {0, 1, 2}) {
    Fork fork(1, new_values, "new");
    const Origin former = fork.reverted.origin();
    fork.reverted.receive(fork.witness, fork.witness.request_to(fork.reverted));
    EXPECT_GT(fork.reverted.origin(), former) << new_values;
    fork.reverted.publish("later");
    settle(fork.reverted, fork.witness);
    exchange(fork.reverted, fork.witness);
    EXPECT_EQ(fork.witness.accepted().back(), "later");
    EXPECT_EQ(fork.witness.unknown_gaps(), new_values > 0 ? 1U : 0U);
  }
}

TEST(R6Renew, AnEntryOrASkipOfTheCurrentOriginRenewsItButAnEchoDoesNot) {
  Site site(0);
  site.publish("a");
  const Origin first = site.origin();
  Site peer(1);
  exchange(peer, site);
  exchange(peer, site);
  site.replica.merge(as_sent(peer.effects.accepted), false, start);
  EXPECT_EQ(site.origin(), first);
  site.replica.merge(std::vector<AgedEntry>{{{first, 1, Value("undone")}}}, false, start);
  const Origin second = site.origin();
  EXPECT_NE(second, first);
  site.replica.receive(peer.id, {.versions = Shared(Versions{}), .skips = {{second, 0, 1}}}, start);
  EXPECT_NE(site.origin(), second);
}

TEST(R6Renew, PendingValuesKeepTheirNumbers) {
  Fork fork(3, 0, "");
  Publisher& publisher = fork.reverted.replica.publisher();
  const Entry pending = publisher.prepare(Value("pending"));
  EXPECT_LE(exchange(fork.reverted, fork.witness).size(), 6U) << "it does not ask forever";
  fork.reverted.replica.receive(
      fork.witness.id, {.versions = Shared(Versions{}), .skips = {{pending.origin, 1, 3}}}, start);
  EXPECT_EQ(fork.reverted.store().count_of(pending.origin), 1U);
  const Entry later = publisher.prepare(Value("later"));
  EXPECT_NE(later.origin, pending.origin);
  EXPECT_EQ(later.sequence, 0U);
  publisher.commit(Item::Source::client, start);
  publisher.commit(Item::Source::client, start);
  EXPECT_EQ(fork.reverted.effects.accepted.back().link,
            (OriginLink{pending.origin.incarnation, 2}));
  for (int i = 0; i < 2; ++i) exchange(fork.reverted, fork.witness);
  EXPECT_EQ(fork.witness.accepted().back(), "later");
  EXPECT_EQ(fork.witness.unknown_gaps(), 1U);
}

TEST(R6Renew, WithdrawnValuesFreeTheirNumbers) {
  Site site(0);
  site.publish("a");
  Publisher& publisher = site.replica.publisher();
  publisher.prepare(Value("b"));
  EXPECT_EQ(publisher.prepare(Value("c")).sequence, 2U);
  EXPECT_EQ(publisher.pending_bytes(), 2 * log_bytes(Value("b")));
  publisher.withdraw();
  EXPECT_FALSE(publisher.is_writing(site.origin()));
  EXPECT_EQ(publisher.pending_bytes() + publisher.pending(), 0U);
  EXPECT_EQ(publisher.prepare(Value("d")).sequence, 1U);
}

class R8Leave : public testing::TestWithParam<std::size_t> {
 protected:
  void SetUp() override {
    for (Incarnation run = 1; run <= 5; ++run) {
      leaver_.replica.merge(std::vector<AgedEntry>{{{{NodeId{2}, run}, 0, Value("v")}}}, false,
                            start);
    }
    leaver_.replica.tick(now_ += 48h);
    leaver_.replica.tick(now_ += 48h);  // no row is recent any more
    heir_.replica.tick(now_);
    leaver_.effects.sends.clear();
    heir_.effects.sends.clear();
  }
  void leave(Site& site) const {
    site.replica.set_standing(Standing::leaving);
    site.replica.tick(now_);
  }
  bool polls_with_success() {
    for (int i = 0; i < 3; ++i) exchange(leaver_, heir_, now_ += 1ms);
    return leaver_.replica.has_handed_over();
  }

  Site leaver_{0, {.listed_max = GetParam()}};
  Site heir_{1, {.listed_max = GetParam()}, {}};
  Time now_ = start;
};
INSTANTIATE_TEST_SUITE_P(ListedOrigins, R8Leave, testing::Values(1, 128));

TEST_P(R8Leave, TheHeirMustHaveSyncedEverything) {
  leave(leaver_);
  EXPECT_FALSE(polls_with_success());
  EXPECT_EQ(heir_.store().size(), 5U);
  heir_.replica.begin_checkpoint(true, now_);
  EXPECT_FALSE(polls_with_success());
  heir_.sync();
  EXPECT_TRUE(polls_with_success());
}

TEST_P(R8Leave, AnHeirThatLacksARowIsNone) {
  heir_.replica.merge(
      as_sent({leaver_.effects.accepted.begin() + 1, leaver_.effects.accepted.end()}), false, now_);
  heir_.sync();
  leave(leaver_);
  heir_.receive(leaver_, leaver_.request_to(heir_, now_ += 1ms), now_);
  leaver_.receive(heir_, heir_.effects.sends.at(0).second, now_);
  EXPECT_FALSE(leaver_.replica.has_handed_over());
}

TEST_P(R8Leave, ALeavingMemberIsNoHeirAndConfirmsNothing) {
  leaver_.publish("own", now_);
  leave(heir_);
  exchange(heir_, leaver_, now_);
  heir_.sync();
  exchange(leaver_, heir_, now_);
  EXPECT_GT(leaver_.store().unreplicated_bytes(), 0U);
  heir_.replica.set_standing(Standing::staying);
  exchange(leaver_, heir_, now_);
  EXPECT_EQ(leaver_.store().unreplicated_bytes(), 0U);
  leave(heir_);
  leave(leaver_);
  EXPECT_FALSE(polls_with_success());
  heir_.replica.set_standing(Standing::staying);
  EXPECT_TRUE(polls_with_success());
  leaver_.replica.set_standing(Standing::staying);
  EXPECT_FALSE(leaver_.replica.has_handed_over()) << "it may have become an heir itself";
}

// Quiet rows are not listed, so the reply describes them only by the digest of a range.
TEST_P(R8Leave, ALeavingMemberIsNoHeirOfQuietRowsEither) {
  exchange(heir_, leaver_, now_);
  heir_.sync();
  for (int period = 0; period < 3; ++period) exchange(heir_, leaver_, now_ += 48h);
  leave(heir_);
  leave(leaver_);
  EXPECT_FALSE(polls_with_success());
  heir_.replica.set_standing(Standing::staying);
  EXPECT_TRUE(polls_with_success());
}

TEST_P(R8Leave, AReplyFromBeforeTheLeavingDoesNotCount) {
  exchange(heir_, leaver_, now_);
  heir_.sync();
  heir_.receive(leaver_, leaver_.request_to(heir_, now_), now_);
  leave(leaver_);
  leaver_.receive(heir_, heir_.sent(), now_ + 1s);
  EXPECT_FALSE(leaver_.replica.has_handed_over());
}

TEST_P(R8Leave, PendingValuesAreHandedOverButLaterEntriesOfPeersAreNot) {
  exchange(heir_, leaver_, now_);
  heir_.sync();
  leaver_.replica.publisher().prepare(Value("pending"));
  leave(leaver_);
  EXPECT_FALSE(polls_with_success());
  leaver_.replica.publisher().commit(Item::Source::client, now_);
  EXPECT_FALSE(polls_with_success());
  heir_.sync();
  exchange(leaver_, heir_, now_ += 1ms);
  heir_.publish("not durable yet", now_);
  EXPECT_TRUE(polls_with_success());
}

TEST(R8LeaveAtOnce, AMemberThatHasCountedNothingNeedsNoHeir) {
  Site site(0);
  site.replica.tick(start);
  EXPECT_FALSE(site.replica.has_handed_over());
  site.replica.set_standing(Standing::leaving);
  site.replica.tick(start);
  EXPECT_TRUE(site.replica.has_handed_over());
}

TEST(R8LeaveWithAFork, TheHeirMustHoldTheNotice) {
  for (const std::string text : {"a", "b", "c", "d", "e", "f"}) {
    Site leaver(0);
    Site heir(1, {}, {});
    leaver.replica.merge(std::vector{entry(0)}, false, start);
    heir.replica.merge(std::vector<AgedEntry>{{{remote, 0, Value(text)}}}, false, start);
    heir.sync();
    leaver.replica.set_standing(Standing::leaving);
    for (int i = 1; i < 4; ++i) exchange(leaver, heir, start + i * 1ms);
    EXPECT_FALSE(leaver.replica.has_handed_over()) << text;
    heir.sync();
    exchange(leaver, heir, start + 1s);
    EXPECT_TRUE(leaver.replica.has_handed_over()) << text;
    EXPECT_EQ(heir.unknown_gaps(), 1U);
  }
}

TEST(KernelJournal, RestoresRowsKeptEntriesAndTheChecksumsAroundAHole) {
  Site source(1, {.retention = {.bytes_max = 2 * log_bytes(Value("0"))}});
  source.replica.merge(std::vector{entry(0), entry(1), entry(2), entry(3), entry(4)}, false, start);
  Site site(0, {}, {});
  site.replica.merge(std::vector{entry(0), entry(1)}, false, start);
  site.publish("confirmed");
  exchange(site, source);
  exchange(site, source);
  site.publish("kept");
  site.sync();
  Site restarted(0, {.incarnation = 11}, site.stored);
  EXPECT_THAT(restarted.accepted(), IsEmpty());
  EXPECT_EQ(restarted.store().unreplicated_bytes(), log_bytes(Value("kept")));
  EXPECT_EQ(restarted.store().bytes(), site.store().bytes());
  EXPECT_EQ(restarted.replica.begin_checkpoint(false, start),
            site.replica.begin_checkpoint(false, start));
  for (const std::uint64_t count : {0, 1, 3, 4, 5}) {
    const auto checksum = restarted.store().find(remote)->second.checksum_at(count);
    EXPECT_EQ(checksum, site.store().find(remote)->second.checksum_at(count));
    EXPECT_NE(checksum.value_or(unknown_checksum), unknown_checksum) << count;
  }
  EXPECT_THAT(restarted.store().unsynced_rows(), IsEmpty());
}

TEST(KernelJournal, KeepsOwnEntriesThatNoCheckpointCountsOrThatAnOlderOneDoes) {
  const Origin own{NodeId{0}, 5};
  const std::vector<Entry> entries{{own, 0, Value("a")}, {own, 1, Value("b")}, entry(0).entry};
  const Site uncounted(0, {}, {entries, {}});
  EXPECT_EQ(uncounted.store().unreplicated_bytes(), 2 * log_bytes(Value("a")));
  const Site older(0, {},
                   {entries, {{.logs = {{own, 0, 2, 1}, {remote, 0, 1}}, .contacts = {}}, {}}});
  EXPECT_EQ(older.store().unreplicated_bytes(), log_bytes(Value("b")));
}

TEST(KernelJournal, APartialCheckpointListsWhatNoConfirmedOneHas) {
  Site site(0, {.retention = {.age_max = 1s}}, {});
  const auto listed = [&] { return site.replica.begin_checkpoint(true, start).logs.size(); };
  site.replica.merge(std::vector{entry(0)}, false, start);
  EXPECT_EQ(listed(), 1U);
  site.publish("a");
  EXPECT_EQ(listed(), 2U) << "the first write has failed";
  site.replica.confirm_checkpoint();
  EXPECT_EQ(listed(), 0U);
  site.replica.confirm_checkpoint();
  site.effects.checkpoint_due = false;
  site.replica.tick(start + 1s);
  EXPECT_TRUE(site.effects.checkpoint_due);
  EXPECT_EQ(site.replica.begin_checkpoint(true, start).logs.at(0).first, 1U);
  EXPECT_EQ(site.replica.begin_checkpoint(false, start).logs.size(), 2U);
}

TEST(KernelJournal, AnUpgradeReportsAGapOnlyAfterMoreThanAHorizon) {
  for (const Duration since_last_write : {100s, 101s}) {
    const Disk disk{
        {},
        {{.logs = {}, .contacts = {{NodeId{1}, 1h, 1h}, {NodeId{0}, 1h, since_last_write}}}, {}}};
    Site site(0, {.retention = {.horizon = 100s}}, disk);
    EXPECT_EQ(site.unknown_gaps(), since_last_write > 100s ? 1U : 0U);
    EXPECT_EQ(site.effects.gap_ages.size(), site.effects.gaps.size());
    EXPECT_TRUE(site.effects.checkpoint_due);
    EXPECT_THAT(site.replica.begin_checkpoint(true, start).contacts, IsEmpty());
  }
}

}  // namespace
}  // namespace bruit::core::anti_entropy::origins_test

// The rules of keys/replica.h, except for the details of a sync.
#include "bruit/core/keys/replica.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>

#include "core/keys/site.h"

namespace bruit::core::keys::replica_test {
namespace {

using namespace test_site;
using testing::HasSubstr;
using testing::IsEmpty;

TEST(KeyReplica, AWriteSurvivesAConcurrentDeleteAndASeenOneDoesNot) {
  Site a(1), b(2);
  a.write("seen", "1");
  a.write("raced", "1");
  meet(a, b);
  b.write("seen", {});
  b.write("raced", {});
  a.write("raced", "2");
  meet(a, b);
  EXPECT_EQ(a.get("seen") + a.get("raced") + b.get("seen") + b.get("raced"), "-2-2");
  EXPECT_EQ(a.rows(), 1U);
  EXPECT_EQ(a.digest(), b.digest());
}

TEST(KeyReplica, TheLaterOfConcurrentWritesWinsAndADeleteTakesBoth) {
  for (const bool is_a_later : {true, false}) {
    Site a(1), b(2);
    (is_a_later ? a : b).wall += 1ms;
    a.write("k", "a");
    b.write("k", "b");
    meet(a, b);
    EXPECT_EQ(a.get("k") + b.get("k"), is_a_later ? "aa" : "bb");
    a.write("k", {});
    meet(a, b);
    EXPECT_EQ(a.rows() + b.rows(), 0U);
  }
}

TEST(KeyReplica, AWriteOutranksWhatItsPredecessorOutrankedWhateverTheClocks) {
  Site a(1), b(2), c(3);
  a.wall += 24h;
  c.wall += 1h;
  a.write("k", "a");
  c.write("k", "c");
  meet(a, b);
  b.write("k", "b");
  meet(b, c);
  EXPECT_EQ(c.get("k"), "b");
  b.wall = -480'000h;
  b.write("before 1970", "b");
  EXPECT_EQ(b.get("before 1970"), "b");
}

TEST(KeyReplica, ADeleteOfAnAbsentKeyChangesNothing) {
  Site a(1);
  a.write("k", {});
  EXPECT_EQ(a.digest(), 0U);
}

TEST(KeyReplica, AnUpdateWaitsForItsPredecessorAndForWhatItReplaces) {
  Site a(1), b(2), c(3);
  a.link({c.id});
  b.link({c.id});
  a.write("k", "1");
  const Updates first = a.sent<Updates>().at(0);
  a.write("j", "2");
  const Updates second = a.sent<Updates>().at(0);
  meet(b, a);
  b.write("k", {});
  const Updates erase = b.sent<Updates>().at(0);
  c.receive(b, erase);
  c.receive(a, second);
  EXPECT_EQ(c.digest(), 0U);
  c.receive(a, first);
  c.receive(a, first);
  EXPECT_EQ(c.get("k") + c.get("j"), "-2");
  EXPECT_EQ(c.digest(), b.digest());
}

TEST(KeyReplica, HeldUpdatesFollowASyncAndAFullBufferKeepsTheLatest) {
  const std::size_t update_bytes = row_overhead + 2;
  for (const auto& [limit, expected] : {std::pair(update_bytes - 1, "1--"),
                                        {update_bytes, "123"},
                                        {2 * update_bytes, "12-"},
                                        {3 * update_bytes, "123"}}) {
    Site a(1), behind(1), b(2, {.held_bytes_max = limit});
    for (Site* site : {&a, &behind}) site->write("a", "1");
    a.sent();
    a.link({b.id});
    a.write("b", "2");
    a.write("c", "3");
    a.write("d", "4");
    // With room for one or two, the buffer ends with only the last update.
    if (limit == update_bytes) behind.write("b", "2"), behind.write("c", "3");
    if (limit == 2 * update_bytes) behind.write("b", "2");
    b.receive(a, a.sent<Updates>().at(0));
    run_lap(b, behind);
    EXPECT_EQ(b.get("a") + b.get("b") + b.get("c"), expected) << limit;
    EXPECT_EQ(b.get("d"), std::string(expected) == "123" ? "4" : "-") << limit;
  }
}

TEST(KeyReplica, ARelayPassesAnUpdateOnOnceEvenIfASyncCameFirst) {
  Site a(1), hub(2), c(3);
  a.link({hub.id});
  a.write("k", "1");
  const Updates update = a.sent<Updates>().at(0);
  run_lap(hub, a);
  hub.link({a.id, c.id});
  hub.sent();
  hub.receive(a, update);
  const std::vector<Send> sends = hub.sent();
  ASSERT_EQ(sends.size(), 1U);
  EXPECT_EQ(sends[0].to, c.id);
  hub.receive(c, update);
  EXPECT_THAT(hub.sent(), IsEmpty());
}

TEST(KeyReplica, ARelayPassesHeldUpdatesOnInOrderWhileItsCountHasSteps) {
  Site a(1), hub(2), c(3);
  a.write("old", "1");
  a.sent();
  const Page early = answer(a, hub, begin_lap(hub, a));
  a.link({hub.id});
  a.fill(6);
  const Updates updates = a.sent<Updates>().at(0);
  hub.receive(a, early);
  const Page late = answer(a, hub, hub.sent<Fetch>().at(0));
  hub.link({c.id});
  hub.receive(a, updates);
  hub.receive(a, updates);
  hub.receive(a, late);
  std::vector<std::uint64_t> numbers;
  for (const Updates& sent : hub.sent<Updates>()) {
    for (const Update& update : *sent.updates) numbers.push_back(update.record.id.number);
  }
  EXPECT_THAT(numbers, testing::ElementsAre(1, 2, 3, 4, 5, 6));
  EXPECT_EQ(hub.digest(), a.digest());
}

TEST(KeyReplica, UpdatesLevelTheStepsThatALapHasLeft) {
  Site a(1), b(2);
  a.fill(5);
  a.sent();
  b.receive(a, answer(a, b, begin_lap(b, a)));
  a.link({b.id});
  a.fill(40);
  const Updates updates = a.sent<Updates>().at(0);
  finish_lap(b, a, b.sent<Fetch>().at(0));
  ASSERT_FALSE(b.replica.state().counts().of(a.replica.writer().origin()).is_level());
  b.receive(a, updates);
  EXPECT_EQ(b.digest(), a.digest());
}

// Sends one update of 134 bytes, and returns how many messages of updates and probes leave.
std::string write_to_neighbour(Site& site, std::vector<Probe>& probes) {
  site.write("k0", std::string(100, 'v'));
  std::string kinds;
  for (const Send& send : site.sent()) {
    const auto* probe = std::get_if<Probe>(&send.message);
    if (probe != nullptr) probes.push_back(*probe);
    kinds += probe == nullptr ? 'u' : probe->counts.empty() ? 'd' : 'c';
  }
  return kinds + ' ';
}

TEST(KeyReplica, ANeighbourGetsUpdatesOnlyWhileItsReceiptsCoverTheEarlierOnes) {
  Site a(1, {.unconfirmed_bytes_max = 6 * 134}), b(2);
  a.write("first", "1");
  a.link({b.id});
  talk(a, b);
  std::vector<Probe> probes;
  const auto write = [&](int count) {
    std::string kinds;
    for (int i = 0; i < count; ++i) kinds += write_to_neighbour(a, probes);
    return kinds;
  };
  // Probes with counts come early, and one of the digests comes when the updates stop.
  EXPECT_EQ(write(8), "u uc u uc u uc d  ");
  EXPECT_THAT(a.effects.silent, IsEmpty());
  a.receive(b, Receipt{.covered = probes[0].sender.revision});
  EXPECT_EQ(write(3), "u uc d ");
  a.receive(b, Receipt{});
  EXPECT_EQ(write(1), " ");
  a.now += 1s;
  talk(a, b);
  EXPECT_EQ(b.digest(), a.digest());
  EXPECT_EQ(write(7), "u uc u uc u uc d ");
  a.replica.reconnected(b.id, a.now);
  EXPECT_EQ(write(1), "ud ");
}

TEST(KeyReplica, UpdatesFromBeforeALeaveDoNotStayUnconfirmed) {
  for (std::uint64_t random = 1; random <= 8; ++random) {
    Site a(1, {.unconfirmed_bytes_max = 100}, random), b(2);
    std::vector<Probe> probes;
    a.link({b.id});
    write_to_neighbour(a, probes);
    a.replica.set_members(a.id, {}, {}, true, a.now);
    a.receive(b, Receipt{.covered = a.replica.state().counts().revision()});
    EXPECT_THAT(write_to_neighbour(a, probes), testing::StartsWith("u"));
  }
}

TEST(KeyReplica, ProbesFollowAChangeBackOffAndEndWithAReceipt) {
  Site a(1), b(2);
  a.write("first", "1");
  a.link({b.id});
  talk(a, b);
  a.write("k", "1");
  const Time written = a.now;
  std::vector<Duration> delays;
  for (a.sent(); delays.size() < 7; delays.push_back(a.now - written)) {
    a.now = a.replica.tick(a.now);
    ASSERT_EQ(a.sent<Probe>().at(0).counts.size(), 1U);
    EXPECT_EQ(a.effects.silent.size(), delays.size());
  }
  EXPECT_THAT(delays, testing::ElementsAre(250ms, 500ms, 1s, 2s, 4s, 8s, 12s));
  a.receive(b, Receipt{});
  a.now += 4s;
  talk(a, b);
  EXPECT_EQ(a.effects.silent.size(), 6U);
  EXPECT_EQ(b.get("k"), "1");
  a.now += 4s;
  EXPECT_THAT(a.sent(), IsEmpty());
}

TEST(KeyReplica, UpdatesLeaveInFullMessagesAndSkipTheirSource) {
  Site a(1), hub(2, {.message_bytes = 100}), c(3);
  a.link({hub.id});
  a.fill(7);
  hub.link({a.id, c.id});
  hub.receive(a, a.sent<Updates>().at(0));
  std::vector<std::size_t> sizes;
  for (const Send& send : hub.sent()) {
    const auto* updates = std::get_if<Updates>(&send.message);
    if (updates != nullptr) sizes.push_back(send.to == c.id ? updates->updates->size() : 0);
  }
  EXPECT_THAT(sizes, testing::ElementsAre(3, 3, 1));
}

TEST(KeyReplica, TheCostOfAComparisonFollowsTheDifferences) {
  Site a(1), b(2);
  a.fill(20'000);
  EXPECT_LT(meet(a, b), 20'000U * 50);
  EXPECT_LT(meet(a, b), 400U);
  for (int i = 0; i < 5; ++i) a.write("k" + std::to_string(i), {});
  a.fill(2000, "new");
  EXPECT_LT(meet(a, b), 2000U * 50 + 20'000);
  EXPECT_EQ(a.digest(), b.digest());
}

TEST(KeyReplica, AStateThatWasMergedNeedsNoSecondSync) {
  Site a(1), b(2);
  a.write("a", "1");
  b.write("b", "1");
  run_lap(b, a);
  b.receive(a, Probe{.sender = {.revision = 7, .digest = a.digest()}});
  const std::vector<Send> sends = b.sent();
  ASSERT_EQ(sends.size(), 1U);
  EXPECT_EQ(std::get<Receipt>(sends[0].message).covered, 7U);
}

TEST(KeyReplica, OnlyAStepOfTheWallClockStartsANewOrigin) {
  Site a(1);
  for (int i = 0; i < 10; ++i, a.wall += 900ms, a.now += 1h) a.write("k", "1");
  EXPECT_EQ(a.origins(), 1U);
  a.wall -= 2s;
  a.write("k", "2");
  a.write("k", "3");
  EXPECT_EQ(a.origins(), 2U);
}

TEST(KeyReplica, ASilentRevertCostsOnlyTheWritesThatShareANumber) {
  Site future(1), reverted(1), b(2);
  for (Site* site : {&future, &reverted}) site->write("before", "0");
  future.write("first", "1");
  future.write("later", "2");
  meet(future, b);
  reverted.write("second", "3");
  meet(reverted, b);
  meet(reverted, b);
  EXPECT_EQ(b.get("before") + b.get("first") + b.get("later") + b.get("second"), "0-2-");
  EXPECT_EQ(reverted.digest(), b.digest());
  reverted.write("after", "4");
  future.write("copy", "5");
  meet(reverted, b);
  meet(future, b);
  EXPECT_EQ(b.get("after") + b.get("copy"), "45");
}

TEST(KeyReplica, AStagedWriteWhoseNumberAPeerCountsStaysOutOfTheJournal) {
  Site future(1), reverted(1);
  for (Site* site : {&future, &reverted}) site->write("before", "0");
  future.write("k", "1");
  future.write("k", "2");
  future.id = NodeId{2};  // as the receiver of their messages sees them
  reverted.id = NodeId{3};
  reverted.replica.stage({{0, "staged", "3"}}, reverted.wall + 1h, reverted.now);
  run_lap(reverted, future);
  const Transaction first = reverted.replica.begin_write(reverted.now);
  EXPECT_EQ(first.counts.back().count, 3U);
  reverted.replica.confirm_write(reverted.now);
  EXPECT_EQ(reverted.get("staged"), "-");
  for (const PackedRef& row : rows_in(first.packed)) EXPECT_NE(row->key(), "staged");
}

TEST(KeyReplica, AWriteWhoseNumberAPeerCountsDuringItsTransactionLeavesTheJournalAgain) {
  Site future(1), reverted(1);
  for (Site* site : {&future, &reverted}) site->write("before", "0");
  future.write("k", "1");
  future.id = NodeId{2};
  reverted.id = NodeId{3};
  reverted.replica.stage({{0, "staged", "3"}}, reverted.wall + 1h, reverted.now);
  const Transaction first = reverted.replica.begin_write(reverted.now);
  run_lap(reverted, future);
  reverted.replica.confirm_write(reverted.now);
  EXPECT_THAT(reverted.replica.begin_write(reverted.now).dropped,
              testing::ElementsAre(rows_in(first.packed).back()->serial()));
}

TEST(KeyReplica, AWriterRenewsItsOriginWhenAnySpanCountsMoreOfIt) {
  Site future(1), reverted(1);
  for (Site* site : {&future, &reverted}) site->write("before", "0");
  future.write("undone", "1");
  future.id = NodeId{2};  // as the receiver of their messages sees them
  reverted.id = NodeId{3};
  const std::uint64_t origin = reverted.replica.writer().origin();
  reverted.receive(future, answer(future, reverted, begin_lap(reverted, future)));
  ASSERT_EQ(reverted.replica.state().counts().of(origin).min(), 1U);
  EXPECT_NE(reverted.replica.writer().origin(), origin);
}

TEST(KeyReplica, CopiesOfOneProcessSeparateWhenOneTakesANewId) {
  Site a(1), copy(1);
  for (Site* site : {&a, &copy}) site->write("before", "0");
  copy.id = NodeId{2};
  copy.replica.set_members(copy.id, {}, {}, false, copy.now);
  a.write("a", "1");
  copy.write("b", "2");
  meet(a, copy);
  EXPECT_EQ(a.get("a") + a.get("b"), "12");
}

TEST(KeyReplica, AnHeirVouchesOnlyDurablyWhileStayingAndForThisDeparture) {
  Site a(1), b(2);
  const auto set_leaving = [](Site& site, const Site& other, bool is_leaving) {
    site.replica.set_members(site.id, {other.id}, {other.id}, is_leaving, site.now);
  };
  a.write("k", "1");
  set_leaving(a, b, true);
  talk(a, b);
  EXPECT_EQ(b.get("k"), "1");
  EXPECT_FALSE(a.replica.has_handed_over());
  b.flush();
  const Receipt earlier = b.sent<Receipt>().at(0);
  a.receive(b, earlier);
  EXPECT_TRUE(a.replica.has_handed_over());

  set_leaving(a, b, false);
  set_leaving(a, b, true);
  a.receive(b, earlier);
  set_leaving(b, a, true);
  talk(a, b);
  EXPECT_FALSE(a.replica.has_handed_over() || b.replica.has_handed_over());
}

TEST(KeyReplica, OnlyOneOfItsHeirsReleasesALeavingMember) {
  Site a(1), b(2), c(3);
  a.write("k", "1");
  a.replica.set_members(a.id, {b.id, c.id}, {c.id}, true, a.now);
  const Receipt receipt{.covered = a.replica.state().counts().revision(), .is_heir = true};
  a.receive(b, receipt);
  EXPECT_FALSE(a.replica.has_handed_over());
  a.receive(c, receipt);
  EXPECT_TRUE(a.replica.has_handed_over());
}

TEST(KeyReplica, AKeyCountsWithItsLargestRowOnly) {
  const std::size_t large = row_overhead + 1 + 100;
  Site a(1, {.bytes_max = large + 1}), b(2), c(3);
  b.write("k", std::string(100, 'b'));
  c.write("k", std::string(100, 'c'));
  a.wall += 1s;
  a.write("k", "a");
  meet(a, b);
  meet(a, c);
  ASSERT_EQ(a.get("k") + std::to_string(a.rows()), "a3");
  EXPECT_EQ(a.replica.state().table().bytes(), large);
  EXPECT_TRUE(a.replica.has_room(std::vector<Write>{{0, "k", std::string(101, 'a')}}));
  EXPECT_FALSE(a.replica.has_room(std::vector<Write>{{0, "k", std::string(102, 'a')}}));
  a.replica.stage({{0, "k", std::string(50, 'a')}}, a.wall, a.now);
  EXPECT_EQ(a.replica.writer().bytes(), std::int64_t{large} - 50);
  a.replica.stage({{0, "k", std::string(40, 'a')}}, a.wall, a.now);
  EXPECT_EQ(a.replica.writer().bytes(), std::int64_t{large} - 60);
  a.flush();
  EXPECT_EQ(a.replica.state().table().bytes(), large - 60);
}

TEST(KeyReplica, AWriteThatAddsNothingIsAcceptedBeyondTheLimit) {
  Site a(1, {.bytes_max = 2 * (row_overhead + 2)}), b(2);
  const auto has_room = [&](std::vector<Write> writes) { return a.replica.has_room(writes); };
  a.write("a", "1");
  EXPECT_TRUE(has_room({{0, "b", "1"}, {0, "b", "2"}}));
  EXPECT_FALSE(has_room({{0, "b", "12"}}));
  a.replica.stage({{0, "b", "1"}}, a.wall, a.now);
  EXPECT_FALSE(has_room({{0, "c", ""}}));
  b.fill(5);
  meet(a, b);
  EXPECT_EQ(a.rows(), 6U);
  EXPECT_TRUE(has_room({{0, "a", "2"}}));
  EXPECT_TRUE(has_room({{0, "c", "1"}, {0, "a"}}));
  EXPECT_FALSE(has_room({{0, "a", "22"}}));
}

TEST(KeyMessages, InvalidOnesAreRefusedWithTheReason) {
  const auto fault = [](const Message& message, const Members& members = Members::open({1})) {
    return core::validate(message, NodeId{0}, members).value_or("");
  };
  const auto update = [](Record record) {
    return Updates{Shared(std::vector{Update{std::move(record)}})};
  };
  EXPECT_EQ(fault(update({.space = 15, .key = std::string(1024, 'k'), .ttl = ttl_max})), "");
  EXPECT_THAT(fault(Updates{}), HasSubstr("must have updates"));
  EXPECT_THAT(fault(update({.space = 16})), HasSubstr("spaces"));
  EXPECT_THAT(fault(update({.key = std::string(1025, 'k')})), HasSubstr("1024"));
  EXPECT_THAT(fault(update({.stamp = ~0ULL})), HasSubstr("2^62"));
  EXPECT_THAT(fault(update({.ttl = -1ns})), HasSubstr("to live"));
  EXPECT_EQ(fault(update({.wall_deadline = wall_max + ttl_max, .wall_sent = wall_max})), "");
  for (const Duration wall : {-1ns, wall_max + ttl_max + 1ns}) {
    EXPECT_THAT(fault(update({.wall_deadline = wall})), HasSubstr("wall clocks"));
    EXPECT_THAT(fault(update({.wall_sent = wall})), HasSubstr("wall clocks"));
  }
  EXPECT_THAT(fault(update({.target = {1, 0}})), HasSubstr("touches"));
  EXPECT_THAT(fault(update({.value = "v", .stamp = 1, .target = {1, 0}})), HasSubstr("touches"));
  EXPECT_THAT(fault(Probe{.counts = {{1, 0, ~0ULL}}}), HasSubstr("2^62"));
  EXPECT_EQ(fault(Probe{.counts = {{1, 0, 1}, {1, 5, 2}, {2, 0, 1}}}), "");
  for (const Step& second : {Step{1, 0, 2}, Step{2, 5, 1}, Step{0, 0, 1}, Step{0, 5, 1}}) {
    EXPECT_THAT(fault(Page{.counts = {{1, 0, 1}, second}}), HasSubstr("ascend"));
  }
  const auto fetch = [](std::uint64_t first, std::uint32_t bits, std::size_t digests) {
    return Fetch{.first = first,
                 .last = hash_max - 1,
                 .budget = 1,
                 .bits = bits,
                 .digests = std::vector<std::uint64_t>(digests)};
  };
  EXPECT_EQ(fault(Fetch{}) + fault(fetch(0, 13, 8192)) + fault(fetch(hash_max / 2, 2, 3)), "");
  EXPECT_THAT(fault(fetch(0, 2, 3)), HasSubstr("each range"));
  EXPECT_THAT(fault(fetch(0, 14, 16384)), HasSubstr("8192"));
  EXPECT_THAT(fault(fetch(0, 33, 1)), HasSubstr("2^32"));
  EXPECT_THAT(fault(fetch(hash_max, 0, 1)), HasSubstr("span"));
  EXPECT_THAT(fault(Fetch{.digests = {1}}), HasSubstr("budget"));
  EXPECT_THAT(fault(Page{.records = {{}}}), HasSubstr("deletes"));
  EXPECT_THAT(fault(Receipt{}, Members(NodeId{1}, 2)), HasSubstr("open cluster"));
}

}  // namespace
}  // namespace bruit::core::keys::replica_test

// The rules of keys/replica.h, on replicas whose messages the tests deliver one by one.
#include "bruit/core/keys/replica.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <deque>
#include <functional>
#include <string>

#include "bruit/core/wire/binary_codec.h"

namespace bruit::core::keys::replica_test {
namespace {

using namespace std::chrono_literals;
using testing::HasSubstr;
using testing::IsEmpty;

// A complete replica, whose journal is written by flush().
class Site {
 public:
  explicit Site(std::uint32_t number, const Options& options = {}, std::uint64_t random = 0)
      : id{number},
        replica(options, {1min, 0ms, 0ms}, Stored{.is_complete = true},
                random != 0 ? random : number * 100, now, effects) {
    replica.set_members(id, {}, {}, false, now);
  }

  void flush() {
    replica.begin_write(now);
    replica.confirm_write(now);
  }
  void write(const std::string& key, std::optional<std::string> value, Duration ttl = {}) {
    replica.stage({{0, key, std::move(value), ttl}}, wall + now.time_since_epoch(), now);
    flush();
  }
  void fill(int count, const std::string& prefix = "k") {
    for (int i = 0; i < count; ++i) write(prefix + std::to_string(i), "value");
  }
  std::string get(const std::string& key) const {
    const Row* row = replica.view(false, now).find(0, key);
    return row != nullptr ? row->value : "-";
  }
  std::size_t rows() const { return replica.state().table().rows(); }
  std::size_t origins() const { return replica.state().counts().all().size(); }
  std::uint64_t digest() const { return replica.state().digest(); }
  void link(std::initializer_list<NodeId> neighbours) { replica.set_neighbours(neighbours); }

  std::vector<Send> sent() {
    replica.tick(now);
    return std::exchange(effects.sends, {});
  }
  template <typename Kind>
  std::vector<Kind> sent() {
    std::vector<Kind> found;
    for (const Send& send : sent()) {
      if (const auto* message = std::get_if<Kind>(&send.message)) found.push_back(*message);
    }
    return found;
  }
  void receive(const Site& from, const Message& message) { replica.receive(from.id, message, now); }

  NodeId id;
  Time now{1h};
  Duration wall = 480'000h;
  Effects effects;
  Replica replica;
};

// Delivers the messages between two sites through the codec, and returns their size.
std::size_t talk(Site& a, Site& b, const std::function<void(const Message&)>& before = {}) {
  std::size_t total = 0;
  for (std::size_t previous = 1; std::exchange(previous, total) != total;) {
    for (const auto& [from, to] : {std::pair(&a, &b), std::pair(&b, &a)}) {
      for (const Send& send : from->sent()) {
        if (send.to != to->id) continue;
        std::string bytes, refusal;
        BinaryCodec(from->id, "c").encode(to->id, send.message, bytes);
        total += bytes.size();
        if (before) before(send.message);
        to->receive(*from, BinaryCodec(to->id, "c").decode(bytes, refusal).value().message);
      }
    }
  }
  return total;
}

std::size_t meet(Site& a, Site& b, const std::function<void(const Message&)>& before = {}) {
  a.replica.reconnected(b.id);
  b.replica.reconnected(a.id);
  return talk(a, b, before);
}

// Makes `site` start a sync with `peer`, and returns its first step.
Fetch begin_sync(Site& site, const Site& peer) {
  site.receive(peer, Probe{.sender = {.digest = peer.digest()}});
  return site.sent<Fetch>().at(0);
}

Page answer(Site& source, const Site& requester, const Fetch& fetch) {
  source.receive(requester, fetch);
  return source.sent<Page>().at(0);
}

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

TEST(KeyReplica, HeldUpdatesAreBoundedAndFollowASync) {
  for (const std::size_t limit : {0, 1000}) {
    Site a(1), b(2, {.held_bytes_max = limit});
    a.write("old", "1");
    a.sent();
    const Page page = answer(a, b, begin_sync(b, a));
    a.link({b.id});
    a.write("new", "2");
    b.receive(a, a.sent<Updates>().at(0));
    b.receive(a, page);
    EXPECT_EQ(b.get("old") + b.get("new"), limit == 0 ? "1-" : "12");
  }
}

TEST(KeyReplica, ARelayPassesAnUpdateOnOnceEvenIfASyncCameFirst) {
  Site a(1), hub(2), c(3);
  a.link({hub.id});
  a.write("k", "1");
  const Updates update = a.sent<Updates>().at(0);
  hub.receive(a, answer(a, hub, begin_sync(hub, a)));
  hub.link({a.id, c.id});
  hub.sent();
  hub.receive(a, update);
  const std::vector<Send> sends = hub.sent();
  ASSERT_EQ(sends.size(), 1U);
  EXPECT_EQ(sends[0].to, c.id);
  hub.receive(c, update);
  EXPECT_THAT(hub.sent(), IsEmpty());
}

TEST(KeyReplica, ASyncChangesNothingBeforeItsLastPage) {
  Site a(1, {.message_bytes = 100}), b(2, {.message_bytes = 100, .range_rows = 4});
  a.fill(40);
  meet(a, b);
  a.fill(30);
  a.write("k35", {});
  const std::uint64_t before = b.digest();
  int pages = 0;
  b.replica.reconnected(a.id);
  talk(b, a, [&](const Message& message) {
    const auto* page = std::get_if<Page>(&message);
    if (page == nullptr || page->records.empty()) return;
    EXPECT_EQ(b.digest(), before);
    ++pages;
  });
  EXPECT_GE(pages, 10);
  EXPECT_EQ(b.digest(), a.digest());
  EXPECT_EQ(b.rows(), 39U);
}

TEST(KeyReplica, ASyncJudgesTheRowsThatArriveWhileItRuns) {
  Site a(1), b(2);
  a.write("old", "0");
  const Fetch fetch = begin_sync(b, a);
  a.link({b.id});
  a.write("kept", "1");
  a.write("deleted", "2");
  const Updates updates = a.sent<Updates>().at(0);
  a.write("deleted", {});
  b.receive(a, updates);
  b.write("own", "3");
  ASSERT_EQ(b.get("deleted"), "2");
  b.receive(a, answer(a, b, fetch));
  EXPECT_EQ(b.get("old") + b.get("kept") + b.get("deleted") + b.get("own"), "01-3");
}

TEST(KeyReplica, AnOldPageRevivesNothing) {
  Site a(1), b(2);
  a.link({b.id});
  a.write("k", "1");
  const Updates write = a.sent<Updates>().at(0);
  const Page page = answer(a, b, begin_sync(b, a));
  b.receive(a, write);
  b.write("k", {});
  b.receive(a, page);
  EXPECT_EQ(b.rows(), 0U);
}

TEST(KeyReplica, APageThatNoStepAwaitsHasNoEffect) {
  Site a(1), b(2), c(3);
  a.write("k", "1");
  const Page page = answer(a, b, begin_sync(b, a));
  Page of_another_sync = page, of_another_step = page;
  ++of_another_sync.sync;
  ++of_another_step.step;
  c.receive(a, page);
  b.receive(c, page);
  b.receive(a, of_another_sync);
  b.receive(a, of_another_step);
  for (Site* site : {&b, &c}) {
    EXPECT_THAT(site->sent(), IsEmpty());
    EXPECT_EQ(site->digest(), 0U);
    EXPECT_EQ(site->replica.synced_at(), std::nullopt);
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

TEST(KeyReplica, ASyncNeverJoinsPagesOfTwoSnapshots) {
  Site a(1, {.message_bytes = 100}), b(2);
  a.fill(10);
  const Fetch first = begin_sync(b, a);
  const Page page = answer(a, b, first);
  EXPECT_EQ(answer(a, b, first).records.size(), page.records.size());
  b.receive(a, page);
  const Fetch second = b.sent<Fetch>().at(0);
  a.now += 1h;
  a.sent();
  EXPECT_TRUE(answer(a, b, second).is_refused);
  a.fill(10);
  answer(a, b, first);
  b.receive(a, answer(a, b, second));
  EXPECT_THAT(b.sent<Fetch>(), IsEmpty());
  EXPECT_EQ(b.digest(), 0U);
}

TEST(KeyReplica, ARevertedMemberTakesNoPageOfItsUndoneFuture) {
  Site a(1), future(2), reverted(2);
  a.link({future.id});
  a.write("k", "1");
  future.receive(a, a.sent<Updates>().at(0));
  a.write("j", "2");
  answer(a, future, begin_sync(future, a));
  reverted.receive(a, answer(a, reverted, begin_sync(reverted, a)));
  EXPECT_EQ(reverted.get("k") + reverted.get("j"), "12");
}

TEST(KeyReplica, ASyncRepeatsItsStepOnlyWhileNoBytesArriveAndGivesWayToAnotherPeer) {
  Site a(1), b(2), c(3);
  a.write("k", "1");
  c.write("j", "1");
  begin_sync(b, a);
  for (int i = 0; i < 20; ++i) {
    b.now += 900ms;
    EXPECT_THAT(b.sent(), IsEmpty());
    b.replica.on_progress(a.id, b.now);
  }
  b.receive(c, Probe{.sender = {.digest = c.digest()}});
  b.sent();
  b.now += 1s;
  EXPECT_EQ(b.sent().at(0).to, a.id);
  b.now += 2s;
  EXPECT_EQ(b.sent().at(0).to, c.id);
}

TEST(KeyReplica, ASyncEndsWhenItsPeerIsNoMemberAnyMore) {
  Site a(1), b(2), c(3);
  a.write("k", "1");
  c.write("j", "1");
  b.replica.set_members(b.id, {a.id, c.id}, {}, false, b.now);
  begin_sync(b, a);
  b.receive(c, Probe{.sender = {.digest = c.digest()}});
  b.replica.set_members(b.id, {c.id}, {}, false, b.now);
  EXPECT_EQ(b.sent<Fetch>().size(), 1U);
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
  b.receive(a, answer(a, b, begin_sync(b, a)));
  b.sent();
  b.receive(a, Probe{.sender = {.revision = 7, .digest = a.digest()}});
  const std::vector<Send> sends = b.sent();
  ASSERT_EQ(sends.size(), 1U);
  EXPECT_EQ(std::get<Receipt>(sends[0].message).covered, 7U);
}

TEST(KeyReplica, ManyOriginsTakeSeveralSmallSteps) {
  const Options small{.message_bytes = 1024};
  Site a(1, small), b(2, small);
  for (int i = 0; i < 500; ++i, a.wall += 1h) a.write("k", std::to_string(i));
  meet(a, b);
  a.write("k", "last");
  meet(a, b, [](const Message& message) {
    std::string bytes;
    BinaryCodec(NodeId{1}, "c").encode(NodeId{2}, message, bytes);
    EXPECT_LT(bytes.size(), 1024U);
  });
  EXPECT_EQ(b.origins(), 501U);
  EXPECT_EQ(b.get("k"), "last");
}

TEST(KeyReplica, ARowExpiresByRunningTimeAndASyncSpreadsThat) {
  Site a(1), b(2), c(3);
  a.write("k", "1", 10s);
  a.now += 4s;
  meet(a, b);
  meet(a, c);
  b.wall += 1000h;
  EXPECT_EQ(b.replica.view(false, b.now).find(0, "k")->deadline, b.now + 6s);
  EXPECT_EQ(b.replica.tick(b.now), b.now + 6s);
  b.now += 6s;
  b.sent();
  EXPECT_EQ(b.rows(), 0U);
  meet(c, b);
  EXPECT_EQ(c.rows(), 0U);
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

TEST(KeyReplica, AStagedWriteWhoseNumberAPeerCountsLeavesTheJournalAgain) {
  Site future(1), reverted(1);
  for (Site* site : {&future, &reverted}) site->write("before", "0");
  future.write("k", "1");
  future.write("k", "2");
  future.id = NodeId{2};  // as the receiver of their messages sees them
  reverted.id = NodeId{3};
  reverted.replica.stage({{0, "staged", "3"}}, reverted.wall + 1h, reverted.now);
  reverted.receive(future, answer(future, reverted, begin_sync(reverted, future)));
  const Transaction first = reverted.replica.begin_write(reverted.now);
  EXPECT_EQ(first.counts.back().count, 3U);
  reverted.replica.confirm_write(reverted.now);
  EXPECT_EQ(reverted.get("staged"), "-");
  EXPECT_THAT(reverted.replica.begin_write(reverted.now).dropped,
              testing::ElementsAre(first.added.back()->serial));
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

TEST(KeyReplica, AWriteThatAddsNothingIsAcceptedBeyondTheLimit) {
  Site a(1, {.bytes_max = 2 * (row_overhead + 2)}), b(2);
  const auto has_room = [&](std::vector<Write> writes) {
    return a.replica.has_room(writes, a.now);
  };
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
  EXPECT_THAT(fault(Probe{.counts = {{1, ~0ULL}}}), HasSubstr("2^62"));
  EXPECT_THAT(fault(Fetch{.digests = {1, 2, 3}}), HasSubstr("power of two"));
  EXPECT_THAT(fault(Page{.records = {{}}}), HasSubstr("deletes"));
  EXPECT_THAT(fault(Receipt{}, Members(NodeId{1}, 2)), HasSubstr("open cluster"));
}

}  // namespace
}  // namespace bruit::core::keys::replica_test

// Rule R3 with more origins than an exchange lists.
#include <gmock/gmock.h>

#include "bruit/core/wire/binary_codec.h"
#include "core/anti_entropy/site.h"
#include "core/rounds/test_cluster.h"

namespace bruit::core::anti_entropy::ranges_test {
namespace {

using namespace test_site;
using test_cluster::Dice;
using test_site::exchange;
using testing::IsEmpty;
using testing::SizeIs;

// The size on the wire of an open cluster.
std::size_t bytes_of(const std::vector<Exchange>& messages) {
  std::size_t total = 0;
  std::string bytes;
  for (const Exchange& body : messages) {
    const rounds::Header header{NodeId{1}, start, start, 1ms, ~std::uint64_t{0}};
    BinaryCodec(NodeId{0}, "test").encode(NodeId{1}, rounds::Exchange{header, body}, bytes);
    total += bytes.size();
  }
  return total;
}

// Linked origins of 25 members whose entries are all dropped.
Disk finished_origins(std::size_t count) {
  Disk disk;
  for (std::uint32_t member = 0; member < 25; ++member) {
    OriginLink link;
    for (std::size_t i = 0; i < count / 25; ++i) {
      const Origin origin{NodeId{member + 100, member}, incarnation_after(link.incarnation, i)};
      const std::uint64_t values = 1 + i % 1000;
      disk.state.checkpoint.logs.push_back({.origin = origin,
                                            .first = values,
                                            .count = values,
                                            .checksum = mix(i) | empty_checksum,
                                            .link = link});
      link = {origin.incarnation, values};
    }
  }
  return disk;
}

// One value of each of 25 members, in origins that follow their finished ones.
std::vector<AgedEntry> live_entries(std::uint64_t sequence) {
  std::vector<AgedEntry> entries;
  entries.reserve(25);
  for (std::uint32_t member = 0; member < 25; ++member) {
    entries.push_back({{{NodeId{member + 100, member}, 1ULL << 53}, sequence, Value("v")}});
  }
  return entries;
}

TEST(R3Ranges, ASteadyExchangeStaysSmallBesideManyFinishedOrigins) {
  const Disk disk = finished_origins(100'000);
  Site a(0, {}, disk);
  Site b(1, {}, disk);
  const std::size_t idle = bytes_of(exchange(a, b));
  for (Site* site : {&a, &b}) site->replica.merge(live_entries(0), false, start);
  const std::size_t publishing = bytes_of(exchange(a, b));
  b.replica.merge(live_entries(1), false, start);
  const std::vector<Exchange> in_flight = exchange(a, b);
  EXPECT_THAT(in_flight, SizeIs(2));
  EXPECT_LT(idle, 300U);
  EXPECT_LT(publishing, 4000U);
  EXPECT_LT(bytes_of(in_flight), 4000U);
  std::cout << "bytes per exchange: " << idle << " idle, " << publishing << " publishing, "
            << bytes_of(in_flight) << " with 25 entries in flight\n";

  for (const Time now : {start + 48h, start + 96h}) exchange(a, b, now);
  EXPECT_LT(bytes_of(exchange(a, b, start + 96h)), 300U) << "quiet origins leave the list";
}

TEST(R3Ranges, OneOldDifferenceIsFoundInAFewStepsFromEitherSide) {
  const Disk disk = finished_origins(100'000);
  Disk behind = disk;
  behind.state.checkpoint.logs.erase(behind.state.checkpoint.logs.begin() + 51'999);
  for (const bool asks : {true, false}) {
    Site a(0, {}, behind);
    Site b(1, {}, disk);
    const std::vector<Exchange> messages = asks ? exchange(a, b) : exchange(b, a);
    EXPECT_THAT(a.effects.gaps, SizeIs(1));
    EXPECT_THAT(b.effects.gaps, IsEmpty());
    EXPECT_LE(messages.size(), 18U);
    EXPECT_LT(bytes_of(messages), 15'000U);
    std::cout << "one old difference: " << messages.size() << " messages, " << bytes_of(messages)
              << " bytes\n";
  }
}

TEST(R3Ranges, ANewMemberLearnsEveryOriginOnce) {
  Site old(0, {}, finished_origins(100'000));
  old.replica.merge(live_entries(0), false, start);
  Site fresh(1);
  const std::vector<Exchange> messages = exchange(fresh, old);
  EXPECT_EQ(fresh.store().range_digest(), old.store().range_digest());
  EXPECT_THAT(fresh.effects.gaps, SizeIs(100'000));
  EXPECT_THAT(fresh.accepted(), SizeIs(25));
  EXPECT_LT(messages.size(), 200U);
  EXPECT_LT(bytes_of(messages), 6'000'000U);
  const auto asks_for_all = [](const Exchange& message) {
    return message.requested_at &&
           (!message.is_partial || (!message.ranges.empty() && message.ranges[0].is_whole()));
  };
  EXPECT_EQ(std::ranges::count_if(messages, asks_for_all), 1) << "one pass suffices";
  EXPECT_LT(bytes_of(exchange(fresh, old)), 4000U);
  std::cout << "a new member: " << messages.size() << " messages, " << bytes_of(messages)
            << " bytes; a row in memory: " << sizeof(Store::Slot) << " bytes\n";
}

TEST(R3Ranges, ARowIsListedAfterAGapInItOrAFork) {
  const Disk disk = finished_origins(1000);
  const Checkpoint::Log& skipped = disk.state.checkpoint.logs[7];
  const Checkpoint::Log& forked = disk.state.checkpoint.logs[9];
  Site a(0, {}, disk);
  const Site b(1);
  a.receive(b, {.versions = Shared(Versions{{forked.origin, forked.count, 0, ~std::uint64_t{0}}}),
                .skips = {{skipped.origin, skipped.count, skipped.count + 1}}});
  const Exchange request = a.request_to(b);
  EXPECT_THAT(*request.versions, SizeIs(3)) << "these two and the notice";
  EXPECT_EQ(count_in(*request.versions, skipped.origin), skipped.count + 1);
}

TEST(R3Ranges, APassEndsWhenItsPeerShowsThatItHasNothing) {
  Site old(0, {}, finished_origins(10'000));
  Site fresh(1);
  old.receive(fresh, fresh.request_to(old));
  fresh.receive(old, old.sent());
  Site wiped(0, {.incarnation = 11});
  EXPECT_LE(settle(fresh, wiped).size(), 6U);
  EXPECT_THAT(exchange(wiped, fresh), SizeIs(2));
}

TEST(R3Ranges, APassSurvivesASweep) {
  Site old(0, {}, finished_origins(10'000));
  Site fresh(1);
  old.receive(fresh, fresh.request_to(old));
  fresh.receive(old, old.sent());
  old.receive(fresh, fresh.sent());
  const Time later = start + 48h;
  fresh.replica.on_progress(old.id, later);
  fresh.replica.tick(later);
  fresh.effects.sends.clear();  // the sweep's request is lost
  settle(fresh, old, later);
  EXPECT_EQ(fresh.store().range_digest(), old.store().range_digest());
}

TEST(R3Ranges, OwnEntriesAreConfirmedAlthoughTheirRowIsNoLongerRecent) {
  const Disk disk = finished_origins(1000);
  Site a(0, {}, disk);
  Site b(1, {}, disk);
  a.publish("a");
  exchange(a, b);
  for (const Time now : {start + 48h, start + 96h}) exchange(a, b, now);
  b.sync();
  exchange(a, b, start + 96h);
  EXPECT_EQ(a.store().unreplicated_bytes(), 0U);
}

// A member's runs in random order of their numbers. Each site gets a random prefix of its values.
void add_random_member(std::uint32_t member, Dice& dice, const std::vector<Site*>& sites) {
  std::vector<AgedEntry> entries;
  OriginLink link;
  for (std::uint32_t runs = dice.below(30); runs > 0; --runs) {
    const Origin origin{NodeId{member}, dice.next() | 1};
    const std::uint64_t count = 1 + dice.below(3);
    for (std::uint64_t i = 0; i < count; ++i) {
      entries.push_back({{origin, i, Value(std::string(dice.below(60), 'x'))},
                         dice.up_to(1min),
                         i == 0 ? link : OriginLink{}});
    }
    link = {origin.incarnation, count};
  }
  for (Site* site : sites) {
    const auto size = static_cast<std::uint32_t>(entries.size());
    site->replica.merge(std::span(entries).first(dice.percent(30) ? size : dice.below(size + 1)),
                        false, start);
  }
}

TEST(R3Ranges, OneExchangeMakesAnyTwoSitesEqual) {
  for (std::uint64_t seed = 0; seed < 2000; ++seed) {
    Dice dice(seed);
    const auto setup = [&] {
      return Config{.retention = {.bytes_max = dice.percent(50) ? dice.below(5000) : 1U << 30},
                    .message_size_max = 1 + dice.below(2000),
                    .listed_max = 1 + dice.below(dice.percent(50) ? 4 : 60)};
    };
    Site a(0, setup());
    Site b(1, setup());
    for (std::uint32_t member = 2; member < 6; ++member) add_random_member(member, dice, {&a, &b});
    Time now = start;
    for (std::uint32_t periods = dice.below(3); periods > 0; --periods) {
      now += 48h;
      for (Site* site : {&a, &b}) site->replica.tick(now), site->effects.sends.clear();
    }
    exchange(a, b, now);
    ASSERT_EQ(a.store().range_digest(), b.store().range_digest()) << "seed " << seed;
    ASSERT_EQ(a.unknown_gaps() + b.unknown_gaps(), 0U) << "seed " << seed;
  }
}

TEST(R3Ranges, AnotherPassFetchesWhatCouldNotWaitForItsLink) {
  // The later origin sorts first, and its entry finds the waiting room full.
  const Origin later{remote.node, 1};
  const Value large(std::string(timing::early_bytes_max, 'x'));
  Site full(0, {.listed_max = 1});
  full.replica.merge(std::vector<AgedEntry>{entry(0), {{later, 0, Value("later")}, {}, {12, 1}}},
                     false, start);
  Site site(1, {.message_size_max = 1, .listed_max = 1});
  site.replica.merge(std::vector<AgedEntry>{{{{NodeId{3}, 1}, 5, large}}}, false, start);
  exchange(site, full);
  EXPECT_THAT(site.accepted(), testing::ElementsAre("0", "later"));
}

}  // namespace
}  // namespace bruit::core::anti_entropy::ranges_test

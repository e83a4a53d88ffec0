// What a journal stores of full and partial checkpoints, and at what cost.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <vector>

#include "bruit/core/mix.h"
#include "bruit/core/retention.h"
#include "bruit/journal/journal_file.h"
#include "journal/test_disk.h"
#include "journal/test_records.h"

namespace bruit::journal::checkpoints_test {
namespace {

using core::Checkpoint;
using core::NodeId;
using std::chrono::seconds;
using WallClock = std::chrono::system_clock;

constexpr core::Origin own{NodeId::from_bits(0xf000'0000'0000'0001), 0xa000'0000'0000'0007};
constexpr core::Origin peer{NodeId::from_bits(0xf000'0000'0000'0002), 9};

class JournalCheckpoints : public JournalFileTest {
 protected:
  JournalFile open(const char* vfs = nullptr) {
    return JournalFile::of_cluster(file, "shop", own.node.bits(),
                                   {.vfs = vfs, .wall_clock = [this] { return time; }});
  }
  Stored stored() {
    JournalFile journal = open();
    journal.read();
    return journal.take_stored();
  }

  WallClock::time_point time{seconds(1'800'000'000)};
};

// Has random ids and checksums, which take the most space.
Checkpoint finished_origins(std::uint64_t count) {
  Checkpoint checkpoint{.logs = {}, .contacts = {}, .is_partial = true};
  for (std::uint64_t i = 1; i <= count; ++i) {
    checkpoint.logs.push_back({.origin = {NodeId::from_bits(core::mix(i % 25 + 1)), core::mix(i)},
                               .first = 1000,
                               .count = 1000,
                               .checksum = core::mix(~i),
                               .link = {core::mix(i + 25), 1000}});
  }
  return checkpoint;
}

TEST_F(JournalCheckpoints, AChangeOfAnyOneFieldIsStored) {
  const std::vector<std::function<void(Checkpoint&)>> changes{
      [](Checkpoint& all) { all.logs[0].count = 9; },
      [](Checkpoint& all) { all.logs[0].first = 2; },
      [](Checkpoint& all) { all.logs[0].replicated = 3; },
      [](Checkpoint& all) { all.logs[0].age = seconds(40); },
      [](Checkpoint& all) { all.logs[0].published = 8; },
      [](Checkpoint& all) { all.logs[0].checksum = ~std::uint64_t{0}; },
      [](Checkpoint& all) { all.logs[0].link.incarnation = 6; },
      [](Checkpoint& all) { all.logs[0].link.count = 77; },
      [](Checkpoint& all) { all.logs[0].anchors = {{2, 11}, {5, ~std::uint64_t{1}}}; },
      [](Checkpoint& all) { all.logs[0].anchors[1].checksum = 12; },
      [](Checkpoint& all) { all.logs[0].anchors.clear(); },
      [](Checkpoint& all) { all.latest_own = own; },
      [](Checkpoint& all) { all.latest_own = {}; }};
  for (const bool is_partial : {false, true}) {
    std::filesystem::remove(file);
    std::filesystem::remove(file.string() + "-wal");
    Checkpoint expected{.logs = {{.origin = own}}, .contacts = {}};
    for (const auto& change : changes) {
      change(expected);
      Checkpoint written = expected;
      written.is_partial = is_partial;
      open().commit({.checkpoint = written});
      ASSERT_EQ(stored().state.checkpoint, expected) << "change " << &change - changes.data();
    }
  }
}

TEST_F(JournalCheckpoints, OnlyAFullCheckpointDeletesAnOriginThatItOmits) {
  const Checkpoint::Log own_log{.origin = own, .count = 1};
  const Checkpoint::Log peer_log{.origin = peer, .count = 5};
  open().commit({.records = {{peer, 1, "b"}, {peer, 4, "beyond a hole"}},
                 .checkpoint = Checkpoint{{peer_log}, {}}});
  open().commit({.checkpoint = Checkpoint{.logs = {own_log}, .contacts = {}, .is_partial = true}});
  EXPECT_EQ(stored().state.checkpoint, (Checkpoint{{own_log, peer_log}, {}}));
  EXPECT_EQ(open().read().size(), 2U);

  const Checkpoint::Log trimmed{.origin = peer, .first = 3, .count = 5};
  open().commit({.checkpoint = Checkpoint{.logs = {trimmed}, .contacts = {}, .is_partial = true}});
  EXPECT_EQ(open().read().size(), 1U);

  open().commit({.checkpoint = Checkpoint{{own_log}, {}}});
  EXPECT_EQ(stored().state.checkpoint, (Checkpoint{{own_log}, {}}));
  EXPECT_EQ(open().read().size(), 0U);
}

TEST_F(JournalCheckpoints, AFinishedOriginTakesUnder80BytesOfTheFile) {
  constexpr std::uint64_t count = 20'000;
  open().commit({.checkpoint = finished_origins(count)});
  RecordProperty("bytes", static_cast<int>(std::filesystem::file_size(file) / count));
  EXPECT_LT(std::filesystem::file_size(file) / count, 80U);
  EXPECT_EQ(stored().state.checkpoint.logs.size(), count);
}

TEST_F(JournalCheckpoints, UnchangedRowsAreNotWrittenAgain) {
  const TestDisk disk;
  JournalFile journal = open(disk.name());
  Checkpoint checkpoint = finished_origins(5000);
  checkpoint.is_partial = false;
  journal.commit({.checkpoint = checkpoint});
  time += std::chrono::milliseconds(30);
  const std::uint64_t before = disk.steps();
  journal.commit({.checkpoint = checkpoint});
  EXPECT_LT(disk.steps() - before, 10U);
}

TEST_F(JournalCheckpoints, AgesStayInRangeWhateverTheClockDoes) {
  const std::vector times{WallClock::time_point::min(), WallClock::time_point(seconds(-1)),
                          WallClock::time_point(), time, WallClock::time_point::max()};
  const auto in_range =
      testing::AllOf(testing::Ge(core::Duration::zero()), testing::Le(core::Retention::longest));
  std::uint64_t sequence = 0;
  for (const WallClock::time_point written : times) {
    time = written;
    open().commit({.records = {{peer, sequence, "old"}, {peer, sequence + 1, "negative"}},
                   .ages = {core::Duration::max(), core::Duration::min()},
                   .checkpoint = Checkpoint{{{peer, sequence, sequence + 2}}, {}},
                   .roster = "members"});
    sequence += 2;
    EXPECT_THAT(stored().state.ages, testing::ElementsAre(core::Retention::longest, seconds(0)));
    for (const WallClock::time_point read : times) {
      time = read;
      const Stored found = stored();
      EXPECT_THAT(found.state.ages, testing::Each(in_range));
      EXPECT_THAT(found.state.checkpoint.logs.at(0).age, in_range);
      EXPECT_THAT(found.roster_age, in_range);
    }
  }
}

TEST_F(JournalCheckpoints, MergedGapsStayMergedInAListThatIsReordered) {
  const std::vector<core::Gap> gaps{{{}, 0, 123'456}, {{}, 0, 0}};
  const FeedOrder feed{.runs = {{1, 1}}, .spans = {{{}, 0, 123'456, true}, {{}, 0, 0, true}}};
  JournalFile(file, owner).commit({.gaps = gaps, .feed = feed});
  JournalFile journal(file, {.members = {"n2", "n1", "n0"}, .node = NodeId{1}});
  journal.read();
  const Stored found = journal.take_stored();
  EXPECT_EQ(found.gaps, gaps);
  ASSERT_EQ(found.feed.spans.size(), 2U);
  EXPECT_EQ(found.feed.spans[0].origin, core::Origin{});
  EXPECT_EQ(found.feed.spans[0].end, 123'456U);
}

TEST_F(JournalCheckpoints, KeepsTheLatestOfManyGaps) {
  Transaction transaction;
  for (std::uint64_t i = 1; i <= 50'000; ++i) transaction.gaps.push_back({{peer.node, i}, 0, i});
  open().commit(transaction);
  const std::vector<core::Gap> gaps = stored().gaps;
  ASSERT_EQ(gaps.size(), Stored::gaps_max);
  EXPECT_EQ(gaps.back(), transaction.gaps.back());
}

TEST_F(JournalCheckpoints, ANewIdIsPartOfItsTransaction) {
  TestDisk disk;
  {
    JournalFile journal = open(disk.name());
    journal.commit({.records = {{own, 0, "of the former id"}}});
    disk.fail_syncs(true);
    EXPECT_THROW(journal.commit({.member = 5}), JournalError);
    disk.fail_syncs(false);
    journal.commit({});
    EXPECT_EQ(journal.member(), own.node.bits());
    journal.commit({.member = 6});
    EXPECT_EQ(journal.member(), 6U);
    journal.read();
    journal.commit({});
  }
  JournalFile journal = open(disk.name());
  EXPECT_EQ(journal.member(), 6U);
  EXPECT_EQ(journal.read().at(0).origin, own);
}

TEST_F(JournalCheckpoints, AMemberOfAFixedListKeepsItsId) {
  EXPECT_THAT(error_of([&] { JournalFile(file, owner).commit({.member = 5}); }),
              testing::HasSubstr("cannot take another id"));
  EXPECT_EQ(JournalFile(file).owner(), owner);
}

}  // namespace
}  // namespace bruit::journal::checkpoints_test

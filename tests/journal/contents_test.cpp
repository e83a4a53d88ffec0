// Trimming, stored state, and lists that change.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <filesystem>
#include <string>
#include <vector>

#include "bruit/journal/database/sqlite.h"
#include "bruit/journal/journal_file.h"
#include "journal/journal_week.h"
#include "journal/test_disk.h"
#include "journal/test_records.h"

namespace bruit::journal::contents_test {
namespace {

using core::NodeId;
using std::chrono::seconds;
using testing::HasSubstr;
using JournalContents = JournalFileTest;

constexpr core::Origin peer{NodeId{2}, 9};

// Adds the entries from `from` until `end`, and drops those below `first`.
Transaction window(std::uint64_t first, std::uint64_t from, std::uint64_t end) {
  Transaction transaction{.checkpoint = core::Checkpoint{{{peer, first, end}}, {}}};
  for (; from < end; ++from) transaction.records.push_back({peer, from, std::string(500, 'x')});
  return transaction;
}

TEST_F(JournalContents, TheFileStopsGrowing) {
  std::vector<std::uintmax_t> sizes;
  for (std::uint64_t end = 0; end < 6000;) {
    {
      JournalFile journal(file, owner, bench::unsynced_vfs());
      for (int i = 0; i < 100; ++i, end += 20) {
        journal.commit(window(end < 500 ? 0 : end - 485, end, end + 20));
      }
      EXPECT_EQ(journal.size(), 505U);
      EXPECT_EQ(journal.read().front().sequence, end - 505);
    }
    sizes.push_back(std::filesystem::file_size(file));
  }
  EXPECT_LE(sizes.back(), sizes.front() + sizes.front() / 20);
}

TEST_F(JournalContents, AgesIncludeTheDowntime) {
  auto time = std::chrono::system_clock::time_point(seconds(1'000'000));
  const FileOptions options{.wall_clock = [&] { return time; }};
  Transaction transaction = window(3, 3, 4);
  transaction.ages = {seconds(5)};
  transaction.gaps = {{peer, 0, 3}};
  transaction.checkpoint = {{{peer, 3, 4, 2, seconds(5)}}, {{peer.node, seconds(9), seconds(1)}}};
  JournalFile(file, owner, options).commit(transaction);
  time += seconds(60);
  JournalFile journal(file, owner, options);
  ASSERT_EQ(journal.read().size(), 1U);
  const Stored stored = journal.take_stored();
  EXPECT_EQ(stored.state.ages, std::vector<core::Duration>{seconds(65)});
  EXPECT_EQ(stored.state.checkpoint, (core::Checkpoint{{{peer, 3, 4, 2, seconds(65)}},
                                                       {{peer.node, seconds(69), seconds(61)}}}));
  EXPECT_EQ(stored.gaps, transaction.gaps);
  time -= seconds(1000);
  journal.read();
  EXPECT_EQ(journal.take_stored().state.ages.at(0), seconds(0)) << "the clock went back";
}

TEST_F(JournalContents, AnExpiredOriginStaysGoneInASharedChunk) {
  JournalFile journal(file, owner);
  Transaction transaction = window(0, 0, 3);
  transaction.records.push_back({{owner.node, 1}, 0, "not yet in a checkpoint"});
  journal.commit(transaction);
  journal.commit({.checkpoint = core::Checkpoint{}});
  const auto entries = journal.read();
  ASSERT_EQ(entries.size(), 1U);
  EXPECT_EQ(entries[0].origin.node, owner.node);
}

TEST_F(JournalContents, AddingAndTrimmingAreOneTransactionAtEveryPowerCut) {
  for (std::uint64_t step = 1, written = 0; written < 5; ++step) {
    TestDisk disk;
    disk.cut_at(step);
    written = 0;
    error_of([&] {
      JournalFile journal("n1.journal", owner, disk.name());
      for (; written < 5; ++written) {
        journal.commit(window(written * 10, written * 10, written * 10 + 10));
      }
    });
    disk.power_on(step);
    const auto entries = JournalFile("n1.journal", owner, disk.name()).read();
    if (written == 0 && entries.empty()) continue;
    ASSERT_EQ(entries.size(), 10U) << "step " << step;
    EXPECT_THAT(entries[0].sequence / 10 + 1, testing::AnyOf(written, written + 1));
  }
}

TEST_F(JournalContents, AFailedWriteDropsNothing) {
  TestDisk disk;
  JournalFile journal("n1.journal", owner, disk.name());
  journal.commit(window(0, 0, 10));
  disk.fail_syncs(true);
  EXPECT_THROW(journal.commit(window(10, 10, 20)), JournalError);
  disk.fail_syncs(false);
  journal.commit(window(4, 10, 20));
  EXPECT_EQ(journal.read().size(), 16U);
}

TEST_F(JournalContents, AMissingRowIsFound) {
  for (const char* table : {"chunks", "origins", "parts", "salt"}) {
    std::filesystem::remove(file);
    std::filesystem::remove(file.string() + "-wal");
    write(10);
    Database(file.string(), SQLITE_OPEN_READWRITE, nullptr)
        .execute(("DELETE FROM " + std::string(table) + " WHERE id = 1").c_str());
    EXPECT_THAT(error_of([&] { JournalFile(file, owner).read(); }), HasSubstr("is damaged"));
  }
}

TEST_F(JournalContents, MembersMayBeAddedAndReordered) {
  JournalFile(file, owner).commit(window(0, 0, 1));
  const Owner changed{.members = {"n2", "new", "n1"}, .node = NodeId{2}};
  EXPECT_EQ(JournalFile(file, changed).read().at(0).origin.node, NodeId{0});
  EXPECT_EQ(JournalFile(file).owner(), owner) << "reading changes nothing";
  JournalFile(file, changed).append({});
  EXPECT_EQ(JournalFile(file).owner(), changed);
}

TEST_F(JournalContents, AMemberMayLeaveOnceItsValuesAreDropped) {
  const Owner smaller{.members = {"n0", "n1"}, .node = NodeId{1}};
  JournalFile(file, owner).commit(window(0, 0, 2));
  EXPECT_THAT(error_of([&] { JournalFile(file, smaller); }), HasSubstr("holds values of n2"));
  JournalFile(file, owner).commit(window(2, 2, 2));
  JournalFile(file, smaller).commit({.checkpoint = core::Checkpoint{}});
  JournalFile journal(file, owner);
  journal.read();
  EXPECT_EQ(journal.take_stored().state.checkpoint.logs.at(0).count, 2U);
}

TEST_F(JournalContents, FiveCoresStayBoundedOverThreeShortDays) {
  bench::JournalWeek week({.directory = folder, .days = 3, .day = std::chrono::minutes(24)});
  EXPECT_EQ(week.run().size(), 3U);  // it throws if a claim does not hold
}

}  // namespace
}  // namespace bruit::journal::contents_test

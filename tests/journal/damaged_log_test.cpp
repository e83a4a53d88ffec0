// A write-ahead log that has lost transactions causes a warning, and an ordinary crash causes none.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <fstream>
#include <string>
#include <vector>

#include "bruit/journal/data_directory.h"
#include "bruit/journal/database/log_check.h"
#include "bruit/journal/journal_file.h"
#include "journal/test_disk.h"
#include "journal/test_records.h"

namespace bruit::journal::damaged_log_test {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

constexpr std::size_t header_size = 32;
constexpr std::size_t frame_size = 24 + 4096;

// The files of a journal at one moment, which is what a kill leaves.
struct Files {
  std::string database, log, count;
};

struct Opened {
  std::uint64_t entries = 0;
  std::vector<std::string> warnings;
};

class DamagedLog : public JournalFileTest {
 protected:
  static constexpr std::uint64_t transactions = 8;

  Files files() const {
    return {content_of(file), content_of(log), content_of(file.string() + "-count")};
  }
  void install(const Files& files) const {
    std::ofstream(file, std::ios::binary) << files.database;
    std::ofstream(log, std::ios::binary) << files.log;
    std::ofstream(file.string() + "-count", std::ios::binary) << files.count;
  }

  // Adds one entry per transaction.
  Files write_until_killed(std::uint64_t count = transactions) {
    JournalFile journal(file, owner);
    const std::uint64_t before = journal.read().size();
    for (std::uint64_t i = before; i < before + count; ++i) journal.append(records(i, i + 1));
    return files();
  }

  Opened open(const Files& files) const {
    install(files);
    JournalFile journal(file, owner);
    return {count_of(journal.read()), journal.take_stored().warnings};
  }

  LogState state_of(const std::string& bytes) const {
    std::ofstream(log, std::ios::binary) << bytes;
    return check_log(log);
  }

  std::filesystem::path log = file.string() + "-wal";
};

Files with_flipped_bit(Files files, std::size_t offset) {
  files.log.at(offset) ^= 1;
  return files;
}

TEST_F(DamagedLog, AfterAKillEveryLossIsReported) {
  const Files whole = write_until_killed();
  EXPECT_THAT(open(whole).warnings, IsEmpty());
  std::uint64_t losses = 0;
  for (std::size_t offset = 0; offset < whole.log.size(); offset += frame_size / 2 + 7) {
    Files truncated = whole;
    truncated.log.resize(offset);
    Files zeroed = truncated;
    zeroed.log.resize(whole.log.size());
    for (const Files& damaged : {with_flipped_bit(whole, offset), truncated, zeroed}) {
      const Opened opened = open(damaged);
      const std::uint64_t lost = transactions - opened.entries;
      const std::string text = lost == 1 ? "transaction:" : std::to_string(lost) + " transactions:";
      if (lost == 0) {
        ASSERT_THAT(opened.warnings, IsEmpty()) << "byte " << offset;
      } else {
        ASSERT_THAT(opened.warnings, ElementsAre(HasSubstr("has lost its latest " + text)));
        ++losses;
      }
    }
  }
  EXPECT_GT(losses, 100U);
}

TEST_F(DamagedLog, WithoutTheCountDamageBeforeTheLastTwoTransactionsIsReported) {
  Files whole = write_until_killed();
  whole.count.clear();
  std::uint64_t losses = 0;
  const auto flip = [&](std::size_t offset) {
    const Opened opened = open(with_flipped_bit(whole, offset));
    if (opened.entries + 2 >= transactions) return;
    EXPECT_THAT(opened.warnings, ElementsAre(HasSubstr("may have lost"))) << "byte " << offset;
    ++losses;
  };
  for (std::size_t offset = 0; offset < header_size; ++offset) flip(offset);
  for (std::size_t frame = header_size; frame < whole.log.size(); frame += frame_size) {
    for (const std::size_t field : {3U, 7U, 8U, 16U, 23U, 2000U}) flip(frame + field);
  }
  EXPECT_GT(losses, 100U);

  whole.log.assign(whole.log.size(), '\0');
  EXPECT_THAT(open(whole).warnings, ElementsAre(HasSubstr("has a damaged header")));
  whole.log.clear();
  EXPECT_THAT(open(whole).warnings, ElementsAre(HasSubstr("is empty after a crash")));
}

TEST_F(DamagedLog, TheLossIsReportedUntilTheNextWrite) {
  const Files whole = write_until_killed(20);
  for (const std::size_t offset : {std::size_t{30}, header_size + 100, whole.log.size() / 2}) {
    const Opened damaged = open(with_flipped_bit(whole, offset));
    EXPECT_EQ(damaged.warnings.size(), 1U);
    EXPECT_EQ(open(files()).warnings, damaged.warnings);
    const Opened later = open(write_until_killed(1));
    EXPECT_EQ(later.entries, damaged.entries + 1);
    EXPECT_THAT(later.warnings, IsEmpty()) << "byte " << offset;
  }
}

TEST_F(DamagedLog, OutdatedFramesAndTheCountOfAnotherJournalCauseNoWarning) {
  install(write_until_killed(30));
  Files reused = write_until_killed(2);
  ASSERT_GT(reused.log.size(), 30 * frame_size);
  EXPECT_THAT(open(reused).warnings, IsEmpty());

  std::filesystem::remove(file);
  std::filesystem::remove(log);
  Files other = write_until_killed(1);
  other.count = reused.count;
  EXPECT_THAT(open(other).warnings, IsEmpty());
}

TEST_F(DamagedLog, ACleanEndLeavesOneFile) {
  write(3);
  EXPECT_THAT(std::vector<std::filesystem::path>(std::filesystem::directory_iterator(folder), {}),
              ElementsAre(file));
}

TEST_F(DamagedLog, NoPowerCutLooksLikeDamage) {
  for (std::uint64_t seed = 0; seed < 120; ++seed) {
    TestDisk disk;
    {
      JournalFile journal("n1.journal", owner, disk.name());
      journal.append(records(0, 1));
      // Each leaves its commit frame behind those of the next, shorter one.
      disk.fail_syncs(true);
      for (const std::uint64_t end : {3000U, 2000U, 1000U}) {
        EXPECT_THROW(journal.append(records(1, end)), JournalError);
      }
      disk.fail_syncs(false);
      disk.cut_at(disk.steps() + 1 + seed % 40);
      error_of([&] {
        for (std::uint64_t i = 1;; i += 300) journal.append(records(i, i + 300));
      });
    }
    disk.power_on(seed);
    ASSERT_EQ(state_of(disk.file("n1.journal-wal")), LogState::plausible) << "seed " << seed;
  }
}

TEST_F(DamagedLog, ADataDirectoryPassesTheWarningOn) {
  file = folder / DataDirectory::file_name;
  log = file.string() + "-wal";
  const auto start = [&] { return DataDirectory({.path = folder, .cluster = "shop"}, {}); };
  Files killed;
  {
    const DataDirectory directory = start();
    killed = files();
  }
  killed.log.resize(header_size + frame_size / 2);
  install(killed);
  EXPECT_THAT(start().take_restored().warnings, ElementsAre(HasSubstr(log.string())));
  EXPECT_THAT(start().take_restored().warnings, IsEmpty());
}

}  // namespace
}  // namespace bruit::journal::damaged_log_test

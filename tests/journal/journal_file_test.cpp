// The journal's promises, by power cuts, damage, and those who should not have it.
#include "bruit/journal/journal_file.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/wait.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <limits>
#include <random>
#include <set>
#include <string>
#include <vector>

#include "bruit/journal/database/sqlite.h"
#include "bruit/journal/journal_folder.h"
#include "journal/test_disk.h"
#include "journal/test_records.h"

namespace bruit::journal::journal_file_test {
namespace {

using core::NodeId;
using testing::AllOf;
using testing::HasSubstr;

TEST_F(JournalFileTest, HoldsWhatWasWrittenInItsOrder) {
  {
    JournalFile journal(file, owner);
    EXPECT_TRUE(journal.read().empty());
    journal.begin_life(8);
    journal.append(records(0, 10));
    journal.append({});
    journal.append(records(10, 11));
  }
  JournalFile journal(file);
  EXPECT_EQ(journal.owner(), owner);
  EXPECT_EQ(count_of(journal.read()), 11U);
  const auto lives = journal.lives();
  ASSERT_EQ(lives.size(), 6U);
  std::uint64_t values = 0;
  for (const Life& life : lives) {
    values += life.values;
    EXPECT_EQ(life.began.has_value(), life.origin == (core::Origin{NodeId{1}, 8}));
  }
  EXPECT_EQ(values, 11U);
}

TEST_F(JournalFileTest, NamesAFileThatIsReadOnly) {
  JournalFile(file, owner).append(records(0, 1));
  std::filesystem::permissions(file, std::filesystem::perms{0444});
  const bool is_root = ::geteuid() == 0;  // root may write any file
  if (is_root && ::seteuid(65'534) != 0) GTEST_SKIP() << "there is no other user";
  const std::string error = error_of([&] { JournalFile{file}; });
  ASSERT_TRUE(!is_root || ::seteuid(0) == 0);
  EXPECT_THAT(error, HasSubstr("is read-only"));
}

TEST_F(JournalFileTest, AnyRandomBitsAreALife) {
  const std::uint64_t most = std::numeric_limits<std::uint64_t>::max();
  const std::vector<core::Incarnation> incarnations{1, most / 2, most / 2 + 1, most};
  {
    JournalFile journal(file, owner);
    for (const auto incarnation : incarnations) {
      const Record record{.origin = {NodeId{1}, incarnation}, .sequence = 0, .value = "a"};
      journal.append({&record, 1});
    }
  }
  const auto entries = JournalFile(file).read();
  ASSERT_EQ(entries.size(), incarnations.size());
  for (std::size_t i = 0; i < entries.size(); ++i) {
    EXPECT_EQ(entries[i].origin.incarnation, incarnations[i]);
  }
}

TEST_F(JournalFileTest, TakesAnyBytesAsAValueAndAnyNameOfANode) {
  const std::string value("\0\n\xff", 3);
  const Owner odd{.members = {"a/b", "..", ""}, .node = NodeId{0}};
  const auto path = journal_path(folder, odd.members[0]);
  EXPECT_EQ(path.parent_path(), folder);
  {
    JournalFile journal(path, odd);
    journal.read();
    journal.append(std::vector<Record>{{{NodeId{0}, 1}, 0, value}, {{NodeId{0}, 1}, 1, ""}});
  }
  JournalFile journal(path, odd);
  const auto entries = journal.read();
  ASSERT_EQ(entries.size(), 2U);
  EXPECT_EQ(entries[0].value.bytes(), value);
  EXPECT_EQ(entries[1].value.bytes(), "");
}

// --- Power cuts ---

// Writes transactions until the power goes. Returns how many records were acknowledged, and how
// many the one that was under way would have added.
struct Acknowledged {
  std::uint64_t records = 0;
  std::uint64_t under_way = 0;
};
Acknowledged write_until_cut(const TestDisk& disk, std::uint64_t seed) {
  std::mt19937_64 random(seed);
  Acknowledged acknowledged;
  try {
    JournalFile journal("n1.journal", owner, disk.name());
    acknowledged.records = count_of(journal.read());
    for (int i = 0; i < 20; ++i) {
      acknowledged.under_way = 1 + random() % 30;
      journal.append(records(acknowledged.records, acknowledged.records + acknowledged.under_way));
      acknowledged.records += std::exchange(acknowledged.under_way, 0);
    }
  } catch (const JournalError&) {
  }
  return acknowledged;
}

TEST(JournalPowerCut, WhatWasAcknowledgedIsThereWhereverThePowerGoes) {
  std::uint64_t steps = 0;
  {
    const TestDisk disk;
    write_until_cut(disk, 0);
    steps = disk.steps();
  }
  ASSERT_GT(steps, 100U);
  std::uint64_t cuts = 0;
  std::uint64_t torn = 0;
  for (std::uint64_t seed = 0; seed < 16; ++seed) {
    for (std::uint64_t step = 1; step <= steps; ++step) {
      SCOPED_TRACE("step " + std::to_string(step) + ", seed " + std::to_string(seed));
      TestDisk disk;
      disk.cut_at(step);
      const Acknowledged before = write_until_cut(disk, 0);
      disk.power_on(seed);
      ++cuts;
      JournalFile journal("n1.journal", owner, disk.name());
      const std::uint64_t found = count_of(journal.read());
      if (found == before.records + before.under_way && before.under_way > 0) {
        ++torn;
      } else {
        ASSERT_EQ(found, before.records) << "all of a transaction or nothing";
      }
      journal.append(records(found, found + 1));
    }
  }
  RecordProperty("cuts", static_cast<int>(cuts));
  EXPECT_GT(cuts, 2000U);
  EXPECT_GT(torn, 0U) << "some of what was under way should have come";
}

TEST(JournalPowerCut, AFullDiskLosesNothingAndIsUsedAgainWhenThereIsRoom) {
  TestDisk disk;
  JournalFile journal("n1.journal", owner, disk.name());
  journal.read();
  journal.append(records(0, 10));
  disk.limit(100'000);
  std::uint64_t written = 10;
  std::string error;
  while (error.empty()) {
    try {
      journal.append(records(written, written + 50));
      written += 50;
    } catch (const JournalError& full) {
      EXPECT_FALSE(full.is_there_perhaps());
      error = full.what();
    }
  }
  EXPECT_THAT(error, AllOf(HasSubstr("cannot write"), HasSubstr("the disk is full")));
  EXPECT_THAT(error_of([&] { journal.append(records(written, written + 50)); }),
              HasSubstr("the disk is full"));
  EXPECT_EQ(count_of(journal.read()), written) << "it can be read all the same";
  disk.limit(10'000'000);
  journal.append(records(written, written + 50));
  EXPECT_EQ(count_of(journal.read()), written + 50);
}

TEST(JournalPowerCut, AfterAFailedSyncItIsOpenWhatARestartFinds) {
  std::set<std::uint64_t> found;
  for (std::uint64_t seed = 0; seed < 20; ++seed) {
    TestDisk disk;
    {
      JournalFile journal("n1.journal", owner, disk.name());
      journal.read();
      journal.append(records(0, 10));
      disk.fail_syncs(true);
      try {
        journal.append(records(10, 12));
        ADD_FAILURE() << "it is not durable";
      } catch (const JournalError& error) {
        EXPECT_TRUE(error.is_there_perhaps());
      }
      disk.cut_at(disk.steps());
    }
    disk.fail_syncs(false);
    disk.power_on(seed);
    JournalFile journal("n1.journal", owner, disk.name());
    found.insert(count_of(journal.read()));
  }
  EXPECT_EQ(found, (std::set<std::uint64_t>{10, 12}));
}

TEST(JournalPowerCut, WhatFollowsAFailedSyncTakesItsPlace) {
  TestDisk disk;
  JournalFile journal("n1.journal", owner, disk.name());
  journal.read();
  disk.fail_syncs(true);
  EXPECT_THROW(journal.append(records(0, 5)), JournalError);
  disk.fail_syncs(false);
  journal.append(records(0, 1));
  disk.cut_at(disk.steps() + 1);
  disk.power_on(0);
  EXPECT_EQ(count_of(JournalFile("n1.journal", owner, disk.name()).read()), 1U);
}

TEST(JournalPowerCut, EverySyncFlushesTheCacheOfTheDrive) {
  const TestDisk disk;
  JournalFile("n1.journal", owner, disk.name()).append(records(0, 1));
  EXPECT_GT(disk.steps(), 0U);
  EXPECT_EQ(disk.weak_syncs(), 0U);
}

// --- Damage ---

TEST_F(JournalFileTest, ChangedBytesAreFoundOrHarmless) {
  constexpr std::uint64_t count = 2000;
  write(count);
  std::string whole;
  {
    std::ifstream in(file, std::ios::binary);
    whole.assign(std::istreambuf_iterator<char>(in), {});
  }
  ASSERT_FALSE(std::filesystem::exists(file.string() + "-wal")) << "closed files are one file";
  std::mt19937_64 random(1);
  int found = 0;
  constexpr int places = 200;
  for (int i = 0; i < places; ++i) {
    std::string damaged = whole;
    const std::size_t place = random() % damaged.size();
    damaged[place] = static_cast<char>(damaged[place] ^ static_cast<char>(1 + random() % 255));
    std::ofstream(file, std::ios::binary).write(damaged.data(), std::ssize(damaged));
    const std::string error = error_of([&] {
      JournalFile journal(file, owner);
      EXPECT_EQ(count_of(journal.read()), count) << "byte " << place;
    });
    std::filesystem::remove(file.string() + "-wal");
    if (error == "no error") continue;
    EXPECT_THAT(error, HasSubstr(file.string())) << "byte " << place;
    ++found;
  }
  EXPECT_GT(found, places / 2);
}

TEST_F(JournalFileTest, OneThatListsNoTablesIsNotNew) {
  write(100);
  std::fstream bytes(file, std::ios::in | std::ios::out | std::ios::binary);
  constexpr int rows_on_first_page = 103;  // https://www.sqlite.org/fileformat.html, 1.6
  bytes.seekp(rows_on_first_page).write("\0\0", 2);
  bytes.close();
  EXPECT_THAT(error_of([&] { JournalFile(file, owner); }), HasSubstr("is damaged"));
}

TEST_F(JournalFileTest, SaysHowToGoOnWithoutADamagedFile) {
  write(100);
  std::fstream bytes(file, std::ios::in | std::ios::out | std::ios::binary);
  std::string content((std::istreambuf_iterator<char>(bytes)), {});
  bytes.seekp(static_cast<std::streamoff>(content.find("value 50"))).put('V');
  bytes.close();
  EXPECT_THAT(
      error_of([&] { JournalFile(file, owner).read(); }),
      AllOf(HasSubstr(file.string() + " is damaged: row 1 of the table chunks fails its checksum"),
            HasSubstr("mv " + file.string())));
  std::ofstream(file) << std::string(5000, 'x');
  EXPECT_THAT(error_of([&] { JournalFile(file, owner); }),
              HasSubstr(file.string() + " is not a journal, or its header is damaged"));
}

TEST_F(JournalFileTest, OneOfManyThatBeginItAtOnceGetsIt) {
  constexpr int rounds = 20;
  constexpr int processes = 3;
  for (int round = 0; round < rounds; ++round) {
    std::filesystem::remove_all(folder);
    make_folder(folder);
    int hold[2];  // who has it keeps it until all have tried
    ASSERT_EQ(::pipe(hold), 0);
    std::vector<pid_t> children;
    for (int i = 0; i < processes; ++i) {
      children.push_back(::fork());
      if (children.back() != 0) continue;
      ::close(hold[1]);
      try {
        const JournalFile journal(file, owner);
        char byte = 0;
        [[maybe_unused]] const auto end = ::read(hold[0], &byte, 1);
        ::_exit(0);
      } catch (const JournalError&) {
        ::_exit(1);
      }
    }
    int refused = 0;
    for (; refused < processes - 1; ++refused) {
      int status = 0;
      ::wait(&status);
      if (WEXITSTATUS(status) != 1) break;
    }
    EXPECT_EQ(refused, processes - 1) << "round " << round;
    ::close(hold[1]);
    ::close(hold[0]);
    while (::wait(nullptr) > 0) {
    }
  }
}

// --- Others ---

TEST_F(JournalFileTest, IsNotForAnotherNodeOrCluster) {
  write(3);
  EXPECT_THAT(error_of([&] { JournalFile(file, {.members = owner.members, .node = NodeId{2}}); }),
              HasSubstr("is the journal of n1; expected that of n2"));
  EXPECT_THAT(error_of([&] { JournalFile(file, {.members = {"n0", "n1"}, .node = NodeId{1}}); }),
              HasSubstr("belongs to a cluster of 3 nodes (n0, n1, n2); expected one of 2 nodes"));
}

TEST_F(JournalFileTest, LeavesFilesOfOthersAsTheyAre) {
  std::ofstream(file).close();
  EXPECT_THAT(error_of([&] { JournalFile{file}; }), HasSubstr("is empty; expected a journal"));
  EXPECT_EQ(content_of(file), "");
  Database(file.string(), SQLITE_OPEN_READWRITE, nullptr).execute("CREATE TABLE bookmarks(url)");
  const std::string before = content_of(file);
  EXPECT_THAT(error_of([&] { JournalFile{file}; }), HasSubstr("not a bruit journal"));
  EXPECT_THAT(error_of([&] { JournalFile(file, owner); }), HasSubstr("not a bruit journal"));
  EXPECT_EQ(content_of(file), before);
}

TEST_F(JournalFileTest, NamesTheVersionThatItCannotRead) {
  write(3);
  std::fstream bytes(file, std::ios::in | std::ios::out | std::ios::binary);
  constexpr int place_of_user_version = 60;  // https://www.sqlite.org/fileformat.html, 1.3
  bytes.seekp(place_of_user_version + 3).put(9);
  bytes.close();
  EXPECT_THAT(error_of([&] { JournalFile(file, owner); }),
              HasSubstr("is a journal of version 9; expected version 1 to 5"));
}

TEST_F(JournalFileTest, ASecondProcessIsToldWhoHasIt) {
  const JournalFile journal(file, owner);
  int channel[2];
  ASSERT_EQ(::pipe(channel), 0);
  const pid_t child = ::fork();
  if (child == 0) {
    const std::string error = error_of([&] { JournalFile(file, owner); });
    [[maybe_unused]] const auto written = ::write(channel[1], error.data(), error.size());
    ::_exit(0);
  }
  ::close(channel[1]);
  std::string error(1000, '\0');
  error.resize(static_cast<std::size_t>(::read(channel[0], error.data(), error.size())));
  ::close(channel[0]);
  ::waitpid(child, nullptr, 0);
  EXPECT_THAT(error, HasSubstr("is in use by process " + std::to_string(::getpid())));
}

}  // namespace
}  // namespace bruit::journal::journal_file_test

// Journals that releases 0.2 to 0.5 wrote open whole, and the first write migrates them
// atomically.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>
#include <filesystem>
#include <fstream>
#include <optional>
#include <ostream>
#include <string>
#include <tuple>
#include <vector>

#include "bruit/journal/data_directory.h"
#include "bruit/journal/journal_file.h"
#include "journal/test_disk.h"
#include "journal/test_records.h"
#include "places.h"

namespace bruit::journal::released_files_test {
namespace {

struct Released {
  std::string path;  // below tests/released
  int format = 0;
  std::size_t entries = 0;
  std::optional<Owner> fixed_list{};

  friend std::ostream& operator<<(std::ostream& out, const Released& released) {
    return out << released.path;
  }
};

const Released clean_0_3{"0.3.0/agent/clean/member.journal", 2, 308};
const Released killed_0_3{"0.3.0/agent/killed/member.journal", 2, 309};
const Released clean_0_4{"0.4.0/agent/clean/member.journal", 3, 45};
const Released killed_0_4{"0.4.0/agent/killed/member.journal", 3, 45};
const Released clean_0_5{"0.5.0/journals/clean/member.journal", 4, 12};
const Released killed_0_5{"0.5.0/journals/killed/member.journal", 4, 12};

auto keys_of(const core::keys::Stored& stored) {
  std::vector<std::tuple<std::uint64_t, std::string, std::string, core::Duration>> rows;
  rows.reserve(stored.rows.size());
  for (const auto& [serial, record] : stored.rows) {
    rows.emplace_back(serial, record.key, record.value, record.ttl);
  }
  return std::tuple(rows, stored.counts, stored.running_time);
}

// All that read() and take_stored() return of a journal that these tests may compare.
auto contents_of(JournalFile& journal) {
  std::vector<std::tuple<core::Origin, std::uint64_t, std::string>> entries;
  for (const core::Entry& entry : journal.read()) {
    entries.emplace_back(entry.origin, entry.sequence, entry.value.bytes());
  }
  const Stored stored = journal.take_stored();
  return std::tuple(entries, stored.state.checkpoint, stored.gaps, stored.feed.runs,
                    stored.feed.spans.size(), stored.roster, stored.warnings, journal.member(),
                    keys_of(stored.keys));
}

class ReleasedFiles : public JournalFileTest, public testing::WithParamInterface<Released> {
 protected:
  ReleasedFiles() { file = folder / DataDirectory::file_name; }

  // Copies the file and its write-ahead log, if there is one, to `disk` or else to the folder.
  void install(const Released& released, TestDisk* disk = nullptr) const {
    for (const char* suffix : {"", "-wal"}) {
      const std::string source = test_data("released/" + released.path + suffix);
      if (!std::filesystem::exists(source)) continue;
      if (disk != nullptr) {
        disk->add_file(file.string() + suffix, content_of(source));
      } else {
        std::ofstream(file.string() + suffix, std::ios::binary) << content_of(source);
      }
    }
  }

  JournalFile open(const Released& released, const char* vfs = nullptr) const {
    const FileOptions options{
        .vfs = vfs,
        .wall_clock = [] { return std::chrono::system_clock::time_point(std::chrono::years(60)); }};
    if (released.fixed_list) return {file, *released.fixed_list, options};
    return JournalFile::of_cluster(file, "bruit", 1, options);
  }
};

TEST_P(ReleasedFiles, ReadingChangesNothingAndWritingMigrates) {
  install(GetParam());
  const auto bytes = [&] { return content_of(file) + content_of(file.string() + "-wal"); };
  const std::string before = bytes();
  EXPECT_EQ(JournalFile(file).read().size(), GetParam().entries);
  const auto read = [&](int format) {
    JournalFile journal = open(GetParam());
    EXPECT_EQ(journal.format(), format);
    return contents_of(journal);
  };
  const auto contents = read(GetParam().format);
  EXPECT_TRUE(bytes() == before);
  open(GetParam()).commit({});
  EXPECT_EQ(read(5), contents);
}

TEST_P(ReleasedFiles, APowerCutLeavesTheOldFormatOrTheWholeFirstWrite) {
  const Record added{{core::NodeId{0}, 1}, 0, "new"};
  const auto keys = [&] {
    install(GetParam());
    JournalFile journal = open(GetParam());
    journal.read();
    return keys_of(journal.take_stored().keys);
  }();
  bool has_finished = false;
  for (std::uint64_t step = 1; !has_finished; ++step) {
    SCOPED_TRACE("step " + std::to_string(step));
    TestDisk disk;
    install(GetParam(), &disk);
    disk.cut_at(step);
    has_finished =
        error_of([&] { open(GetParam(), disk.name()).append({&added, 1}); }) == "no error";
    disk.power_on(step);
    JournalFile journal = open(GetParam(), disk.name());
    const bool has_write = journal.read().size() == GetParam().entries + 1;
    ASSERT_EQ(journal.size(), GetParam().entries + (has_write ? 1 : 0));
    ASSERT_TRUE(has_write || !has_finished);
    ASSERT_EQ(keys_of(journal.take_stored().keys), keys);
    // The tables of format 1 are replaced in a transaction of their own.
    if (has_write || GetParam().format > 1) {
      ASSERT_EQ(journal.format(), has_write ? 5 : GetParam().format);
    }
    journal.commit({});
    ASSERT_EQ(journal.format(), 5);
  }
}

TEST_P(ReleasedFiles, AreReadableOnAFullDiskAndWritableAfterIt) {
  TestDisk disk;
  install(GetParam(), &disk);
  disk.limit(0);
  JournalFile journal = open(GetParam(), disk.name());
  const auto contents = contents_of(journal);
  const Transaction large{.roster = std::string(1'000'000, 'x')};  // beyond the log's free space
  EXPECT_THAT(error_of([&] { journal.commit(large); }), testing::HasSubstr("the disk is full"));
  EXPECT_EQ(contents_of(journal), contents);
  disk.limit(10'000'000);
  journal.commit({});
  EXPECT_EQ(journal.format(), 5);
  EXPECT_EQ(contents_of(journal), contents);
}

INSTANTIATE_TEST_SUITE_P(
    Journal, ReleasedFiles,
    testing::Values(Released{"0.2.0/journal/clean/n0.journal", 1, 4, Owner{{"n0"}, {0}}},
                    Released{"0.2.0/journal/killed/n1.journal", 1, 5, Owner{{"n0", "n1"}, {1}}},
                    clean_0_3, killed_0_3, clean_0_4, killed_0_4, clean_0_5, killed_0_5));

using ReleasedDirectory = ReleasedFiles;

TEST_F(ReleasedDirectory, KeepsItsContactsUntilTheFirstCheckpoint) {
  install(killed_0_3);
  core::Checkpoint checkpoint;
  for (int start = 0; start < 2; ++start) {
    DataDirectory directory({.path = folder, .cluster = "bruit"}, {});
    checkpoint = directory.take_restored().state.checkpoint;
    EXPECT_THAT(checkpoint.contacts,
                testing::Contains(testing::Field(&core::Contact::member,
                                                 core::NodeId::from_bits(directory.member()))));
  }
  ASSERT_EQ(checkpoint.logs.size(), 3U);
  for (const core::Checkpoint::Log& log : checkpoint.logs) {
    EXPECT_EQ(log, (core::Checkpoint::Log{log.origin, 0, log.count, log.replicated, log.age}));
  }

  JournalFile journal = open(killed_0_3);
  EXPECT_EQ(journal.format(), 5);
  journal.commit({.checkpoint = core::Checkpoint{.logs = {}, .contacts = {}, .is_partial = true}});
  EXPECT_EQ(journal.read().size(), killed_0_3.entries);
  EXPECT_THAT(journal.take_stored().state.checkpoint.contacts, testing::IsEmpty());
}

TEST_F(ReleasedDirectory, ReportsItsMigrationOnce) {
  install(clean_0_3);
  const auto warnings = [&] {
    return DataDirectory({.path = folder, .cluster = "bruit"}, {}).take_restored().warnings;
  };
  EXPECT_THAT(warnings(), testing::ElementsAre(testing::HasSubstr("from format 2 to format 5")));
  EXPECT_THAT(warnings(), testing::IsEmpty());
}

TEST_F(ReleasedDirectory, HasAllKeysSoThatAnUpgradeWaitsForNoPeer) {
  install(clean_0_3);
  for (int start = 0; start < 2; ++start) {
    DataDirectory directory({.path = folder, .cluster = "bruit"}, {});
    EXPECT_TRUE(directory.take_restored().keys.is_complete);
  }
}

}  // namespace
}  // namespace bruit::journal::released_files_test

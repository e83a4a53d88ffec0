// Journals of format 1 open whole, and the first write migrates them atomically.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <string>
#include <vector>

#include "bruit/core/make_strategy.h"
#include "bruit/journal/checksum.h"
#include "bruit/journal/database/sqlite.h"
#include "bruit/journal/journal_file.h"
#include "journal/test_disk.h"
#include "journal/test_records.h"

namespace bruit::journal::migration_test {
namespace {

using Migration = JournalFileTest;

// Writes the tables of format 1. A killed process leaves the entries in the write-ahead log.
void write_format1(const std::filesystem::path& file, const std::vector<Record>& held,
                   bool is_killed = false, const char* vfs = nullptr) {
  Database database(file.string(), SQLITE_OPEN_READWRITE | SQLITE_OPEN_CREATE, vfs);
  database.execute(R"(
    PRAGMA locking_mode = EXCLUSIVE; PRAGMA journal_mode = WAL; PRAGMA synchronous = FULL;
    PRAGMA application_id = 1651668340; PRAGMA user_version = 1;
    CREATE TABLE members(id INTEGER PRIMARY KEY, name TEXT NOT NULL, owner INTEGER NOT NULL);
    CREATE TABLE lives(id INTEGER PRIMARY KEY, node INTEGER NOT NULL, incarnation INTEGER NOT NULL,
                       began INTEGER);
    CREATE TABLE entries(position INTEGER PRIMARY KEY, life INTEGER NOT NULL,
                         sequence INTEGER NOT NULL, value BLOB NOT NULL, checksum INTEGER NOT NULL);
    CREATE TABLE summary(entries INTEGER NOT NULL, members_checksum INTEGER NOT NULL);
    INSERT INTO members VALUES(0, 'n0', 0), (1, 'n1', 1), (2, 'n2', 0);
    INSERT INTO lives VALUES(1, 0, 7, NULL), (2, 1, 7, 99), (3, 2, 7, NULL),
                            (4, 0, 8, NULL), (5, 1, 8, 99), (6, 2, 8, NULL);)");
  if (is_killed) database.execute("CREATE TABLE in_use(yes); PRAGMA wal_checkpoint");
  database.keep_log_at_end(is_killed);
  database.execute("BEGIN");
  Statement add(database.get(), "INSERT INTO entries VALUES(?1, ?2, ?3, ?4, ?5)");
  std::int64_t position = 0;
  for (const auto& [origin, sequence, value] : held) {
    add.bind(1, ++position);
    add.bind(2, static_cast<std::int64_t>(1 + origin.node.index + 3 * (origin.incarnation - 7)));
    add.bind(3, static_cast<std::int64_t>(sequence));
    add.bind(4, std::string_view(value));
    add.bind(5, checksum(position, origin, static_cast<std::int64_t>(sequence), value));
    add.run();
  }
  database.execute(("INSERT INTO summary VALUES(" + std::to_string(position) + ", " +
                    std::to_string(checksum(owner)) + "); COMMIT")
                       .c_str());
}

TEST_F(Migration, ReadingChangesNothingAndWritingMigrates) {
  for (const bool is_killed : {false, true}) {
    std::filesystem::remove(file);
    std::filesystem::remove(file.string() + "-wal");
    write_format1(file, records(0, 100), is_killed);
    const auto bytes = [&] { return content_of(file) + content_of(file.string() + "-wal"); };
    const std::string before = bytes();
    EXPECT_EQ(count_of(JournalFile(file).read()), 100U);
    EXPECT_EQ(count_of(JournalFile(file, owner).read()), 100U);
    EXPECT_EQ(bytes(), before);
    write(101);
    JournalFile journal(file);
    EXPECT_EQ(journal.format(), 5);
    EXPECT_EQ(count_of(journal.read()), 101U);
    EXPECT_EQ(journal.lives().at(1).began, 99);
  }
}

TEST_F(Migration, EveryPowerCutLeavesAllEntries) {
  bool has_finished = false;
  for (std::uint64_t step = 1; !has_finished; ++step) {
    TestDisk disk;
    write_format1("n1.journal", records(0, 300), true, disk.name());
    disk.cut_at(disk.steps() + step);
    has_finished = error_of([&] {
                     JournalFile("n1.journal", owner, disk.name()).append(records(300, 301));
                   }) == "no error";
    disk.power_on(step);
    JournalFile journal("n1.journal", owner, disk.name());
    const std::uint64_t found = count_of(journal.read());
    ASSERT_THAT(found, testing::AnyOf(has_finished ? 301U : 300U, 301U)) << "step " << step;
    journal.append(records(found, 302));
    EXPECT_EQ(count_of(journal.read()), 302U);
  }
}

TEST_F(Migration, DamageIsFoundAndNotMigrated) {
  write_format1(file, records(0, 10));
  Database(file.string(), SQLITE_OPEN_READWRITE, nullptr)
      .execute("UPDATE entries SET value = 'other' WHERE position = 4");
  EXPECT_THAT(error_of([&] { JournalFile(file, owner).append({}); }),
              testing::HasSubstr("entry 4 fails its checksum"));
  EXPECT_EQ(JournalFile(file).format(), 1);
}

TEST_F(Migration, EntriesBeyondAHoleStayAndAreNotDeliveredAgain) {
  const core::Origin origin{core::NodeId{0}, 7};
  write_format1(file, {{origin, 3, "d"}, {origin, 0, "a"}, {origin, 2, "c"}});
  JournalFile journal(file, owner);
  const auto start = [](std::uint32_t node, core::Incarnation incarnation,
                        const std::vector<core::Entry>& entries, const core::JournalState& state) {
    return core::make_strategy(
        {.journal = entries, .incarnation = incarnation, .journal_state = &state},
        core::Members({node}, 3), {});
  };
  auto entries = journal.read();
  journal.commit({.checkpoint = start(1, 20, entries, {})->begin_checkpoint({})});
  entries = journal.read();
  ASSERT_EQ(entries.size(), 3U);

  const auto node = start(1, 21, entries, journal.take_stored().state);
  entries.push_back({origin, 1, core::Value("b")});
  const auto peer = start(0, 22, entries, {});
  core::Outbox requests;
  core::Outbox replies;
  core::Outbox result;
  node->synchronize({0}, {}, requests);
  for (const core::Send& send : requests.sends) peer->receive({1}, send.message, {}, replies);
  for (const core::Send& send : replies.sends) {
    if (send.to == owner.node) node->receive({0}, send.message, {}, result);
  }
  ASSERT_EQ(result.delivered.size(), 1U);
  EXPECT_EQ(result.delivered[0].value.bytes(), "b");
  Transaction transaction = transaction_of(result.learned);
  transaction.checkpoint = node->begin_checkpoint({});
  journal.commit(transaction);
  EXPECT_EQ(journal.read().size(), 4U);
}

}  // namespace
}  // namespace bruit::journal::migration_test

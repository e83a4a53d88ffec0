#include "bruit/journal/database/buffered_vfs.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <cstdint>
#include <random>
#include <string>
#include <vector>

#include "journal/test_disk.h"
#include "journal/test_records.h"

namespace bruit::journal::buffered_vfs_test {
namespace {

// A database file, opened through the VFS with this name.
class File {
 public:
  explicit File(const char* vfs_name) {
    sqlite3_vfs* vfs = sqlite3_vfs_find(vfs_name);
    memory_.resize(static_cast<std::size_t>(vfs->szOsFile) / 8 + 1);
    const int flags = SQLITE_OPEN_MAIN_DB | SQLITE_OPEN_CREATE | SQLITE_OPEN_READWRITE;
    EXPECT_EQ(vfs->xOpen(vfs, "file", handle(), flags, nullptr), SQLITE_OK);
  }
  ~File() { handle()->pMethods->xClose(handle()); }
  File(const File&) = delete;
  File& operator=(const File&) = delete;

  int write(const std::string& bytes, sqlite3_int64 offset) {
    return handle()->pMethods->xWrite(handle(), bytes.data(), static_cast<int>(bytes.size()),
                                      offset);
  }
  std::pair<int, std::string> read(int count, sqlite3_int64 offset) {
    std::string bytes(static_cast<std::size_t>(count), '?');
    const int code = handle()->pMethods->xRead(handle(), bytes.data(), count, offset);
    return {code, bytes};
  }
  int sync() { return handle()->pMethods->xSync(handle(), SQLITE_SYNC_FULL); }
  int truncate(sqlite3_int64 size) { return handle()->pMethods->xTruncate(handle(), size); }
  sqlite3_int64 size() {
    sqlite3_int64 result = -1;
    handle()->pMethods->xFileSize(handle(), &result);
    return result;
  }

 private:
  sqlite3_file* handle() { return reinterpret_cast<sqlite3_file*>(memory_.data()); }

  std::vector<std::uint64_t> memory_;
};

// Makes up to five consecutive calls of one kind on both files.
void compare_random_calls(File& buffered, File& plain, std::mt19937& random) {
  const auto below = [&](unsigned end) { return static_cast<int>(random() % end); };
  const bool is_write = below(2) == 0;
  sqlite3_int64 offset = below(200'000);
  for (int calls = 1 + below(5); calls > 0; --calls) {
    const int count = 1 + below(below(4) == 0 ? 65'536 : 4096);
    if (is_write) {
      const std::string bytes(static_cast<std::size_t>(count), static_cast<char>(1 + below(255)));
      ASSERT_EQ(buffered.write(bytes, offset), plain.write(bytes, offset));
    } else {
      ASSERT_TRUE(buffered.read(count, offset) == plain.read(count, offset)) << offset;
    }
    offset += count;
  }
}

TEST(BufferedVfs, BehavesLikeTheUnderlyingFile) {
  const TestDisk disk;
  const TestDisk plain_disk;
  const BufferedVfs vfs(disk.name());
  File buffered(vfs.name());
  File plain(plain_disk.name());
  std::mt19937 random(1);
  for (int step = 1; step <= 5000; ++step) {
    ASSERT_NO_FATAL_FAILURE(compare_random_calls(buffered, plain, random));
    ASSERT_EQ(buffered.size(), plain.size());
    if (step % 31 == 0) {
      const auto size = std::min<sqlite3_int64>(plain.size(), random() % 300'000);
      ASSERT_EQ(buffered.truncate(size), plain.truncate(size));
    }
    if (step % 17 != 0) continue;
    ASSERT_EQ(buffered.sync(), plain.sync());
    ASSERT_TRUE(disk.file("file") == plain_disk.file("file")) << step;
  }
}

TEST(BufferedVfs, ASyncReportsTheErrorOfAnEarlierWrite) {
  TestDisk disk;
  const BufferedVfs vfs(disk.name());
  File file(vfs.name());
  disk.limit(100);
  EXPECT_EQ(file.write(std::string(200, 'x'), 0), SQLITE_OK);
  EXPECT_EQ(file.sync(), SQLITE_FULL);
  EXPECT_EQ(file.write("fits", 0), SQLITE_OK);
  EXPECT_EQ(file.sync(), SQLITE_OK);
  EXPECT_EQ(disk.file("file"), "fits");
}

TEST(JournalTraffic, ASmallTransactionWritesAFewSmallPagesInOneCall) {
  TestDisk disk;
  JournalFile journal("n1.journal", owner, disk.name());
  journal.read();
  journal.append(records(0, 6));
  disk.take_traffic();
  for (std::uint64_t i = 6; i < 106; ++i) journal.append(records(i, i + 1));
  const TestDisk::Traffic traffic = disk.take_traffic();
  EXPECT_EQ(traffic.writes, 100U);
  EXPECT_LE(traffic.bytes_written, 100U * 3 * 4096);
}

TEST(JournalTraffic, LargeTransactionsAndTheirCheckpointsNeedFewCalls) {
  TestDisk disk;
  JournalFile journal("n1.journal", owner, disk.name());
  journal.read();
  const std::string value(1024, 'v');
  constexpr std::uint64_t values = 10 << 10;
  for (std::uint64_t sequence = 0; sequence < values;) {
    Transaction transaction;
    while (transaction.borrowed.size() < 1024) {
      transaction.borrowed.push_back({record(0).origin, sequence++, value});
    }
    journal.commit(transaction);
  }
  const TestDisk::Traffic traffic = disk.take_traffic();
  EXPECT_LT(traffic.reads + traffic.writes, values / 4 / 2) << "one call for two pages";
  const std::vector<core::Entry> entries = journal.read();
  ASSERT_EQ(entries.size(), values);
  EXPECT_EQ(entries.back().value.bytes(), value);
}

}  // namespace
}  // namespace bruit::journal::buffered_vfs_test

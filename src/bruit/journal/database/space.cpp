#include "bruit/journal/database/space.h"

#include <algorithm>
#include <array>
#include <string>

namespace bruit::journal {
namespace {

constexpr std::int64_t log_bytes_max = 8 << 20;

// One of the files that SQLite has open.
class OpenFile {
 public:
  OpenFile(const Database& database, int control) {
    check(sqlite3_file_control(database.get(), "main", control, static_cast<void*>(&file_)));
  }

  std::int64_t size() const {
    sqlite3_int64 bytes = 0;
    check(file_->pMethods->xFileSize(file_, &bytes));
    return bytes;
  }

  // Writes zeros, because a hole would have no space on the disk.
  void extend(std::int64_t wanted) {
    static constexpr std::array<char, 64 << 10> zeros{};
    std::int64_t end = size();
    if (end >= wanted) return;
    while (end < wanted) {
      const std::int64_t count = std::min<std::int64_t>(std::ssize(zeros), wanted - end);
      check(file_->pMethods->xWrite(file_, zeros.data(), static_cast<int>(count), end));
      end += count;
    }
    truncate(wanted);  // makes BufferedVfs write, and report a full disk
  }

  void truncate(std::int64_t bytes) { check(file_->pMethods->xTruncate(file_, bytes)); }

 private:
  static void check(int code) {
    if (code != SQLITE_OK) throw SqliteError(code, with_reason(sqlite3_errstr(code), code));
  }

  sqlite3_file* file_ = nullptr;
};

std::int64_t bytes_of_pages(const Database& database, const char* count) {
  return database.number(count) * database.number("PRAGMA page_size");
}

void set_log_limit(Database& database, std::int64_t bytes) {
  database.execute(("PRAGMA journal_size_limit = " + std::to_string(bytes)).c_str());
}

}  // namespace

void limit_log(Database& database) { set_log_limit(database, log_bytes_max); }

void allocate_pages(Database& database) {
  OpenFile(database, SQLITE_FCNTL_FILE_POINTER)
      .extend(bytes_of_pages(database, "PRAGMA page_count"));
}

void reserve_space(Database& database, std::int64_t bytes) {
  OpenFile log(database, SQLITE_FCNTL_JOURNAL_POINTER);
  // After a crash, zeros in place of the log's header would look like damage.
  if (const std::int64_t size = log.size(); size >= bytes || size == 0) return;
  log.extend(std::max(log_bytes_min, bytes - bytes_of_pages(database, "PRAGMA freelist_count")));
}

void allocate_transaction(Database& database, std::int64_t bytes, std::int64_t reserve) {
  const std::int64_t free = bytes_of_pages(database, "PRAGMA freelist_count");
  OpenFile(database, SQLITE_FCNTL_FILE_POINTER)
      .extend(bytes_of_pages(database, "PRAGMA page_count") - free + bytes);
  OpenFile log(database, SQLITE_FCNTL_JOURNAL_POINTER);
  if (log.size() > 0)
    log.extend(std::max(bytes, reserve - std::max<std::int64_t>(free - bytes, 0)));
}

// SQLite applies the limit in the first commit after a complete checkpoint. Truncating the log any
// earlier is unsafe: after a crash, its remaining frames would replace newer pages.
void shrink_log(Database& database) {
  const std::string rewrite_first_page =
      "PRAGMA user_version = " + std::to_string(database.number("PRAGMA user_version"));
  database.execute("PRAGMA wal_checkpoint");
  set_log_limit(database, log_bytes_min);
  try {
    database.execute(rewrite_first_page.c_str());
  } catch (const SqliteError&) {
    limit_log(database);
    throw;
  }
  limit_log(database);
  // This also truncates the pages that a failed transaction has allocated.
  database.execute("PRAGMA wal_checkpoint");
}

}  // namespace bruit::journal

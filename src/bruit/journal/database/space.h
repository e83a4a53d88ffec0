// The disk space of a database and of its write-ahead log.
//
// SQLite commits to the log without knowing whether the database can grow. If it cannot, no
// checkpoint ever completes, so the log is never reused and takes the rest of the disk. Not even a
// delete can be written then. These functions prevent that state. They throw SqliteError.
#pragma once

#include <cstdint>

#include "bruit/journal/database/sqlite.h"

namespace bruit::journal {

// The size that shrink_log() leaves, so that small transactions work on a full disk.
inline constexpr std::int64_t log_bytes_min = 256 << 10;

// Makes the log shrink again after a large transaction.
void limit_log(Database& database);
// Gives the database's file the size that the next checkpoint needs. To be called before a commit.
void allocate_pages(Database& database);
// Extends the log until it and the database's free pages have `bytes` together. The space that
// shrink_log() releases later is then enough for the database to grow by the difference.
void reserve_space(Database& database, std::int64_t bytes);
// Takes the space that a transaction of `bytes` needs in both files, if it must leave `reserve`.
void allocate_transaction(Database& database, std::int64_t bytes, std::int64_t reserve);
// Releases all space that the committed transactions do not need, but for log_bytes_min. The next
// transaction starts at the front of the log. To be called outside a transaction.
void shrink_log(Database& database);

}  // namespace bruit::journal

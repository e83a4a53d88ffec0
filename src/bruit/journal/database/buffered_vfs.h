// BufferedVfs: an SQLite VFS that joins adjacent reads and writes of a database and its log.
//
// SQLite makes two system calls for each page that it appends to the write-ahead log, two more to
// checkpoint it, and one to free it. Larger pages would need fewer, but every small transaction
// would write several of them. This VFS keeps the pages small and makes the calls large.
//
// A write may wait in memory until the next sync of its file, and may report its error only then.
// The connection must therefore use synchronous=FULL and locking_mode=EXCLUSIVE. The writes of one
// file reach the underlying VFS in their order.
#pragma once

#include <sqlite3.h>

#include <string>

namespace bruit::journal {

// It must outlive the connections that use it.
class BufferedVfs {
 public:
  // `base` names the underlying VFS, or is null for the default one. Throws SqliteError if SQLite
  // does not know it.
  explicit BufferedVfs(const char* base);
  ~BufferedVfs();
  BufferedVfs(const BufferedVfs&) = delete;
  BufferedVfs& operator=(const BufferedVfs&) = delete;

  const char* name() const { return name_.c_str(); }

 private:
  std::string name_;
  sqlite3_vfs vfs_{};
};

}  // namespace bruit::journal

#include "bruit/journal/database/buffered_vfs.h"

#include <algorithm>
#include <array>
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <memory>
#include <new>
#include <utility>

#include "bruit/journal/database/sqlite.h"

namespace bruit::journal {
namespace {

// SQLite's largest page. A VFS need not accept larger calls, and the one for Unix does not.
constexpr int call_bytes_max = 64 << 10;
// Reads count as consecutive if they skip no more than this: the header of a frame of the log.
constexpr int read_gap_max = 24;
// A small transaction reads a few adjacent pages by chance, which must not start a read-ahead.
constexpr int reads_before_read_ahead = 2;

// A copy of the bytes from `offset` to `end()` of a file.
struct Extent {
  sqlite3_int64 offset = 0;
  int size = 0;
  alignas(64) std::array<char, call_bytes_max> bytes{};  // An unaligned copy can be much slower.

  sqlite3_int64 end() const { return offset + size; }
  bool contains(sqlite3_int64 first, int count) const {
    return first >= offset && first + count <= end();
  }
  bool overlaps(sqlite3_int64 first, int count) const {
    return size > 0 && first < end() && first + count > offset;
  }
};

// Every function returns one of SQLite's result codes.
class BufferedFile {
 public:
  explicit BufferedFile(sqlite3_file* base) : base_(base) {}

  sqlite3_file* base() const { return base_; }

  int read(void* to, int count, sqlite3_int64 offset) {
    const bool is_consecutive = offset >= read_end_ && offset <= read_end_ + read_gap_max;
    consecutive_reads_ =
        is_consecutive ? std::min(consecutive_reads_ + 1, reads_before_read_ahead) : 0;
    read_end_ = offset + count;
    if (unwritten_.overlaps(offset, count)) {
      if (const int code = flush(); code != SQLITE_OK) return code;
    }
    if (!ahead_.contains(offset, count) && consecutive_reads_ == reads_before_read_ahead) {
      read_ahead(offset);
    }
    if (!ahead_.contains(offset, count)) return read_base(to, count, offset);
    std::memcpy(to, &ahead_.bytes[static_cast<std::size_t>(offset - ahead_.offset)],
                static_cast<std::size_t>(count));
    return SQLITE_OK;
  }

  int write(const void* from, int count, sqlite3_int64 offset) {
    if (offset != unwritten_.end() || unwritten_.size + count > call_bytes_max) {
      if (const int code = flush(); code != SQLITE_OK) return code;
      unwritten_.offset = offset;
    }
    if (count > call_bytes_max) return SQLITE_IOERR_WRITE;
    std::memcpy(unwritten_.bytes.data() + unwritten_.size, from, static_cast<std::size_t>(count));
    unwritten_.size += count;
    return SQLITE_OK;
  }

  // An error discards the bytes, because it also ends the transaction or the checkpoint.
  int flush() {
    if (ahead_.overlaps(unwritten_.offset, unwritten_.size)) ahead_.size = 0;
    const int count = std::exchange(unwritten_.size, 0);
    if (count == 0) return SQLITE_OK;
    return note_file_result(
        base_, base_->pMethods->xWrite(base_, unwritten_.bytes.data(), count, unwritten_.offset));
  }

  int sync(int flags) {
    const int code = flush();
    return code != SQLITE_OK ? code : note_file_result(base_, base_->pMethods->xSync(base_, flags));
  }

  int truncate(sqlite3_int64 size) {
    ahead_.size = 0;
    const int code = flush();
    return code != SQLITE_OK ? code
                             : note_file_result(base_, base_->pMethods->xTruncate(base_, size));
  }

  int size(sqlite3_int64* result) const {
    const int code = base_->pMethods->xFileSize(base_, result);
    if (code == SQLITE_OK && unwritten_.size > 0) *result = std::max(*result, unwritten_.end());
    return code;
  }

  // Another process may have changed the file while this one held no lock.
  int lock(int level) {
    ahead_.size = 0;
    return base_->pMethods->xLock(base_, level);
  }

 private:
  int read_base(void* to, int count, sqlite3_int64 offset) {
    const int code = base_->pMethods->xRead(base_, to, count, offset);
    // A read between the end of the file and the unwritten bytes is not short: it finds zeros.
    const bool is_in_hole = unwritten_.size > 0 && offset + count <= unwritten_.offset;
    return code == SQLITE_IOERR_SHORT_READ && is_in_hole ? SQLITE_OK : code;
  }

  // After a failure, such as at the end of the file, the caller reads only what it needs.
  void read_ahead(sqlite3_int64 offset) {
    const int code = base_->pMethods->xRead(base_, ahead_.bytes.data(), call_bytes_max, offset);
    ahead_.offset = offset;
    ahead_.size = code == SQLITE_OK ? call_bytes_max : 0;
  }

  sqlite3_file* base_;
  Extent unwritten_;
  Extent ahead_;  // equals the underlying file, so it is outdated where `unwritten_` overlaps it
  sqlite3_int64 read_end_ = 0;
  int consecutive_reads_ = 0;
};

// SQLite allocates this, followed by the file of the underlying VFS.
struct alignas(8) FileHandle {
  sqlite3_file header;
  BufferedFile* file;
};

BufferedFile& file_of(sqlite3_file* handle) { return *reinterpret_cast<FileHandle*>(handle)->file; }

template <auto method, typename... Arguments>
int call_buffered(sqlite3_file* handle, Arguments... arguments) {
  return (file_of(handle).*method)(arguments...);
}

template <auto method, typename... Arguments>
int call_base_file(sqlite3_file* handle, Arguments... arguments) {
  sqlite3_file* base = file_of(handle).base();
  return (base->pMethods->*method)(base, arguments...);
}

int close_buffered(sqlite3_file* handle) {
  const std::unique_ptr<BufferedFile> file(&file_of(handle));
  const int flushed = file->flush();
  const int closed = file->base()->pMethods->xClose(file->base());
  return flushed != SQLITE_OK ? flushed : closed;
}

// Version 1 has no shared memory and no mapping, which would bypass the buffers.
sqlite3_io_methods buffered_methods() {
  sqlite3_io_methods methods{};
  methods.iVersion = 1;
  methods.xClose = close_buffered;
  methods.xRead = call_buffered<&BufferedFile::read>;
  methods.xWrite = call_buffered<&BufferedFile::write>;
  methods.xTruncate = call_buffered<&BufferedFile::truncate>;
  methods.xSync = call_buffered<&BufferedFile::sync>;
  methods.xFileSize = call_buffered<&BufferedFile::size>;
  methods.xLock = call_buffered<&BufferedFile::lock>;
  methods.xUnlock = call_base_file<&sqlite3_io_methods::xUnlock>;
  methods.xCheckReservedLock = call_base_file<&sqlite3_io_methods::xCheckReservedLock>;
  methods.xFileControl = call_base_file<&sqlite3_io_methods::xFileControl>;
  methods.xSectorSize = call_base_file<&sqlite3_io_methods::xSectorSize>;
  methods.xDeviceCharacteristics = call_base_file<&sqlite3_io_methods::xDeviceCharacteristics>;
  return methods;
}

template <auto method, typename... Arguments>
int call_base_vfs(sqlite3_vfs* vfs, Arguments... arguments) {
  auto* base = static_cast<sqlite3_vfs*>(vfs->pAppData);
  return (base->*method)(base, arguments...);
}

int open_buffered(sqlite3_vfs* vfs, const char* name, sqlite3_file* handle, int flags,
                  int* out_flags) {
  constexpr auto open = &sqlite3_vfs::xOpen;
  if ((flags & (SQLITE_OPEN_MAIN_DB | SQLITE_OPEN_WAL)) == 0) {
    return call_base_vfs<open>(vfs, name, handle, flags, out_flags);
  }
  auto* const own = reinterpret_cast<FileHandle*>(handle);
  auto* const base = reinterpret_cast<sqlite3_file*>(own + 1);
  handle->pMethods = base->pMethods = nullptr;
  own->file = new (std::nothrow) BufferedFile(base);
  if (own->file == nullptr) return SQLITE_NOMEM;
  const int code = call_base_vfs<open>(vfs, name, base, flags, out_flags);
  // SQLite closes a file that has methods, even if opening it has failed.
  static const sqlite3_io_methods methods = buffered_methods();
  if (base->pMethods != nullptr) {
    handle->pMethods = &methods;
  } else {
    delete own->file;
  }
  return code;
}

}  // namespace

BufferedVfs::BufferedVfs(const char* base) {
  sqlite3_vfs* const found = sqlite3_vfs_find(base);
  if (found == nullptr) {
    throw SqliteError(SQLITE_ERROR, std::string("no such vfs: ") + (base != nullptr ? base : ""));
  }
  static std::atomic<std::uint64_t> instances = 0;
  name_ = "bruit-buffered-" + std::to_string(++instances);
  vfs_.iVersion = 1;
  vfs_.szOsFile = static_cast<int>(sizeof(FileHandle)) + found->szOsFile;
  vfs_.mxPathname = found->mxPathname;
  vfs_.zName = name_.c_str();
  vfs_.pAppData = found;
  vfs_.xOpen = open_buffered;
  vfs_.xDelete = call_base_vfs<&sqlite3_vfs::xDelete>;
  vfs_.xAccess = call_base_vfs<&sqlite3_vfs::xAccess>;
  vfs_.xFullPathname = call_base_vfs<&sqlite3_vfs::xFullPathname>;
  vfs_.xRandomness = call_base_vfs<&sqlite3_vfs::xRandomness>;
  vfs_.xSleep = call_base_vfs<&sqlite3_vfs::xSleep>;
  vfs_.xCurrentTime = call_base_vfs<&sqlite3_vfs::xCurrentTime>;
  vfs_.xGetLastError = call_base_vfs<&sqlite3_vfs::xGetLastError>;
  sqlite3_vfs_register(&vfs_, 0);
}

BufferedVfs::~BufferedVfs() { sqlite3_vfs_unregister(&vfs_); }

}  // namespace bruit::journal

#include "journal/test_disk.h"

#include <algorithm>
#include <atomic>
#include <cstring>
#include <new>
#include <utility>

namespace bruit::journal {

struct TestDisk::File {
  sqlite3_file base;  // first, as SQLite wants it
  TestDisk* disk;
  std::shared_ptr<Content>* content;
};

struct TestDisk::Methods {
  static File& file(sqlite3_file* base) { return *reinterpret_cast<File*>(base); }
  static TestDisk& disk(sqlite3_vfs* vfs) { return *static_cast<TestDisk*>(vfs->pAppData); }

  static int close(sqlite3_file* base) {
    delete file(base).content;
    return SQLITE_OK;
  }
  static int read(sqlite3_file* base, void* to, int size, sqlite3_int64 offset) {
    const File& self = file(base);
    if (!self.disk->has_power()) return SQLITE_IOERR_READ;
    ++self.disk->traffic_.reads;
    const std::string& bytes = (*self.content)->now;
    const auto length = static_cast<std::size_t>(size);
    const auto begin = std::min(static_cast<std::size_t>(offset), bytes.size());
    const std::size_t found = std::min(length, bytes.size() - begin);
    std::memcpy(to, bytes.data() + begin, found);
    std::memset(static_cast<char*>(to) + found, 0, length - found);
    return found == length ? SQLITE_OK : SQLITE_IOERR_SHORT_READ;
  }
  static int change(const File& self, Change change) {
    if (!self.disk->step()) {
      // This one was under way.
      (*self.content)->unsynced.push_back(std::move(change));
      return SQLITE_IOERR_WRITE;
    }
    apply(change, change.bytes.size(), (*self.content)->now);
    (*self.content)->unsynced.push_back(std::move(change));
    return SQLITE_OK;
  }
  // A disk stores the blocks of one call in any order, so each is a step of its own.
  static int write(sqlite3_file* base, const void* from, int size, sqlite3_int64 offset) {
    constexpr int block_size = 2048;
    for (int done = 0; done < size;) {
      const int part =
          std::min(size - done, block_size - static_cast<int>((offset + done) % block_size));
      const char* bytes = static_cast<const char*>(from) + done;
      const int code = write_block(file(base), bytes, part, offset + done);
      if (code != SQLITE_OK) return code;
      done += part;
    }
    ++file(base).disk->traffic_.writes;
    file(base).disk->traffic_.bytes_written += static_cast<std::uint64_t>(size);
    return SQLITE_OK;
  }
  static int write_block(const File& self, const void* from, int size, sqlite3_int64 offset) {
    if (!self.disk->has_power()) return SQLITE_IOERR_WRITE;
    const auto end = static_cast<std::uint64_t>(offset + size);
    std::uint64_t used =
        std::max<std::uint64_t>(end, (*self.content)->now.size()) - (*self.content)->now.size();
    for (const auto& [name, content] : self.disk->files_) used += content->now.size();
    if (used > self.disk->limit_ && end > (*self.content)->now.size()) return SQLITE_FULL;
    return change(self,
                  {.offset = offset,
                   .bytes = {static_cast<const char*>(from), static_cast<std::size_t>(size)}});
  }
  static int truncate(sqlite3_file* base, sqlite3_int64 size) {
    const File& self = file(base);
    if (!self.disk->has_power()) return SQLITE_IOERR_TRUNCATE;
    return change(self, {.offset = size, .bytes = {}, .truncates = true});
  }
  static int sync(sqlite3_file* base, int flags) {
    const File& self = file(base);
    if ((flags & SQLITE_SYNC_FULL) != SQLITE_SYNC_FULL) ++self.disk->weak_syncs_;
    if (!self.disk->has_power() || !self.disk->step()) return SQLITE_IOERR_FSYNC;
    if (self.disk->syncs_fail_) return SQLITE_IOERR_FSYNC;
    Content& content = **self.content;
    for (const Change& each : std::exchange(content.unsynced, {})) {
      apply(each, each.bytes.size(), content.synced);
    }
    return SQLITE_OK;
  }
  static int size(sqlite3_file* base, sqlite3_int64* result) {
    *result = static_cast<sqlite3_int64>((*file(base).content)->now.size());
    return SQLITE_OK;
  }
  static int lock(sqlite3_file*, int) { return SQLITE_OK; }
  static int is_reserved(sqlite3_file*, int* result) {
    *result = 0;
    return SQLITE_OK;
  }
  static int control(sqlite3_file*, int, void*) { return SQLITE_NOTFOUND; }
  static int sector_size(sqlite3_file*) { return 512; }
  // As SQLite takes it for granted of files on Linux.
  static int characteristics(sqlite3_file*) { return SQLITE_IOCAP_POWERSAFE_OVERWRITE; }

  static int open(sqlite3_vfs* vfs, const char* name, sqlite3_file* base, int flags, int* out) {
    static const sqlite3_io_methods methods{
        1,       close,       read,    write,       truncate,        sync,    size,    lock,
        lock,    is_reserved, control, sector_size, characteristics, nullptr, nullptr, nullptr,
        nullptr, nullptr,     nullptr};
    base->pMethods = nullptr;
    TestDisk& self = disk(vfs);
    if (!self.has_power() || name == nullptr) return SQLITE_CANTOPEN;
    auto& content = self.files_[name];
    if (content == nullptr) {
      if ((flags & SQLITE_OPEN_CREATE) == 0) {
        self.files_.erase(name);
        return SQLITE_CANTOPEN;
      }
      content = std::make_shared<Content>();
    }
    file(base).disk = &self;
    file(base).content = new std::shared_ptr<Content>(content);
    base->pMethods = &methods;
    if (out != nullptr) *out = flags;
    return SQLITE_OK;
  }
  static int remove(sqlite3_vfs* vfs, const char* name, int) {
    if (!disk(vfs).has_power() || !disk(vfs).step()) return SQLITE_IOERR_DELETE;
    return disk(vfs).files_.erase(name) == 0 ? SQLITE_IOERR_DELETE_NOENT : SQLITE_OK;
  }
  static int access(sqlite3_vfs* vfs, const char* name, int, int* result) {
    *result = disk(vfs).files_.contains(name) ? 1 : 0;
    return SQLITE_OK;
  }
  static int full_path(sqlite3_vfs*, const char* name, int size, char* out) {
    sqlite3_snprintf(size, out, "%s", name);
    return SQLITE_OK;
  }
  static int randomness(sqlite3_vfs*, int size, char* out) {
    static std::mt19937 random(1);
    for (int i = 0; i < size; ++i) out[i] = static_cast<char>(random());
    return size;
  }
  static int sleep(sqlite3_vfs*, int microseconds) { return microseconds; }
  static int time(sqlite3_vfs*, double* days) {
    *days = 2'460'000;
    return SQLITE_OK;
  }
  static int last_error(sqlite3_vfs*, int, char*) { return 0; }
};

TestDisk::TestDisk() {
  static std::atomic<int> number = 0;
  name_ = "test-disk-" + std::to_string(++number);
  vfs_.iVersion = 1;
  vfs_.szOsFile = sizeof(File);
  vfs_.mxPathname = 512;
  vfs_.zName = name_.c_str();
  vfs_.pAppData = this;
  vfs_.xOpen = Methods::open;
  vfs_.xDelete = Methods::remove;
  vfs_.xAccess = Methods::access;
  vfs_.xFullPathname = Methods::full_path;
  vfs_.xRandomness = Methods::randomness;
  vfs_.xSleep = Methods::sleep;
  vfs_.xCurrentTime = Methods::time;
  vfs_.xGetLastError = Methods::last_error;
  sqlite3_vfs_register(&vfs_, 0);
}

TestDisk::~TestDisk() { sqlite3_vfs_unregister(&vfs_); }

void TestDisk::apply(const Change& change, std::size_t length, std::string& content) {
  const auto offset = static_cast<std::size_t>(change.offset);
  if (change.truncates) {
    content.resize(std::min(offset, content.size()));
    return;
  }
  content.resize(std::max(content.size(), offset + length));
  content.replace(offset, length, change.bytes, 0, length);
}

void TestDisk::power_on(std::uint64_t seed) {
  std::mt19937_64 random(seed);
  const bool all_came = random() % 4 == 0;
  for (auto file = files_.begin(); file != files_.end();) {
    Content& content = *file->second;
    std::string found = content.synced;
    for (const Change& change : content.unsynced) {
      const auto fate = all_came ? 1 : random() % 3;
      if (fate == 0) continue;
      const std::size_t length =
          fate == 1 ? change.bytes.size() : random() % (change.bytes.size() + 1);
      apply(change, length, found);
    }
    // A file that was never synced may not even have a name.
    const bool is_gone = content.synced.empty() && random() % 2 == 0;
    content = {.now = found, .synced = found, .unsynced = {}};
    file = is_gone ? files_.erase(file) : std::next(file);
  }
  cut_at_ = never;
}

}  // namespace bruit::journal

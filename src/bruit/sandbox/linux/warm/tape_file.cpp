#include "bruit/sandbox/linux/warm/tape_file.h"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/mman.h>
#include <sys/statvfs.h>

#include <algorithm>
#include <cerrno>
#include <utility>

#include "bruit/sandbox/linux/processor/abi.h"
#include "bruit/sandbox/tapes.h"

namespace bruit::sandbox {
namespace {

constexpr off_t size_of_table = off_t{1} << 20U;

class FileLock {
 public:
  explicit FileLock(const Descriptor& file) : file_(file.get()) {
    while (::flock(file_, LOCK_EX) != 0 && errno == EINTR) {
    }
  }
  ~FileLock() { ::flock(file_, LOCK_UN); }
  FileLock(const FileLock&) = delete;
  FileLock& operator=(const FileLock&) = delete;

 private:
  int file_;
};

off_t end_of(const Descriptor& file) {
  return std::max(::lseek(file.get(), 0, SEEK_END), size_of_table);
}

// The hosts' directories are on the same disk, and must not find it full because of the tapes.
off_t size_limit_of(const Descriptor& file) {
  struct statvfs disk{};
  if (::fstatvfs(file.get(), &disk) != 0) return 0;
  const std::uint64_t half = (disk.f_bavail * disk.f_frsize + end_of(file)) / 2;
  return static_cast<off_t>(std::min(tape_bytes_max, half));
}

}  // namespace

TapeFile::TapeFile(const std::string& path) : file_(::open(path.c_str(), O_RDWR | O_CLOEXEC)) {}

TapeFile::Entry TapeFile::update(std::string_view key,
                                 const std::function<void(Entry&)>& change) const {
  constexpr std::size_t probes_max = 16;
  const std::size_t hash = std::hash<std::string_view>()(key) | 1U;
  const FileLock lock(file_);
  for (std::size_t probe = 0; probe < probes_max; ++probe) {
    const auto offset =
        static_cast<off_t>((hash + probe) % (size_of_table / sizeof(Entry)) * sizeof(Entry));
    Entry entry;
    if (::pread(file_.get(), &entry, sizeof entry, offset) != sizeof entry || entry.hash == 0) {
      entry = {.hash = hash};
    }
    if (entry.hash != hash) continue;
    if (!change) return entry;
    change(entry);
    if (::pwrite(file_.get(), &entry, sizeof entry, offset) == sizeof entry) return entry;
    break;
  }
  return {.segments_max = 0};
}

// Each record begins a page, so that it can be mapped by itself.
std::optional<TapeFile::Place> TapeFile::append(std::string_view bytes) const {
  constexpr auto page = static_cast<off_t>(page_size_max);
  Place place{.size = bytes.size()};
  {
    const FileLock lock(file_);
    place.offset = (end_of(file_) + page - 1) / page * page;
    const off_t end = place.offset + std::ssize(bytes);
    if (end > size_limit_of(file_) || ::ftruncate(file_.get(), end) != 0) return std::nullopt;
  }
  const ssize_t written = ::pwrite(file_.get(), bytes.data(), bytes.size(), place.offset);
  return written == std::ssize(bytes) ? std::optional(place) : std::nullopt;
}

std::optional<RecordReader> TapeFile::read(Place place) const {
  const std::size_t size = place.size;
  void* const bytes =
      ::mmap(nullptr, size, PROT_READ, MAP_SHARED | MAP_POPULATE, file_.get(), place.offset);
  if (bytes == MAP_FAILED) return std::nullopt;
  return RecordReader({static_cast<const char*>(bytes), size},
                      std::shared_ptr<void>(bytes, [size](void* each) { ::munmap(each, size); }));
}

bool TapeFile::is_half_full() const { return end_of(file_) > size_limit_of(file_) / 2; }

std::string remember(const std::string& file, const std::string& key,
                     const std::function<std::string()>& compute) {
  const TapeFile tapes(file);
  std::optional<RecordReader> known = tapes.read(tapes.update(key).record);
  if (known && known->take_text() == key) return std::string(known->rest());
  std::string result = compute();
  RecordWriter record;
  record.put_text(key);
  if (const auto place = result.empty() ? std::nullopt : tapes.append(record.bytes() + result)) {
    tapes.update(key, [&](TapeFile::Entry& entry) { entry.record = *place; });
  }
  return result;
}

}  // namespace bruit::sandbox

#include "bruit/sandbox/linux/warm/start_file.h"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/mman.h>

#include <cerrno>
#include <functional>
#include <stdexcept>
#include <utility>

namespace bruit::sandbox {
namespace {

// The size of the table of hashes, which is a multiple of any size of a page.
constexpr off_t first_record = off_t{256} << 10U;

// The key and the record follow it.
struct RecordHeader {
  std::size_t hash = 0;  // of the key
  std::size_t size = 0;  // including the header; 0 at the end of the file
};

// So that a record can be mapped by itself.
off_t next_record(off_t offset, const RecordHeader& header) {
  static const off_t page = ::sysconf(_SC_PAGESIZE);
  return (offset + static_cast<off_t>(header.size) + page - 1) / page * page;
}

RecordHeader header_at(const Descriptor& file, off_t offset) {
  RecordHeader header;
  return ::pread(file.get(), &header, sizeof header, offset) == sizeof header ? header
                                                                              : RecordHeader();
}

bool write_all_at(const Descriptor& file, std::string_view bytes, off_t offset) {
  return ::pwrite(file.get(), bytes.data(), bytes.size(), offset) == std::ssize(bytes);
}

}  // namespace

std::string_view RecordReader::take_bytes(std::size_t size) {
  if (size > rest_.size()) throw std::runtime_error("has a damaged warm start");
  const std::string_view bytes = rest_.substr(0, size);
  rest_.remove_prefix(size);
  return bytes;
}

Descriptor StartFile::open_locked(int operation) const {
  Descriptor file(::open(path_.c_str(), O_RDWR | O_CLOEXEC));
  while (file.is_open() && ::flock(file.get(), operation) != 0) {
    if (errno != EINTR) file.close();
  }
  return file;
}

// The mapping keeps the file open, and so keeps its lock.
std::optional<RecordReader> StartFile::find(std::string_view key) const {
  const Descriptor file = open_locked(LOCK_SH);
  const std::size_t hash = std::hash<std::string_view>()(key);
  off_t found = 0;
  std::size_t size = 0;
  RecordHeader header;
  for (off_t offset = first_record; (header = header_at(file, offset)).size != 0;
       offset = next_record(offset, header)) {
    if (header.hash != hash) continue;
    found = offset;
    size = header.size;
  }
  if (size == 0) return std::nullopt;
  void* const bytes =
      ::mmap(nullptr, size, PROT_READ, MAP_SHARED | MAP_POPULATE, file.get(), found);
  if (bytes == MAP_FAILED) return std::nullopt;
  RecordReader record({static_cast<const char*>(bytes), size},
                      std::shared_ptr<void>(bytes, [size](void* each) { ::munmap(each, size); }));
  record.take<RecordHeader>();
  return record.take_text() == key ? std::optional(std::move(record)) : std::nullopt;
}

void StartFile::add(std::string_view key, const RecordWriter& record) const {
  RecordWriter head;
  head.put(RecordHeader());
  head.put_text(key);
  const RecordHeader header{std::hash<std::string_view>()(key),
                            head.bytes().size() + record.bytes().size()};
  const Descriptor file = open_locked(LOCK_EX);
  off_t end = first_record;
  for (RecordHeader each; (each = header_at(file, end)).size != 0;) end = next_record(end, each);
  if (static_cast<std::uint64_t>(end) + header.size > size_max) end = first_record;
  if (::ftruncate(file.get(), end) == 0 && write_all_at(file, head.bytes(), end) &&
      write_all_at(file, record.bytes(), end + std::ssize(head.bytes()))) {
    write_all_at(file, {reinterpret_cast<const char*>(&header), sizeof header}, end);
  }
}

// Many restarts have a time of their own. Their records would fill the file, which would then begin
// anew and lose the useful ones too. But a key that recurs would cost a further cold start, so the
// rule applies only when room is scarce. A wrong answer does no harm, so this needs no lock.
bool StartFile::admits(std::string_view key) const {
  const Descriptor file(::open(path_.c_str(), O_RDWR | O_CLOEXEC));
  if (std::cmp_less(::lseek(file.get(), 0, SEEK_END), size_max / 4 * 3)) return true;
  const std::size_t hash = std::hash<std::string_view>()(key);
  const auto place = static_cast<off_t>(hash % (first_record / sizeof hash) * sizeof hash);
  std::size_t noted = 0;
  if (::pread(file.get(), &noted, sizeof noted, place) == sizeof noted && noted == hash)
    return true;
  write_all_at(file, {reinterpret_cast<const char*>(&hash), sizeof hash}, place);
  return false;
}

}  // namespace bruit::sandbox

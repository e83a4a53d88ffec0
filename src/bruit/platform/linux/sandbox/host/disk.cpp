#include "bruit/platform/linux/sandbox/host/disk.h"

#include <fcntl.h>
#include <sys/stat.h>

#include <algorithm>

#include "bruit/platform/linux/sandbox/throw_error.h"

namespace bruit::platform::sandbox {
namespace {

bool is_deleted(const Descriptor& file) {
  struct stat status {};
  return ::fstat(file.get(), &status) != 0 || status.st_nlink == 0;
}

}  // namespace

off_t Disk::follow_truncation(File& file) {
  const off_t size = ::lseek(file.descriptor.get(), 0, SEEK_END);
  for (auto write = file.writes.rbegin(); write != file.writes.rend(); ++write) {
    if (write->size_before <= size) break;
    write->size_before = size;
  }
  return size;
}

bool Disk::note_write(ino_t inode, const std::string& path, std::optional<off_t> offset,
                      std::size_t size) {
  if (!files_.contains(inode)) {
    std::erase_if(files_, [](const auto& entry) { return is_deleted(entry.second.descriptor); });
    Descriptor descriptor(::open(path.c_str(), O_RDWR | O_CLOEXEC));
    if (!descriptor.is_open()) return false;
    files_[inode].descriptor = std::move(descriptor);
  }
  File& file = files_[inode];
  Write write{.number = writes_++, .size_before = follow_truncation(file)};
  if (offset && *offset >= 0 && *offset < write.size_before) {
    write.offset = *offset;
    std::string& bytes = write.bytes_before;
    bytes.resize(std::min<std::size_t>(size, write.size_before - *offset));
    if (::pread(file.descriptor.get(), bytes.data(), bytes.size(), *offset) < 0) return false;
  }
  file.writes.push_back(std::move(write));
  return true;
}

void Disk::complete(const Sync& sync) {
  for (auto next = files_.begin(); next != files_.end();) {
    std::deque<Write>& writes = next->second.writes;
    const bool is_covered = sync.inode == 0 || sync.inode == next->first;
    while (is_covered && !writes.empty() && writes.front().number < sync.writes) writes.pop_front();
    next = writes.empty() ? files_.erase(next) : std::next(next);
  }
}

std::size_t Disk::cut_power() {
  std::size_t count = 0;
  for (auto& [inode, file] : files_) {
    if (file.writes.empty() || is_deleted(file.descriptor)) continue;
    follow_truncation(file);
    const int descriptor = file.descriptor.get();
    for (auto write = file.writes.rbegin(); write != file.writes.rend(); ++write, ++count) {
      const std::string& bytes = write->bytes_before;
      if (::pwrite(descriptor, bytes.data(), bytes.size(), write->offset) < 0) {
        throw_error("cannot undo a write");
      }
    }
    if (::ftruncate(descriptor, file.writes.front().size_before) != 0) {
      throw_error("cannot undo a write");
    }
  }
  files_.clear();
  return count;
}

}  // namespace bruit::platform::sandbox

// Writes that are whole, and that survive a power cut. A function that fails sets errno.
#pragma once

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <filesystem>
#include <string>
#include <string_view>

#include "bruit/platform/descriptor.h"

namespace bruit::platform {

inline bool write_whole(int descriptor, std::string_view bytes) {
  while (!bytes.empty()) {
    const ssize_t written = ::write(descriptor, bytes.data(), bytes.size());
    if (written < 0 && errno != EINTR) return false;
    if (written > 0) bytes.remove_prefix(static_cast<std::size_t>(written));
  }
  return true;
}

// Makes the name of a new or renamed file durable. It succeeds where that is impossible: in a
// directory that may not be read, and on a file system that cannot sync directories.
inline bool sync_parent_directory(const std::filesystem::path& file) {
  const std::filesystem::path parent = file.has_parent_path() ? file.parent_path() : ".";
  const Descriptor directory(::open(parent.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  if (!directory.is_open()) return errno == EACCES;
  return ::fsync(directory.get()) == 0 || errno == EINVAL;
}

// Syncs an open file, and renames it from `temporary` to `target`.
inline bool rename_durably(const Descriptor& file, const std::filesystem::path& temporary,
                           const std::filesystem::path& target) {
  return ::fsync(file.get()) == 0 && std::rename(temporary.c_str(), target.c_str()) == 0 &&
         sync_parent_directory(target);
}

// Replaces `target` atomically, by way of TARGET.new. Returns the new file, which is open for
// writing at its end, or a descriptor that is not open.
inline Descriptor replace_durably(const std::filesystem::path& target, std::string_view bytes,
                                  mode_t mode) {
  const std::string temporary = target.string() + ".new";
  ::unlink(temporary.c_str());  // A file that a crash has left would keep its mode.
  Descriptor file(::open(temporary.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, mode));
  if (!file.is_open() ||
      (write_whole(file.get(), bytes) && rename_durably(file, temporary, target))) {
    return file;
  }
  const int error = errno;
  file.close();
  ::unlink(temporary.c_str());
  errno = error;
  return file;
}

}  // namespace bruit::platform

// What the parts of View need to know of a file in a layer of an overlay.
#pragma once

#include <sys/stat.h>
#include <sys/xattr.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <string>

#include "bruit/sandbox/linux/host/file_times.h"

namespace bruit::sandbox {

// It is all zeros if there is no such file.
inline struct stat status_at(const std::string& path) {
  struct stat status{};
  ::lstat(path.c_str(), &status);
  return status;
}

inline FileTime modification_of(const struct stat& file) {
  return {file.st_mtim.tv_sec, file.st_mtim.tv_nsec};
}

// The user namespace of an ordinary user has no other ids.
inline bool has_own_ids(const struct stat& file) {
  return file.st_uid == ::geteuid() && file.st_gid == ::getegid();
}

// The kernel's Documentation/filesystems/overlayfs.rst describes whiteouts and these attributes.
inline bool is_whiteout(const struct stat& upper) {
  return S_ISCHR(upper.st_mode) && upper.st_rdev == 0;
}

// The attribute stays when the file is renamed or linked. Its value may be empty.
inline bool is_copied_up(const std::string& upper) {
  constexpr std::array names{"trusted.overlay.origin", "user.overlay.origin"};
  return std::ranges::any_of(
      names, [&](const char* name) { return ::lgetxattr(upper.c_str(), name, nullptr, 0) >= 0; });
}

inline bool hides_lower_directory(const std::string& upper) {
  constexpr std::array names{"trusted.overlay.opaque", "trusted.overlay.redirect",
                             "user.overlay.opaque"};
  return std::ranges::any_of(
      names, [&](const char* name) { return ::lgetxattr(upper.c_str(), name, nullptr, 0) > 0; });
}

}  // namespace bruit::sandbox

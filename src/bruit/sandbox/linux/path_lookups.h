// Lookups by openat2(). Each returns a descriptor with O_PATH, or else sets errno.
#pragma once

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>
#include <string>

#include "bruit/sandbox/linux/filter/call_names.h"
#include "bruit/sandbox/linux/platform.h"
#include "bruit/sandbox/linux/processor/abi.h"

namespace bruit::sandbox {

// The kernel's struct open_how.
struct OpenHow {
  Word flags = 0;
  Word mode = 0;
  Word resolve = 0;
};

inline constexpr Word resolves_no_link = 0x04;  // RESOLVE_NO_SYMLINKS
inline constexpr Word resolves_in_root = 0x10;  // RESOLVE_IN_ROOT

inline Descriptor look_up(int directory, const char* path, bool follows_link, Word resolve) {
  const OpenHow how{.flags = Word(O_PATH | O_CLOEXEC | (follows_link ? 0 : O_NOFOLLOW)),
                    .resolve = resolve};
  long file = 0;
  do {  // The kernel gives up if any process renames or mounts something during a step to "..".
    file = ::syscall(openat2_number, directory, path, &how, sizeof how);
  } while (file < 0 && errno == EAGAIN);
  return Descriptor(static_cast<int>(file));
}

// It fails with ELOOP at a link that it would have to follow.
inline Descriptor open_without_links(int directory, const char* path, bool follows_link = true) {
  return look_up(directory, path, follows_link, resolves_no_link);
}

// Absolute links too stay below `root`. It fails at the links of /proc.
inline Descriptor open_in_root(const Descriptor& root, const std::string& path, bool follows_link) {
  return look_up(root.get(), path.c_str(), follows_link, resolves_in_root);
}

}  // namespace bruit::sandbox

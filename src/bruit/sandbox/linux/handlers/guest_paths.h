// Which file a path or a descriptor of a program names, wherever that file is.
#pragma once

#include <fcntl.h>
#include <sys/stat.h>

#include <optional>
#include <string>
#include <string_view>

#include "bruit/sandbox/linux/machine.h"

namespace bruit::sandbox {

struct GuestPath {
  int directory = AT_FDCWD;  // the descriptor to which a relative path refers
  std::string text{};        // If it is empty, the path names `directory` itself.
  bool follows_link = true;  // in its last component

  // The directory that holds its last component.
  GuestPath parent() const;
};

// The path in argument `index`. If `has_directory` is set, the previous argument is its directory.
GuestPath path_in(const Tracee& tracee, int index, bool has_directory, bool follows_link = true);

// The ways in which a call names its file.
using Naming = GuestPath (*)(const Tracee&);

inline GuestPath by_descriptor(const Tracee& tracee) { return {.directory = tracee.int_arg(0)}; }
inline GuestPath by_path(const Tracee& tracee) { return path_in(tracee, 0, false); }
inline GuestPath by_path_at(const Tracee& tracee) { return path_in(tracee, 1, true); }

template <int Index, bool HasDirectory = false>
GuestPath by_name(const Tracee& tracee) {
  return path_in(tracee, Index, HasDirectory, /*follows_link=*/false);
}

template <int Flags>
GuestPath by_path_with_flags(const Tracee& tracee) {
  return path_in(tracee, 1, true, (tracee.int_arg(Flags) & AT_SYMLINK_NOFOLLOW) == 0);
}

// For bind(). Its text is empty unless the address is that of a Unix socket with a path.
GuestPath by_socket_address(const Tracee& tracee);

// Whether an absolute path lies below /proc, /dev or /sys.
bool is_of_kernel(const std::string& path);

// Whether this directory of /proc has an entry for each descriptor. There, 1 is not a process.
bool has_descriptors(std::string_view directory);

// It resolves no link in `path`.
std::string absolute_path(const Tracee& tracee, int directory, const std::string& path);

// Resolves links as the kernel would for the thread: in its own mounts, and with its own
// /proc/self. Returns nothing if the lookup fails, and errno then tells why.
std::optional<struct stat> status_of(const Machine& machine, const Thread& thread,
                                     const GuestPath& path);

// The same for an O_PATH descriptor of the file, which is closed if the lookup fails.
Descriptor open_guest_path(const Machine& machine, const Tracee& tracee, const GuestPath& path);

// The absolute path without links, as the program sees it. The last component need not exist. It is
// empty if its directory does not.
std::string resolved_path(const Machine& machine, const Tracee& tracee, GuestPath path);

// What open(), openat(), openat2() and creat() have in common.
struct OpenCall {
  explicit OpenCall(const Tracee& tracee);

  GuestPath path(const Tracee& tracee) const;
  // The same call with other flags.
  Registers with_flags(Machine& machine, const Thread& thread, int other) const;

  bool has_directory = false;
  int flags = 0;
};

}  // namespace bruit::sandbox

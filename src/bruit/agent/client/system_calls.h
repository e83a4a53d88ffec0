// What the clients need around system calls: owned descriptors, whole writes and error messages.
#pragma once

#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <stdexcept>
#include <string>
#include <system_error>

#include "bruit/platform/descriptor.h"
#include "bruit/platform/durable_files.h"

namespace bruit::agent {

using platform::Descriptor;
using platform::sync_parent_directory;
using platform::write_whole;

// Returns a file without a name in memory, which also works in a container whose root is read-only.
// The descriptor is closed if the system has no such files.
inline Descriptor open_memory_file() {
#ifdef MFD_CLOEXEC
  return Descriptor(::memfd_create("bruit-agent", 0));
#else
  return Descriptor();
#endif
}

inline std::string last_error() { return std::generic_category().message(errno); }

// The shell creates the file of a redirection, usually for all users to read. If they have access,
// the file keeps only the permissions in `kept`. Throws std::runtime_error.
inline void close_output_to_others(mode_t kept) {
  struct stat status{};
  if (::fstat(STDOUT_FILENO, &status) != 0 || !S_ISREG(status.st_mode)) return;
  if ((status.st_mode & S_IRWXO) == 0 || ::fchmod(STDOUT_FILENO, status.st_mode & kept) == 0)
    return;
  throw std::runtime_error("cannot close the output file to other users: " + last_error() +
                           ". Write to a file of your own");
}

}  // namespace bruit::agent

// Finds open descriptors without a system call that lists them. Internal to this module.
#pragma once

#include <fcntl.h>
#include <unistd.h>

namespace bruit::platform {

// Calls `visit` for the open descriptors from `first` on. Async-signal-safe. The limit on
// descriptors can be in the millions, but they are allocated lowest first, so the scan ends after a
// long run of unused numbers.
template <typename Visit>
void for_each_descriptor(int first, Visit visit) {
  constexpr int unused_run_max = 1024;
  int last_open = first;
  for (int descriptor = first; descriptor - last_open < unused_run_max; ++descriptor) {
    if (::fcntl(descriptor, F_GETFD) == -1) continue;
    last_open = descriptor;
    visit(descriptor);
  }
}

inline void set_close_on_exec(int descriptor) { ::fcntl(descriptor, F_SETFD, FD_CLOEXEC); }

}  // namespace bruit::platform

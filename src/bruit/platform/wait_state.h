// What a process is waiting for, as the kernel sees it. `--skip-waiting` depends on it.
#pragma once

#include <sys/types.h>

#include <cstdint>

namespace bruit::platform {

// The state of several threads or processes is the maximum of their states.
enum class WaitState : std::uint8_t {
  input,    // The process does nothing until input arrives.
  busy,     // The process is computing or exiting.
  timer,    // The process wakes up by itself within 20 s.
  unknown,  // The process cannot be inspected.
};

// Returns whether wait_state() can tell `input` from `timer`. The POSIX implementation cannot: it
// reports `busy` or `unknown`.
bool can_observe_waiting();

// Returns the state of a descendant of the caller, with all its threads and children. A timeout of
// more than 20 s counts as none, because language runtimes wake up for housekeeping. A zombie
// counts as waiting for input, so the caller must check whether its own child has ended. On Linux,
// a call costs about 15 system calls for a single thread, and otherwise about 40 per thread.
WaitState wait_state(pid_t process);

}  // namespace bruit::platform

// The types with which a user looks into a sandbox (sandbox.h).
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <string>

namespace bruit::sandbox {

// A guest is a user's command in a sandbox. It has the caller's own stdin, stdout and stderr.
enum class Guest : std::uint8_t {
  none,
  in_background,  // If the caller's stdin is a terminal, the guest's stdin is empty instead.
  in_foreground   // It takes the terminal on the caller's stdin, and the caller must take it back.
};

// What a guest's job in the foreground waits for. All are false unless it waits for the user.
struct UserWait {
  bool for_input = false;
  bool for_output = false;  // The reader of the caller's stdout or stderr is slow.
  bool for_more = false;    // It also waits for a socket or a timer.
};

struct ProcessEntry {
  pid_t id = 0;  // as the programs of the sandbox see it
  pid_t real_id = 0;
  std::string command{};
  std::string program{};  // the path of its executable, as the sandbox sees it
  std::string link{};     // a path by which the caller can read that file while the process exists
  int crash = 0;          // the signal of which it is about to die, after Tracer::halt_at_crashes()
};

}  // namespace bruit::sandbox

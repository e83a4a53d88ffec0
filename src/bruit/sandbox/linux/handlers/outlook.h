// What a waiting call would report, as the tracer can tell without resuming its thread.
//
// The tracer polls its own copies of the thread's descriptors. A thread with nothing to report then
// stays before its call, and no repetition of that call costs a stop. The call is not even repeated
// until one of its own descriptors has changed.
#pragma once

#include <cstdint>

#include "bruit/sandbox/linux/machine.h"

namespace bruit::sandbox {

enum class Outlook : std::uint8_t {
  unknown,  // The thread must make the call without blocking.
  nothing,  // Its memory is as the call would have left it.
  ready,    // The call returns at once.
};

// Each of these concerns the call at which the thread is stopped. All are `unknown` for descriptors
// that the tracer cannot copy: before Linux 5.6, in a process that is not dumpable, or if the
// tracer has few descriptors left. With the result `nothing`, they may set Thread::awaited.
Outlook outlook_of_poll(Machine& machine, Thread& thread);
Outlook outlook_of_select(Machine& machine, Thread& thread);
Outlook outlook_of_epoll(Machine& machine, Thread& thread);
Outlook outlook_of_read(Machine& machine, Thread& thread);
Outlook outlook_of_child_wait(Machine& machine, Thread& thread);
Outlook outlook_of_signal_wait(Machine& machine, Thread& thread);

// Call this when the thread is parked.
void watch_awaited_files(Machine& machine, const Thread& thread);

// Tells which parked threads a change does not concern. It is valid until a thread runs.
class Lookout {
 public:
  explicit Lookout(const Machine& machine);

  // If it returns true, a repetition of the thread's call would only park the thread again.
  bool sees_nothing_for(const Thread& thread) const;

 private:
  bool is_unchanged(const AwaitedFile& file) const;

  const Machine& machine_;
  bool has_unusual_sockets_;
};

// The tracer's own descriptor for the same open file. It is closed if the tracer has too many.
Descriptor copy_descriptor(Process& process, int descriptor);

}  // namespace bruit::sandbox

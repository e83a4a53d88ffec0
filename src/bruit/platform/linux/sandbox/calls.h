// The system calls that the sandbox intercepts, and their handlers.
#pragma once

#include <span>
#include <vector>

#include "bruit/platform/linux/sandbox/machine.h"

namespace bruit::platform::sandbox {

// A handler emulates the call, parks the thread, or returns Next::run to let the kernel run it.
struct CallRule {
  long number;
  Next (*handler)(Machine&, Thread&);
};

// One file defines each group.
std::vector<CallRule> wait_rules();
std::vector<CallRule> file_rules();
std::vector<CallRule> time_rules();
std::vector<CallRule> process_rules();

// All groups together.
std::span<const CallRule> call_rules();

// Handles the call at which the filter has stopped the thread.
Next handle_call(Machine& machine, Thread& thread);

// Reads a timespec, or a timeval if `unit` is a microsecond. A null address means `never`.
Nanos read_time(const Tracee& tracee, Word address, Nanos unit = Nanos(1));
// The opposite. Does nothing at a null address.
void write_time(const Tracee& tracee, Word address, Nanos time, Nanos unit = Nanos(1));

// Parks a thread whose call had nothing to report. `outside` names what it waits for if that is not
// part of the sandbox, in which case the call is also repeated at short intervals.
Next await_change(Machine& machine, Thread& thread, Deadline deadline, long timeout_result,
                  const char* outside = nullptr);

}  // namespace bruit::platform::sandbox

// Finds the signals that are about to end a process, and lists the processes for a debugger.
#pragma once

#include <vector>

#include "bruit/sandbox/linux/machine.h"

namespace bruit::sandbox {

// Call this before a signal is delivered. It counts a crash, and returns whether that has halted
// the sandbox.
bool halts_at_crash(Machine& machine, Thread& thread, int signal);

// The threads of a process that have not ended. One that has crashed comes first.
std::vector<const Thread*> live_threads_of(const Machine& machine, pid_t pid);
std::vector<ProcessEntry> process_entries_of(const Machine& machine);

}  // namespace bruit::sandbox

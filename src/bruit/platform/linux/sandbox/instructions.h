// CPU instructions that would let a program see real time or real randomness.
//
// The kernel makes rdtsc fault. It cannot do that for rdrand and rdseed, which libstdc++ uses for
// std::random_device, so they are replaced with a privileged instruction in that library's code.
//
// Both faults raise SIGSEGV. If the thread blocks that signal, the kernel first unblocks it and
// resets its handler. The sandbox therefore always keeps a handler installed, whose loss shows that
// both must be restored.
#pragma once

#include <string>

#include "bruit/platform/linux/sandbox/machine.h"

namespace bruit::platform::sandbox {

// A part of a file in the memory of a process.
struct Mapping {
  Word address = 0;
  Word offset = 0;
  Word size = 0;
};

// Whether a link in /proc leads to libstdc++.
bool is_cpp_library(const std::string& link);

// Does nothing unless the ELF file at `path` contains std::random_device.
void trap_random_instructions(Machine& machine, const Tracee& tracee, const std::string& path,
                              const Mapping& mapping);

// What the kernel gets in place of the program's action for SIGSEGV.
SignalAction real_fault_action(const SignalAction& wanted);
// Installs that action, in a thread that is stopped outside a call.
void install_fault_action(Machine& machine, const Thread& thread);

// Emulates the instruction at which `signal` has stopped the thread. Returns false if it is none of
// the above, in which case the signal belongs to the program.
bool emulate_instruction(Machine& machine, const Thread& thread, int signal);

}  // namespace bruit::platform::sandbox

// The descriptors through which a recorded process reads its inputs (tape_inputs.h).
//
// A puppet skips those reads. It opens such a file only if the file is still open at a call that
// the puppet makes, and it moves to the right position only when that can matter.
#pragma once

#include <vector>

#include "bruit/sandbox/linux/machine.h"
#include "bruit/sandbox/linux/warm/puppets.h"

namespace bruit::sandbox {

// Whether a puppet can skip this call of the thread, because it only uses such a descriptor.
bool only_uses_input(const Machine& machine, Thread& thread, const Tracee& call);
// Call this if the puppet does skip it.
void note_skipped_use(Process& process, const Tracee& call);

// Adds what the puppet must do before it can make this call, which has not run yet.
void catch_up_with_inputs(Process& process, const Tracee& call, CallList& list);
// Adds what the puppet must do before it becomes a program.
void seek_in_inputs(const Process& process, const Tracee& tracee, CallList& list);

// The descriptor that the puppet's next open() returns.
Word first_free_descriptor(const Process& process, const Tracee& tracee);

}  // namespace bruit::sandbox

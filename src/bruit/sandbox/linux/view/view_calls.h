// The calls in which private files (view.h) differ from the machine's.
#pragma once

#include <optional>

#include "bruit/sandbox/linux/machine.h"

namespace bruit::sandbox {

// Whether the thread's call changes a private file, and cannot block. Pass its result to the next.
bool may_fail_in_view(const Machine& machine, const Thread& thread);
// Call this before such a call runs. Throws TooManyChanges.
void lift_limits_of_view(const Machine& machine, const Thread& thread);
// Notes an error that the machine's files would not have caused. Throws TooManyChanges.
void note_error_of_view(Machine& machine, const Thread& thread, long result);

// For getdents() and getdents64(). Other programs change the machine's /tmp all the time, so a
// listing of it has only the host's own entries. Returns nothing for any other directory.
std::optional<Next> list_private_tmp(Machine& machine, Thread& thread);

}  // namespace bruit::sandbox

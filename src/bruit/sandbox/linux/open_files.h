// What a descriptor of a program refers to. The kernel is asked, and the answers are cached.
#pragma once

#include <sys/stat.h>
#include <sys/time.h>

#include <optional>
#include <string>

#include "bruit/sandbox/linux/machine.h"

namespace bruit::sandbox {

// An invalid descriptor is plain, so that the kernel reports the error.
OpenFile open_file_of(const Machine& machine, Thread& thread, int descriptor);
// Its access mode and status flags. open_file_of() must have found the descriptor open.
Word flags_of_file(Thread& thread, int descriptor);

bool is_named_pipe(const std::string& path);

// Call this when the thread's call changes a property of the open file in its first argument. Any
// process may share that file.
void forget_open_file(Machine& machine, Thread& thread);

// An option of level SOL_SOCKET of the call's descriptor, which open_file_of() has found to be a
// socket. An int is in `tv_sec`. Returns nothing if the kernel was asked in place of the call,
// which the caller must then repeat.
std::optional<timeval> socket_option(Machine& machine, Thread& thread, int name);

}  // namespace bruit::sandbox

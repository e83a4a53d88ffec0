// What a guest needs beyond a second program: job control, and a caller that knows when it waits
// for the user.
#pragma once

#include <sys/stat.h>

#include "bruit/sandbox/linux/machine.h"

namespace bruit::sandbox {

// Whether the file is the stdin, the stdout or the stderr of this process.
bool is_stream_of_caller(const struct stat& file);

// Handles TIOCGPGRP and TIOCSPGRP, with virtual ids.
Next on_job_control(Machine& machine, Thread& thread);

// These are Sandbox::user_wait() and Sandbox::note_user().
UserWait user_wait_of(const Machine& machine);
void wake_guest(Machine& machine);

}  // namespace bruit::sandbox

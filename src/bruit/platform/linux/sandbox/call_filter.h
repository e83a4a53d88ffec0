// The seccomp filter that selects the system calls at which a thread stops for the tracer.
#pragma once

#include <linux/filter.h>

#include <vector>

namespace bruit::platform::sandbox {

// Stops the calls that wait, tell the time, return random bytes or process ids, or may end the wait
// of another thread. FUTEX_WAKE and writes to stdout and stderr run at full speed.
std::vector<sock_filter> make_call_filter();

}  // namespace bruit::platform::sandbox

// The seccomp filter that selects the system calls at which a thread stops for the tracer.
#pragma once

#include <linux/filter.h>

#include <cstdint>
#include <vector>

#include "bruit/sandbox/linux/launch.h"

namespace bruit::sandbox {

// The event message of a stop at a call that is harmless, but shows or changes the times of a file,
// or asks whether a file is a terminal.
inline constexpr std::uint32_t quiet_call = 1;
// That of a stop at any other harmless call, which only the recorder of a tape needs.
inline constexpr std::uint32_t silent_call = 2;

// Stops every call that is not known to be harmless or absent (call_classes.h). Some frequent calls
// are harmless with certain arguments, such as FUTEX_WAKE and writes to stdout and stderr.
// It also stops the calls that have a rule of a host (calls.h).
std::vector<sock_filter> make_call_filter(const LaunchOptions& options);

}  // namespace bruit::sandbox

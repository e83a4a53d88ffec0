// The memory that each system call reads and writes, which a puppet (tape.h) must have too.
//
// The tracee of each function has entered its call.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "bruit/sandbox/linux/handlers/guest_paths.h"
#include "bruit/sandbox/linux/handlers/transfer.h"

namespace bruit::sandbox {

// False for a call that no puppet may make, because its buffers or its effects are unknown.
bool has_known_buffers(const Tracee& call);
std::vector<Buffer> input_buffers_of(const Tracee& call);
// The files that the call names by a path. All of these follow links.
std::vector<GuestPath> paths_named_by(const Tracee& call);
// Call this when it has returned `result`, which is no error.
Word hash_of_outputs(const Tracee& call, long result);

// The bytes of the buffer, up to the first page that cannot be read.
std::string readable_bytes_of(const Tracee& tracee, Buffer buffer);

}  // namespace bruit::sandbox

// Starts a program as a traced child process, with pipes for its standard streams.
#pragma once

#include <sys/types.h>

#include <string>
#include <vector>

#include "bruit/platform/descriptor.h"

namespace bruit::platform::sandbox {

struct Launched {
  pid_t pid = 0;
  // The tracer's ends, which do not block.
  Descriptor input;
  Descriptor output;
  Descriptor errors;
};

// Returns when the child is stopped at its PTRACE_EVENT_EXEC. Throws std::system_error if execve()
// fails, and std::runtime_error if anything else does.
Launched launch(std::vector<std::string> command, const std::string& directory);

// Whether launch() can turn off address randomisation.
bool can_fix_addresses();

}  // namespace bruit::platform::sandbox

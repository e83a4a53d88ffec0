// Writes the core file of a process whose threads the tracer has stopped.
#pragma once

#include "bruit/sandbox/linux/machine.h"

namespace bruit::sandbox {

// As Sandbox::write_core(). The file has all memory but the unchanged pages of the program and its
// libraries, and holes in place of the pages of zeros. Its ids are virtual, as those in the
// process's memory are.
void write_core_file(const Machine& machine, pid_t pid, int descriptor);

}  // namespace bruit::sandbox

// The libraries of a process, which a debugger needs beside its core file.
#pragma once

#include <string>
#include <vector>

#include "bruit/sandbox/inspection.h"

namespace bruit::sandbox {

struct Library {
  std::string name{};  // as the dynamic linker has recorded it; it may be relative, or have links
  std::string link{};  // a path by which the caller can read the file while the process exists
};

// The process must be stopped. The list is empty for a static program, and lacks a library that the
// caller can no longer read.
std::vector<Library> libraries_of(const ProcessEntry& process);

}  // namespace bruit::sandbox

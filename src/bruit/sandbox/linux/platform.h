// The names of the platform that the whole sandbox uses.
#pragma once

#include <string>

#include "bruit/platform/descriptor.h"
#include "bruit/platform/files.h"
#include "bruit/platform/linux/proc_file.h"

namespace bruit::sandbox {

using platform::Descriptor;
using platform::entries_of;
using platform::field_of;
using platform::proc_directory;
using platform::read_proc_file;
using platform::state_in;

// A path by which this process reaches its open file.
inline std::string own_link_of(const Descriptor& file) {
  return platform::path_of_descriptor(file.get());
}

}  // namespace bruit::sandbox

// What the clients need around system calls: owned descriptors, whole writes and error messages.
#pragma once

#include <unistd.h>

#include <cerrno>
#include <string>
#include <string_view>
#include <system_error>
#include <utility>

#include "bruit/platform/descriptor.h"

namespace bruit::agent {

using platform::Descriptor;

inline bool write_whole(int descriptor, std::string_view bytes) {
  return bytes.empty() ||
         std::cmp_equal(::write(descriptor, bytes.data(), bytes.size()), bytes.size());
}

inline std::string last_error() { return std::generic_category().message(errno); }

}  // namespace bruit::agent

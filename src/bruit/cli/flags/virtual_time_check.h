// Refuses a flag that needs virtual time on a system where the sandbox does not work.
#pragma once

#include <CLI/Error.hpp>
#include <string>

#include "bruit/sandbox/sandbox.h"
#include "bruit/workbench/options/virtual_time_error.h"

namespace bruit::cli {

// Throws CLI::ValidationError, which names `flag` and the cause.
inline void require_virtual_time(const std::string& flag) {
  if (const auto obstacle = sandbox::sandbox_obstacle()) {
    throw CLI::ValidationError(workbench::lack_of_virtual_time(flag, *obstacle).what());
  }
}

}  // namespace bruit::cli

// --wait and --wait-durable of the commands that write.
#pragma once

#include <chrono>
#include <cstddef>

#include "bruit/agent/client/connection.h"

namespace bruit::agent {

struct WaitOptions {
  std::size_t members = 0;
  bool is_durable = false;
  std::chrono::nanoseconds timeout{};
};

// Waits for copies of the connection's writes. Reports a failure, and returns the exit status.
int await_copies(Connection& connection, const WaitOptions& wait);

}  // namespace bruit::agent

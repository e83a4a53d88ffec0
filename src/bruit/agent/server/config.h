// The settings of `bruit-agent run`.
#pragma once

#include <chrono>
#include <cstddef>
#include <optional>
#include <string>

#include "bruit/mesh/options.h"

namespace bruit::agent {

struct Config {
  mesh::Options mesh;
  std::string socket;
  std::string client_listen;  // Empty: no TCP listener for clients.
  std::string password_file;
  std::string metrics_listen;  // Empty: no HTTP listener.
  std::size_t clients_max = 0;
  std::chrono::nanoseconds client_timeout{};
  bool is_in_memory = false;  // exactly if `mesh.data_dir` is empty
  bool refuses_flushes = false;
  bool leaves_on_stop = false;
  std::optional<std::chrono::nanoseconds> handover_timeout;
};

}  // namespace bruit::agent

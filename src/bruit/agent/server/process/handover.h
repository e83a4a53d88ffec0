// Handover: makes an agent leave the cluster before it stops, and decides how long it waits.
#pragma once

#include <boost/asio/steady_timer.hpp>
#include <chrono>

#include "bruit/agent/server/config.h"
#include "bruit/agent/server/listener.h"
#include "bruit/mesh/mesh.h"

namespace bruit::agent {

class Handover {
 public:
  // Starts to leave. It stops `context` when the agent has left or gives up. Both references
  // outlive the last run of `context`.
  Handover(asio::io_context& context, mesh::Mesh& mesh, const Config& config);

  // Logs what is left, unless the handover has ended.
  void give_up();
  bool has_given_up() const { return has_given_up_; }

 private:
  void watch_progress();

  asio::io_context& context_;
  mesh::Mesh& mesh_;
  asio::steady_timer timer_;
  bool has_ended_ = false;
  bool has_timed_out_ = false;
  bool has_given_up_ = false;
  std::chrono::steady_clock::time_point began_ = std::chrono::steady_clock::now();
};

}  // namespace bruit::agent

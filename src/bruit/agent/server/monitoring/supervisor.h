// What the agent tells its supervisor and its log about its start.
#pragma once

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <chrono>
#include <string>
#include <string_view>

#include "bruit/mesh/mesh.h"

namespace bruit::agent {

// Implements the protocol of sd_notify(3): one datagram to the socket that systemd names.
void notify_supervisor(boost::asio::io_context& context, std::string_view message);

// Sends READY=1 when the member has settled. In a rollout it is ready by then, and a cold start
// gets that far without its other hosts. Until the agent is ready, it reports what it waits for.
class StartReporter {
 public:
  // `mesh` lives for as long as `context` runs.
  StartReporter(boost::asio::io_context& context, const mesh::Mesh& mesh);

 private:
  using Clock = std::chrono::steady_clock;

  void check();
  void report_wait(const std::string& reason);

  boost::asio::io_context& context_;
  const mesh::Mesh& mesh_;
  boost::asio::steady_timer timer_;
  Clock::time_point report_at_;
  std::string reported_;
  bool has_sent_ready_ = false;
};

}  // namespace bruit::agent

#include "bruit/agent/server/monitoring/supervisor.h"

#include <fmt/format.h>

#include <boost/asio/local/datagram_protocol.hpp>
#include <boost/asio/post.hpp>
#include <cstdlib>
#include <utility>

#include "bruit/agent/protocol/text.h"
#include "bruit/agent/server/listener.h"
#include "bruit/agent/server/log.h"
#include "bruit/agent/server/monitoring/reports.h"

namespace bruit::agent {
namespace {

constexpr std::chrono::milliseconds start_check_interval{20};
constexpr std::chrono::seconds settled_check_interval{1};
constexpr std::chrono::seconds start_report_delay{1};  // a usual start is over before that
constexpr std::chrono::seconds start_report_interval{5};

}  // namespace

void notify_supervisor(asio::io_context& context, std::string_view message) {
  const char* const variable = std::getenv("NOTIFY_SOCKET");
  if (variable == nullptr || *variable == '\0') return;
  std::string path = variable;
  if (path.front() == '@') path.front() = '\0';
  try {
    using Datagrams = asio::local::datagram_protocol;
    Datagrams::socket socket(context, Datagrams());
    socket.non_blocking(true);  // a supervisor that does not read must not stop the agent
    socket.send_to(asio::buffer(message), Datagrams::endpoint(path));
  } catch (const std::exception& error) {
    log_event(LogLevel::warning, fmt::format("cannot notify {}: {}", variable, error.what()));
  }
}

StartReporter::StartReporter(asio::io_context& context, const mesh::Mesh& mesh)
    : context_(context),
      mesh_(mesh),
      timer_(context),
      report_at_(Clock::now() + start_report_delay) {
  asio::post(context, [this] { check(); });
}

void StartReporter::check() {
  const mesh::Status status = mesh_.status();
  if (status.is_leaving) return;
  if (status.is_settled && !std::exchange(has_sent_ready_, true)) {
    notify_supervisor(context_, "READY=1");
  }
  if (status.is_settled && status.has_all_keys) {
    if (reported_.empty()) return;
    notify_supervisor(context_, "STATUS=");
    const std::string obstacle = reason_not_ready(status);
    log_event(LogLevel::info, obstacle.empty() ? "ready" : "started, but not ready: " + obstacle);
    return;
  }
  if (Clock::now() >= report_at_) report_wait(reason_not_ready(status));
  timer_.expires_after(has_sent_ready_ ? settled_check_interval : start_check_interval);
  timer_.async_wait([this](ErrorCode error) {
    if (!error) check();
  });
}

// A sync takes as long as the keys need, so systemd must not give the start up meanwhile.
void StartReporter::report_wait(const std::string& reason) {
  report_at_ = Clock::now() + start_report_interval;
  const bool is_new = std::exchange(reported_, reason) != reason;
  if (is_new) log_event(LogLevel::warning, "not ready: " + reason);
  if (!has_sent_ready_) {
    notify_supervisor(context_, "EXTEND_TIMEOUT_USEC=30000000\nSTATUS=" + one_line(reason));
  } else if (is_new) {
    notify_supervisor(context_, "STATUS=" + one_line(reason));
  }
}

}  // namespace bruit::agent

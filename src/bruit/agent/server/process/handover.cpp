#include "bruit/agent/server/process/handover.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "bruit/agent/server/administration.h"
#include "bruit/agent/server/log.h"

namespace bruit::agent {
namespace {

// Kubernetes kills a pod after 30 s by default.
constexpr std::chrono::seconds default_handover_timeout{25};
// It outlasts a short pause of a peer, and ends before Docker kills the agent after 10 s.
constexpr std::chrono::seconds handover_silence_max{8};
constexpr std::chrono::milliseconds handover_check_interval{100};

std::string describe_remainder(const mesh::Status& status, bool has_timed_out) {
  std::vector<std::string> parts;
  if (!status.has_handed_over_values) {
    parts.push_back(
        fmt::format("its messages (retained: {}; bytes of own messages that no other "
                    "agent has confirmed: {})",
                    status.retained_values, status.unreplicated_bytes));
  }
  if (!status.has_handed_over_keys)
    parts.push_back(fmt::format("its keys (count: {})", status.keys));
  if (parts.empty()) {
    return "no other agent has confirmed that this one has left, but it has no message or key "
           "that they lack";
  }
  return fmt::format(
      "no other agent has confirmed the handover of {}, so those that only this agent holds may "
      "be lost{}",
      fmt::join(parts, " and of "),
      has_timed_out && status.connections > 0
          ? ". An agent was still replying, so raise --handover-timeout"
          : "");
}

}  // namespace

Handover::Handover(asio::io_context& context, mesh::Mesh& mesh, const Config& config)
    : context_(context), mesh_(mesh), timer_(context) {
  mesh.async_leave(config.handover_timeout.value_or(default_handover_timeout),
                   [this](bool has_left) {
                     if (context_.stopped()) return;  // The mesh is being destroyed.
                     has_timed_out_ = !has_left;
                     if (!has_left) return give_up();
                     if (std::exchange(has_ended_, true)) return;
                     log_departure(mesh_, true);
                     context_.stop();
                   });
  if (!config.leaves_on_stop && !config.handover_timeout) watch_progress();
}

void Handover::give_up() {
  if (std::exchange(has_ended_, true)) return;
  has_given_up_ = true;
  log_event(LogLevel::warning, describe_remainder(mesh_.status(), has_timed_out_));
  context_.stop();
}

// If no other member replies, a longer wait would only delay the stop.
void Handover::watch_progress() {
  timer_.expires_after(handover_check_interval);
  timer_.async_wait([this](ErrorCode error) {
    if (error) return;
    const mesh::Duration waited = std::chrono::steady_clock::now() - began_;
    if (std::min(waited, mesh_.status().silence) >= handover_silence_max) return give_up();
    watch_progress();
  });
}

}  // namespace bruit::agent

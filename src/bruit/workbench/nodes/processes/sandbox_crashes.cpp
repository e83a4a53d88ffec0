// The part of SandboxHost that ends a program later than at once: after SIGTERM, or at a call.
#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "bruit/basics/excerpt.h"
#include "bruit/basics/signal_names.h"
#include "bruit/core/duration.h"
#include "bruit/workbench/nodes/processes/sandbox_host.h"

namespace bruit::workbench {

// Like a supervisor, it also lets a paused program continue, which could not handle the signal.
void SandboxHost::terminate(std::uint32_t index, Time now) {
  Node& node = nodes_[index];
  if (node.sandbox() == nullptr || node.has_exited) return kill(index, 0, now);
  now_ = now;
  note_in_log(index, commands_ ? "the service got " + name_of_signal(services_[index].stop_signal())
                               : "the node got SIGTERM");
  node.sandbox()->terminate();
  node.is_paused = node.restarts_after_stop = false;
  node.has_input = true;
  node.unread_since.reset();
  if (commands_) {
    commands_->on_stop(index, now);
  } else {
    node.grace_ends = std::min(node.grace_ends, now + stop_grace_period);
  }
  schedule(index);
}

bool SandboxHost::defers_restart(std::uint32_t index) {
  Node& node = nodes_[index];
  node.restarts_after_stop = node.grace_ends != Time::max();
  return node.restarts_after_stop;
}

void SandboxHost::end_stop(std::uint32_t index) {
  const bool restarts = nodes_[index].restarts_after_stop;
  note_in_log(index, nodes_[index].sandbox()->status()
                         ? "the node has ended"
                         : "the node was killed at its limit of " +
                               core::format_duration(stop_grace_period));
  kill(index, 0, now_);
  if (restarts) context_.restart_stopped(index, now_);
}

void SandboxHost::halt_before_change(std::uint32_t index, std::uint32_t change) {
  nodes_[index].changes_until_halt = change;
}

bool SandboxHost::on_change(std::uint32_t index, const sandbox::DiskChange& change) {
  Node& node = nodes_[index];
  if (node.changes_until_halt > 0 && --node.changes_until_halt == 0) {
    node.halted_at =
        excerpt(fmt::format("{} of {}", change.call, secrets_of(options_).hide(change.path)));
    return false;
  }
  disk_log_.on_change(index, change, now_);
  return true;
}

bool SandboxHost::note_halt(std::uint32_t index) {
  if (nodes_[index].halted_at.empty()) return false;
  context_.on_halt(index, now_);
  return true;
}

}  // namespace bruit::workbench

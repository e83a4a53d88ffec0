#include "bruit/workbench/nodes/simulated_host.h"

namespace bruit::workbench {

bool SimulatedNode::postpone_aside(std::uint32_t node, Packet& packet, HostContext& context,
                                   Time now) {
  if (!aside_->paused && !aside_->starting) {
    if (aside_->start_delay <= Duration::zero()) return false;
    aside_->starting = true;
    context.request_tick(node, now + std::exchange(aside_->start_delay, {}));
  }
  aside_->backlog.push_back(std::move(packet));
  return true;
}

}  // namespace bruit::workbench

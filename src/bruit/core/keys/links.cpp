#include "bruit/core/keys/links.h"

#include <algorithm>
#include <utility>

namespace bruit::core::keys {

void Links::assign(std::span<const NodeId> neighbours) {
  if (std::ranges::equal(neighbours, neighbours_)) return;
  neighbours_.assign(neighbours.begin(), neighbours.end());
  std::map<NodeId, Link> former = std::exchange(links_, {});
  for (const NodeId peer : neighbours) links_[peer] = former[peer];
}

bool Links::reset(NodeId peer) {
  const auto link = links_.find(peer);
  if (link != links_.end()) link->second = {};
  return link != links_.end();
}

void Links::on_receipt(NodeId peer, std::uint64_t covered) {
  const auto found = links_.find(peer);
  if (found == links_.end()) return;
  Link& link = found->second;
  link.awaits_receipt = false;
  if (counts_.has_issued(covered)) link = {.covered = covered};
}

Time Links::tick(Time now, std::vector<Due>& due) {
  Time next = Time::max();
  for (auto& [peer, link] : links_) {
    if (link.covered == counts_.revision() || counts_.all().empty()) continue;
    if (link.probe_at == Time::max()) {
      link.probe_at = link.covered == 0 ? now : now + timing::probe_delay;
    }
    if (now >= link.probe_at) {
      due.push_back({peer, counts_.risen_since(link.covered), link.awaits_receipt});
      link.awaits_receipt = true;
      link.probe_at = now + link.interval;
      link.interval = std::min(2 * link.interval, timing::probe_interval_max);
    }
    next = std::min(next, link.probe_at);
  }
  return next;
}

}  // namespace bruit::core::keys

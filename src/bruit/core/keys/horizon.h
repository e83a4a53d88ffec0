// Horizon: the time up to which no other member can hold a touch that this member lacks (M6).
//
// Without tombstones, a dropped value looks deleted to every peer. A member that dropped its
// expired values at once would therefore end the sessions that another member has refreshed
// meanwhile.
#pragma once

#include <algorithm>
#include <map>
#include <span>

#include "bruit/core/keys/timing.h"
#include "bruit/core/member.h"

namespace bruit::core::keys {

class Horizon {
 public:
  // A member that has gone may have left its touches with one that was covered before.
  void set_members(std::span<const NodeId> others) {
    covered_.clear();
    for (const NodeId peer : others) covered_[peer] = Time::min();
  }
  // Whether members may exist that set_members() does not list.
  void set_has_unlisted(bool has_unlisted) { has_unlisted_ = has_unlisted; }
  // This member has all that the peer had at that time.
  void on_covered(NodeId peer, Time at) {
    const auto found = covered_.find(peer);
    if (found != covered_.end()) found->second = std::max(found->second, at - timing::touch_margin);
  }

  Time at(Time now) const {
    if (has_unlisted_) return Time::min();
    for (const auto& [peer, time] : covered_) now = std::min(now, time);
    return now;
  }

 private:
  std::map<NodeId, Time> covered_;  // less the margin
  bool has_unlisted_ = false;
};

}  // namespace bruit::core::keys

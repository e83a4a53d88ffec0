#include "bruit/core/keys/readiness.h"

#include <algorithm>

#include "bruit/core/coverage_mark.h"
#include "bruit/core/keys/timing.h"

namespace bruit::core::keys {

Readiness::Readiness(bool is_complete, bool accepts_incomplete, Time start)
    : is_complete_(is_complete), accepts_incomplete_(accepts_incomplete), start_(start) {}

// The operator of a member that accepts an incomplete state has given its silent seeds up. A member
// that waits for founds_at() reports no seeds. A newcomer would otherwise become complete through
// it, and would then end that wait.
void Readiness::describe(Sender& self) const {
  self.is_complete = is_complete_;
  self.is_ready = is_ready();
  const bool is_founding = !is_settled_ && founds_at() > start_;
  self.knows_seeds = !is_complete_ && !is_founding && (!seeds_.has_silent || is_ready());
  if (self.knows_seeds) self.seeds = seeds_.members;
}

void Readiness::on_probed(NodeId peer, Time now) {
  if (!is_settled_) silent_since_.try_emplace(peer, now);
}

void Readiness::on_heard(NodeId peer, Time now) {
  if (is_settled_) return;
  if (const auto found = silent_since_.find(peer); found != silent_since_.end()) {
    found->second = now;
  }
}

void Readiness::on_caught_up(NodeId peer, bool was_ready) {
  // A ready peer may only have accepted an incomplete state.
  is_settled_ = is_settled_ || (was_ready && founds_at() == start_);
  if (!is_settled_) covered_.insert(peer);
}

void Readiness::on_covered(NodeId peer, const Sender& sender) {
  is_complete_ = is_complete_ || sender.is_complete;
  if (is_complete_) {
    seeds_of_.clear();
  } else if (sender.knows_seeds) {
    seeds_of_[peer] = sender.seeds;
  }
}

// A seed that is itself loading the state from its own seed proves nothing.
std::set<NodeId> Readiness::uncovered_seeds(NodeId self) const {
  std::set<NodeId> uncovered;
  std::set<NodeId> seen{self};
  for (std::vector<NodeId> next = seeds_.members; !next.empty();) {
    const NodeId member = next.back();
    next.pop_back();
    if (!seen.insert(member).second) continue;
    const auto known = seeds_of_.find(member);
    if (known == seeds_of_.end()) {
      uncovered.insert(member);
    } else {
      next.append_range(known->second);
    }
  }
  return uncovered;
}

std::set<NodeId> Readiness::awaited(NodeId self, std::span<const NodeId> others) const {
  std::set<NodeId> awaited = is_complete_ ? std::set<NodeId>() : uncovered_seeds(self);
  for (const NodeId other : others) {
    if (!is_settled_ && !covered_.contains(other)) awaited.insert(other);
  }
  return awaited;
}

// A new member whose seeds lead to no other member may be a former one with a new disk. It must not
// take its empty state for the whole one before its peers have had time to dial it.
Time Readiness::founds_at() const {
  if (is_readable() || seeds_.has_silent || !seeds_.members.empty()) return start_;
  return start_ + (seeds_.lead_only_to_self ? timing::settle_silence : timing::founder_wait);
}

// The members of a running cluster dial their seeds, so one whose seeds are itself waits for that.
// A long downtime makes all peers missing, and they may be the only ones with the recent keys.
Time Readiness::settles_at(std::span<const NodeId> others) const {
  const bool waits =
      seeds_.has_silent || has_unlisted_ || (seeds_.lead_only_to_self && others.empty());
  Time at = waits ? start_ + timing::settle_silence : founds_at();
  for (const NodeId other : others) {
    if (covered_.contains(other)) continue;
    const auto silent = silent_since_.find(other);
    if (silent == silent_since_.end()) return Time::max();
    at = std::max(at, silent->second + timing::settle_silence);
  }
  return at;
}

Time Readiness::conclude(NodeId self, std::span<const NodeId> others, Time now) {
  if (!is_settled_) {
    if (const Time at = settles_at(others); now < at) return at;
    BRUIT_MARK("keys.M11.settles-without-a-ready-member");
    is_settled_ = true;
  }
  is_complete_ = is_complete_ || (!seeds_.has_silent && uncovered_seeds(self).empty());
  return Time::max();
}

}  // namespace bruit::core::keys

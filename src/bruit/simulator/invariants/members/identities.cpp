#include "bruit/simulator/invariants/members/identities.h"

#include <algorithm>
#include <chrono>

namespace bruit::workbench {

void Identities::begin(const Tenure& tenure) {
  current_[tenure.node] = tenures_.size();
  tenures_.push_back(tenure);
}

void Identities::on_start(std::uint32_t node, core::NodeId id, core::Time now) {
  begin({.node = node, .id = id, .began = now});
}

void Identities::on_stop(std::uint32_t node, core::Time now) {
  tenures_[current_[node]].ended = now;
}

void Identities::on_connected(std::uint32_t node, core::Time now) {
  tenures_[current_[node]].connected = now;
}

void Identities::on_snapshot(std::uint32_t node, core::Time now) {
  saved_[node] = tenures_[current_[node]];
  saved_[node].ended = now;
}

// The process does not know of the time between the snapshot and now.
void Identities::on_revert(std::uint32_t node, core::Time now) {
  on_stop(node, now);
  Tenure tenure = saved_[node];
  if (tenure.connected) *tenure.connected += now - tenure.ended;
  tenure.ended = core::Time::max();
  begin(tenure);
}

std::optional<std::string> Identities::on_new_id(std::uint32_t node, core::NodeId id,
                                                 core::Time now) {
  // Processes compare durations on their own clocks, and cannot measure the time in transit.
  const Tenure own = tenures_[current_[node]];
  const core::Duration seniority = now - own.connected.value_or(now);
  const auto tolerance = std::chrono::seconds(2) + 2 * drift_ * seniority;
  bool has_twin = false;
  bool has_earlier_twin = false;
  for (const Tenure& other : tenures_) {
    if (other.node == node || other.id != own.id || other.ended < own.began) continue;
    has_twin = true;
    const core::Time connected = other.connected.value_or(now);
    if (connected <= own.connected.value_or(now) + tolerance) has_earlier_twin = true;
  }
  on_stop(node, now);
  begin({.node = node, .id = id, .began = now, .connected = own.connected});
  if (!has_twin) return "took a new id, but no other process had its id";
  if (!has_earlier_twin) return "took a new id, but had connected before the other process";
  return std::nullopt;
}

}  // namespace bruit::workbench

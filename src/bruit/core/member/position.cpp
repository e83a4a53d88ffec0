#include "bruit/core/member/position.h"

#include <algorithm>

namespace bruit::core {

Position whole_position(const anti_entropy::Store& log, const keys::Counts& counts) {
  Position position;
  for (const auto& [origin, row] : log.rows()) {
    position.values.push_back({origin, row.count, anti_entropy::unknown_checksum});
  }
  for (const auto& [origin, steps] : counts.all()) {
    position.key_writes.push_back({origin, steps.max()});
  }
  return position;
}

// Equal counts with different checksums are a fork, whose values this member may never get.
bool holds_values(const anti_entropy::Store& log, std::span<const roster::Prefix> values) {
  return std::ranges::all_of(values, [&](const roster::Prefix& prefix) {
    const auto* slot = log.find(prefix.origin);
    if (slot == nullptr || slot->second.count < prefix.count) return false;
    constexpr std::uint64_t unknown = anti_entropy::unknown_checksum;
    if (prefix.checksum == unknown) return true;
    const std::uint64_t own = slot->second.checksum_at(prefix.count).value_or(unknown);
    return own == prefix.checksum || own == unknown;
  });
}

bool has_stored_values(const anti_entropy::Store& log, std::span<const roster::Prefix> values) {
  return std::ranges::all_of(values, [&](const roster::Prefix& prefix) {
    return log.find(prefix.origin)->second.durable >= prefix.count;
  });
}

bool holds_key_writes(const keys::Counts& counts, std::span<const keys::Count> key_writes) {
  return std::ranges::all_of(key_writes, [&](const keys::Count& writes) {
    return counts.of(writes.origin).covers(keys::Steps(writes.count));
  });
}

}  // namespace bruit::core

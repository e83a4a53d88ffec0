#include "bruit/core/anti_entropy/publisher.h"

#include <algorithm>

#include "bruit/core/coverage_mark.h"

namespace bruit::core::anti_entropy {

// The first one and a million successors are exact as JSON numbers.
Incarnation incarnation_after(Incarnation previous, std::uint64_t random) {
  constexpr int first_bits = 52;
  constexpr int step_bits = 32;
  if (previous == unknown_incarnation) return top_bits(mix(random), first_bits) | 1;
  return std::max<Incarnation>(previous + 1 + top_bits(mix(random), step_bits), 1);
}

Entry Publisher::prepare(Value value) {
  if (writing_.empty() || writing_.back().origin != current_) {
    writing_.push_back({current_, store_.count_of(current_)});
  }
  pending_bytes_ += log_bytes(value);
  Entry entry{current_, writing_.back().end++, std::move(value)};
  pending_.push(entry);
  return entry;
}

// R4. The store has reached this link, so every member that counts the origin can supply it too.
OriginLink Publisher::link_for(NodeId node) const {
  if (latest_.node != node) return {};
  return {latest_.incarnation, store_.count_of(latest_)};
}

void Publisher::commit(Item::Source source, Time now) {
  const Entry entry = pending_.pop();
  pending_bytes_ -= log_bytes(entry.value);
  if (entry.sequence + 1 == writing_.front().end) writing_.erase(writing_.begin());
  BRUIT_CHECK(entry.sequence == store_.count_of(entry.origin));
  const OriginLink link = entry.sequence == 0 ? link_for(entry.origin.node) : OriginLink{};
  store_.add({entry, now, source, link}, now);
  store_.keep(entry.origin, entry.sequence + 1);
  latest_ = entry.origin;
}

void Publisher::withdraw() {
  pending_ = {};
  writing_.clear();
  pending_bytes_ = 0;
}

// Only a copy of this process, or an undone future of it, can have written what the peer shows.
void Publisher::observe(const Origin& origin, std::uint64_t count, std::uint64_t checksum,
                        Time now) {
  if (origin != current_) return;
  if (count <= store_.count_of(origin)) {
    const auto ours = count == 0 ? std::nullopt : store_.find(origin)->second.checksum_at(count);
    if (!ours || agree(*ours, checksum)) return;
  }
  BRUIT_MARK("rounds.R6.starts-a-new-origin");
  // Copies of one process share all their randomness, but hardly the time and the evidence too.
  const std::uint64_t entropy = mix(mix(checksum) + count) + now.time_since_epoch().count();
  do {
    current_.incarnation = incarnation_after(current_.incarnation, entropy);
  } while (store_.find(current_) != nullptr);
}

bool Publisher::is_writing(const Origin& origin) const {
  return std::ranges::contains(writing_, origin, &Writing::origin);
}

}  // namespace bruit::core::anti_entropy

// Retention: how much of the log a `rounds` node keeps.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <limits>

#include "bruit/core/time.h"
#include "bruit/core/value.h"

namespace bruit::core {

// The log drops entries in the order in which the node accepted them. A member that asks for a
// dropped entry gets a gap (Outbox::gaps). A node keeps its own entries beyond all limits until
// another member holds them. An entry that is beyond the age limit when a node receives it, or when
// its publisher learns of that, counts as half the limit old, so that it can still be read.
struct Retention {
  static constexpr Duration forever = Duration::max();
  // The limits of a finite `age_max` or `horizon`.
  static constexpr Duration longest = std::chrono::hours(24 * 3650);
  static constexpr Duration shortest_horizon = std::chrono::seconds(1);
  // What an entry counts for in addition to its value: about its overhead in memory.
  static constexpr std::size_t entry_overhead = 64;

  // Members may have different limits.
  Duration age_max = forever;
  std::size_t bytes_max = std::numeric_limits<std::size_t>::max();

  // A second limit of the age: the lower of the two applies.
  Duration horizon = forever;

  Duration age_limit() const { return std::min(age_max, horizon); }
  bool is_valid() const {
    const auto is_within = [](Duration duration, Duration least) {
      return duration == forever || (duration >= least && duration <= longest);
    };
    return is_within(age_max, Duration::zero()) && is_within(horizon, shortest_horizon);
  }
  friend bool operator==(const Retention&, const Retention&) = default;
};

// What a value counts for against Retention::bytes_max, and against a message's size limit.
inline std::size_t log_bytes(const Value& value) {
  return value.bytes().size() + Retention::entry_overhead;
}
inline std::size_t message_bytes(const Value& value) { return value.bytes().size() + 8; }

}  // namespace bruit::core

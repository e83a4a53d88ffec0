// Retention: how much of the log a `rounds` node keeps.
#pragma once

#include <chrono>
#include <cstddef>
#include <limits>

#include "bruit/core/time.h"
#include "bruit/core/value.h"

namespace bruit::core {

// The log drops entries in the order in which the node accepted them. A member that asks for a
// dropped entry gets a gap (Outbox::gaps). A node keeps its own entries beyond `age_max` and
// `bytes_max` until another member holds them.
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

  // No entry outlives the horizon, and origins expire after it. Without a horizon the version
  // vector grows with every restart of a member that publishes. It must be the same on all members,
  // and far longer than any delay of a message, pause of a process or step of the wall clock.
  Duration horizon = forever;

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

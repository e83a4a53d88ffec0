// The pace at which a node may send ahead of its schedule, rule F9 of rounds.h.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>

#include "bruit/core/strategy_options.h"
#include "bruit/core/timing.h"

namespace bruit::core::rounds {

// Returns when a node that last sent entries at `sent_at` may send more, which is `now` or later.
// Returns timing::never without an allowance. `count` is the number of members.
//
// Two RTTs bound the messages on a slow link, where sending more often gains little. They also
// lengthen the batches of an overloaded cluster, because its RTT includes its queues.
inline Time paced_departure(const RoundsOptions& options, std::uint32_t count, Duration round_trip,
                            Time sent_at, Time now) {
  if (options.message_allowance == 0) return timing::never;
  const Duration one_message = Duration(std::chrono::seconds(1)) / options.message_allowance;
  const Duration pace =
      std::max(2 * round_trip, std::int64_t{std::min(count - 1, options.fan_out)} * one_message);
  return std::max(std::min(sent_at, now) + pace, now);
}

}  // namespace bruit::core::rounds

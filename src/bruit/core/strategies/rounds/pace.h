// The pace at which a node may send ahead of its schedule, rules F9 and F12 of rounds.h.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>

#include "bruit/core/strategy_options.h"
#include "bruit/core/timing.h"

namespace bruit::core::rounds {

// The time of the allowance that one scatter takes. `count` is the number of members.
//
// `jitter` is by how much a late message exceeds the usual latency. A large one shows that hosts or
// links are short of capacity, so it lowers the allowance.
inline Duration scatter_time(const RoundsOptions& options, std::uint32_t count,
                             Duration jitter = {}) {
  const Duration one_message =
      std::max(Duration(std::chrono::seconds(1)) / options.message_allowance,
               jitter / timing::messages_per_jitter_max);
  return std::int64_t{std::min(count - 1, options.fan_out)} * one_message;
}

// Returns when a node that last sent entries at `sent_at` may send more, which is `now` or later.
// Returns timing::never without an allowance. `count` is the number of members.
//
// Two RTTs bound the messages on a slow link, where sending more often gains little. They also
// lengthen the batches of an overloaded cluster, because its RTT includes its queues.
inline Time paced_departure(const RoundsOptions& options, std::uint32_t count, Duration round_trip,
                            Time sent_at, Time now, Duration jitter = {}) {
  if (options.message_allowance == 0) return timing::never;
  const Duration pace = std::max(2 * round_trip, scatter_time(options, count, jitter));
  return std::max(std::min(sent_at, now) + pace, now);
}

// F12. The pace alone would delay each entry that happens to follow another closely. After a load
// it is also far too long, because only new messages correct the RTTs that included the queues.
//
// Every member gets all entries, so each keeps its own account for the whole cluster. An entry is
// charged whether it waits or not, so a busy cluster does not alternate between the two ways.
class QuietAccount {
 public:
  // Charges `entries`, and returns whether they may leave at once. `round_trip` is the latest RTT.
  bool admits(const RoundsOptions& options, std::uint32_t count, std::size_t entries,
              Duration round_trip, Time now) {
    if (options.message_allowance == 0) return false;
    constexpr std::size_t debt_max = 3 * timing::quiet_burst;
    const Duration price = std::max(scatter_time(options, count), timing::quiet_interval_min);
    const auto cost = static_cast<std::int64_t>(std::min(entries, debt_max));
    paid_at_ =
        std::min(std::max(paid_at_, now) + cost * price, now + std::int64_t{debt_max} * price);
    return paid_at_ <= now + timing::quiet_burst * price &&
           round_trip <= options.budget.worst / timing::quiet_budget_fraction;
  }

 private:
  Time paid_at_ = Time::min();  // when the allowance will have covered all that was charged
};

}  // namespace bruit::core::rounds

// QueueWatch: whether a rise of the latency may come from a queue, rule F10 of rounds.h.
//
// A longer route and a queue look alike in one sample, but call for opposite plans. On a longer
// route, more messages keep the budget. In a queue they add to the delay, which calls for still
// more messages, and the cluster stays congested long after the cause has gone. Time tells the two
// apart: while the cluster sends little, a queue drains and a route stays.
#pragma once

#include <algorithm>
#include <chrono>

#include "bruit/core/strategy_options.h"
#include "bruit/core/timing.h"

namespace bruit::core::rounds {

// Soft state: any contents are safe. Tests overwrite it.
struct QueueWatch {
  // Every latency that was observed since `level_since` was near `level`.
  Duration level{};
  Time level_since = timing::never;  // never before the first observation
  bool would_start_pushes = false;   // at the latest observation
  // The latency has exceeded the hint or called for pushes, and has not been steady since.
  bool suspects_queue = false;

  // `latency` is the estimate of one hop. `starts_pushes`: the nodes do not push, but the plan for
  // that latency does. Pushes multiply the traffic, so even a slight rise must last to cause them.
  void observe(Duration latency, bool starts_pushes, const RoundsOptions& options, Time now) {
    const auto tolerance = [&](Duration around) {
      return std::max(around / timing::steady_fraction,
                      options.budget.worst / timing::steady_budget_fraction);
    };
    if (level_since == timing::never || std::chrono::abs(latency - level) > tolerance(level) ||
        (starts_pushes && !would_start_pushes)) {
      level = latency;
      level_since = now;
    }
    would_start_pushes = starts_pushes;
    const bool is_steady = now - level_since >= timing::steady_time;
    const bool is_high = latency > options.latency_hint + tolerance(options.latency_hint);
    suspects_queue = !is_steady && (suspects_queue || is_high || starts_pushes);
  }
};

}  // namespace bruit::core::rounds

#include "bruit/core/strategy_options.h"

namespace bruit::core {

bool is_valid(const RoundsOptions& options) {
  const auto is_interval = [](Duration duration) {
    return duration > Duration::zero() && duration <= longest_option;
  };
  return is_interval(options.budget.worst) && is_interval(options.budget.median) &&
         is_interval(options.sweep_interval) &&
         is_interval(options.confirmation_interval.value_or(longest_option)) &&
         (options.latency_hint == Duration::zero() || is_interval(options.latency_hint)) &&
         options.fan_out >= 1 && options.message_size_max >= 1 && options.log_limit >= 1 &&
         options.listed_origins_max >= 1 && options.retention.is_valid();
}

Duration sweep_interval_of(const RoundsOptions& options) { return options.sweep_interval; }

Duration convergence_bound(const RoundsOptions& options, std::uint32_t count,
                           std::uint32_t diameter) {
  const Duration interval = sweep_interval_of(options);
  const std::uint64_t intervals = (std::uint64_t{count} + 1) * diameter;
  if (intervals > static_cast<std::uint64_t>(Duration::max() / interval)) return Duration::max();
  return static_cast<std::int64_t>(intervals) * interval;
}

}  // namespace bruit::core

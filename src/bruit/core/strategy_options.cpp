#include "bruit/core/strategy_options.h"

#include <algorithm>

#include "bruit/core/timing.h"

namespace bruit::core {

Duration sweep_interval_of(const RoundsOptions& options) {
  return std::min(options.sweep_interval, options.retention.horizon / timing::sweeps_per_horizon);
}

Duration convergence_bound(const RoundsOptions& options, std::uint32_t count,
                           std::uint32_t diameter) {
  const Duration interval = sweep_interval_of(options);
  const std::uint64_t intervals = (std::uint64_t{count} + 1) * diameter;
  if (intervals > static_cast<std::uint64_t>(Duration::max() / interval)) return Duration::max();
  return static_cast<std::int64_t>(intervals) * interval;
}

}  // namespace bruit::core

// Options of a simulation that make no sense are refused in words for people.
#pragma once

#include <chrono>
#include <stdexcept>
#include <string>
#include <string_view>

#include "bruit/core/time.h"
#include "bruit/workbench/options/test_options.h"

namespace bruit::simulation {

// Far beyond any use, and far from where nanoseconds overflow.
inline constexpr core::Duration longest_time = std::chrono::hours(24 * 365);

inline void require(bool condition, std::string_view what) {
  if (!condition) throw std::invalid_argument("simulation: " + std::string(what));
}

inline void require_probability(double value, std::string_view name) {
  require(value >= 0 && value <= 1, std::string(name) + " is a probability; expected 0 to 1");
}

inline void require_latency(core::Duration latency) {
  require(latency >= core::Duration::zero() && latency <= workbench::longest_latency,
          "latency: expected 0 to 1 hour");
}

}  // namespace bruit::simulation

// What the live page asks for: a cluster, its load, its network and its faults, as JSON.
#pragma once

#include <cstdint>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

#include "bruit/simulator/simulation.h"

namespace bruit::serve {

// What is wrong with what the page asked for.
class LiveRequestError : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

// Bounds, so that an answer comes in a second or two.
inline constexpr std::uint32_t live_nodes_max = 100;
inline constexpr double live_seconds_max = 120;
inline constexpr double live_operations_max = 20'000;

struct LiveRequest : workbench::SimulationOptions {
  std::vector<std::string> omitted_faults;  // those of "own_faults" that this scene cannot have
};

// Reads {"nodes": 25, "rate": 100, "seconds": 20, "latency_ms": 100, "distribution": "constant",
// "network": "ideal", "strategy": "rounds", "max_latency_ms": 600, "median_latency_ms": 400,
// "flush_ms": 200, "seed": 1, "faults": "none", "schedule": "...", "own_faults": ["...", ...]}.
// All are optional. "faults" is "none", "partition" or "chaos"; a schedule (scenario_text.h) takes
// its place. The own faults (own_faults.h) are added to either. Throws LiveRequestError that names
// the member and says what was expected.
LiveRequest parse_live_request(std::string_view json);

}  // namespace bruit::serve

// The frontier for the live page: what strategies cost on one load against how late they are, and
// the bound that no protocol can beat.
#pragma once

#include <string>

#include "bruit/simulator/simulation.h"

namespace bruit::serve {

// Runs the strategy of `options` once for each of its settings, without faults, for as long as a
// cost needs to settle; the length of the load and the budget in `options` do not count. Latency is
// from the acknowledgement of a value to when the last node shows it, for the worst value of a run.
//
//     {"strategy": "rounds",
//      "points": [{"setting_ms": 105,         the worst budget, or the batch timeout; or missing
//                  "latency_ms": 100, "msgs_per_op": 12}, ...],
//      "bound": [{"latency_ms": 100, "msgs_per_op": 12}, ...]}      lower_bound.h
//
// Where latencies vary, a message may be quicker than the mean, and there is no bound.
std::string run_frontier(const workbench::SimulationOptions& options);

}  // namespace bruit::serve

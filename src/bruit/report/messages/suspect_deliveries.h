// Selects the irregular deliveries that a short view of a run shows.
#pragma once

#include <chrono>
#include <cstddef>
#include <vector>

#include "bruit/report/run_record.h"

namespace bruit::workbench::report {

// A log line that follows a delivery within this time is the receiver's reaction to it.
inline constexpr Duration reaction_time = std::chrono::milliseconds(1);

// The `count` deliveries before the end of the run's failure that most probably explain it, as
// ascending positions in RunRecord::irregular_deliveries. Heartbeats are never among them.
//
// Those that carry an operation that the verdict names are preferred, then those to which the
// receiver reacted in its log, then those that were overtaken, and then those nearest in time to
// what the verdict names. O(n log n) in the deliveries and the log.
std::vector<std::size_t> suspect_deliveries(const RunRecord& record, std::size_t count);

}  // namespace bruit::workbench::report

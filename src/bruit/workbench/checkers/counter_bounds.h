// Checks every read of a counter against the additions that can have taken effect by then.
#pragma once

#include <string>
#include <vector>

#include "bruit/workbench/history/history.h"

namespace bruit::workbench {

// Whether any read is marked :final? true, as in Maelstrom's eventually consistent counters.
bool has_final_read_phase(const History& history);

// Returns one sentence for each successful read that is out of bounds. A read never includes an
// addition that failed or that began after the read completed. If the history has a final read
// phase, earlier reads may be stale and omit any addition. Otherwise, as in Jepsen's counter test,
// a read must include every addition that was acknowledged before it began.
//
// `history` has passed check_counter() without an exception. Linear in the history.
std::vector<std::string> check_counter_bounds(const History& history);

}  // namespace bruit::workbench

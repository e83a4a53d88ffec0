// The checker of a counter that starts at 0. Source: jepsen/checker.clj, counter.
#pragma once

#include <vector>

#include "bruit/checkers/check_result.h"
#include "bruit/checkers/counter/counter_bounds.h"

namespace bruit::workbench::jepsen {

// Every read lies within the bounds of counter_bounds.h, and none may be stale. Unlike
// Jepsen's checker, it accepts negative additions. Throws as find_read_bounds() does.
CheckResult check_counter_reads(const History& history);

// The picture of these reads.
ReadTotals totals_of(const std::vector<BoundedRead>& reads);

}  // namespace bruit::workbench::jepsen

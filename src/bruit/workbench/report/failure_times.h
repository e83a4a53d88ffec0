// Finds the moments at which a run went wrong, so that a story can show the messages around them.
#pragma once

#include <cstddef>
#include <vector>

#include "bruit/workbench/report/run_record.h"

namespace bruit::workbench::report {

// Returns up to `count_max` times since the start of the load: those of the operations that the
// verdict names, or else of those that the checker's result lists. Empty for a valid run.
std::vector<Duration> failure_times(const RunRecord& record, std::size_t count_max);

}  // namespace bruit::workbench::report

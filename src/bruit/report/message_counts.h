// The messages of a run by type, which explain a missed limit on their number.
#pragma once

#include <string>

#include "bruit/report/run_record.h"

namespace bruit::workbench::report {

// A table of the types, the most frequent first. It is empty unless the run has missed the limit of
// its challenge on messages per operation.
std::string describe_excess_messages(const RunRecord& record);

}  // namespace bruit::workbench::report

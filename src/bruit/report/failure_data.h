// Writes the part of a page's data that shows the failure of a run, and the lines of its logs.
#pragma once

#include "bruit/report/json_object.h"
#include "bruit/report/run_record.h"

namespace bruit::workbench::report {

// Times are in microseconds since the load began. A node is its position in the record, or -1.
void write_failure_data(JsonObject& page, const RunRecord& record);

}  // namespace bruit::workbench::report

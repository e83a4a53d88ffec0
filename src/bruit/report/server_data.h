// What the page shows of a run with sockets: its connections, and the logs of its servers.
#pragma once

#include "bruit/report/json_object.h"
#include "bruit/report/run_record.h"

namespace bruit::workbench::report {

// Reads the files in the run's directory. Writes nothing for a run without them.
void write_server_data(JsonObject& page, const RunRecord& record);

}  // namespace bruit::workbench::report

// What the network did to the messages, as data of the report's page.
#pragma once

#include "bruit/report/json_object.h"
#include "bruit/report/run_record.h"

namespace bruit::workbench::report {

// Adds the members "irregular" (irregular_deliveries.h), "cuts" and "stalls" (cut_links.h).
void write_network_data(JsonObject& page, const RunRecord& record);

}  // namespace bruit::workbench::report

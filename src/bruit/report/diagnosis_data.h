// Writes a diagnosis into the data of the page, for web/summary.js, register.js and bank.js.
#pragma once

#include "bruit/report/diagnosis.h"
#include "bruit/report/json_object.h"
#include "bruit/report/run_record.h"

namespace bruit::workbench::report {

// Adds the members "check", "registers" and "banks". Their size is bounded whatever the length of
// the history, apart from the results.
void write_diagnosis(JsonObject& page, const Judgement& diagnosis, const RunRecord& record);

}  // namespace bruit::workbench::report

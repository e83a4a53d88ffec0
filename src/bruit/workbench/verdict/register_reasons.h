// The reasons (reasons.h) against a history of registers.
#pragma once

#include "bruit/workbench/history/edn.h"
#include "bruit/workbench/history/speakers.h"
#include "bruit/workbench/verdict/reasons.h"

namespace bruit::workbench {

// `result` is the map of checkers/lin_kv.h, which has the checker's own words.
Sentences register_reasons(const Edn& result, const Speakers& speakers);

}  // namespace bruit::workbench

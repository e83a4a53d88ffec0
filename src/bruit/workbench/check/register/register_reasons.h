// The reasons (reasons.h) against a history of registers.
#pragma once

#include "bruit/workbench/check/check_result.h"
#include "bruit/workbench/history/speakers.h"

namespace bruit::workbench {

Sentences register_reasons(const CheckResult& result, const History& history,
                           const Speakers& speakers);

}  // namespace bruit::workbench

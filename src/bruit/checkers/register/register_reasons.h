// The reasons (reasons.h) against a history of registers.
#pragma once

#include "bruit/checkers/check_result.h"
#include "bruit/checkers/history/speakers.h"

namespace bruit::workbench {

Sentences register_reasons(const CheckResult& result, const History& history,
                           const Speakers& speakers);

}  // namespace bruit::workbench

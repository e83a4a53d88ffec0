// Why values that were added are not listed: workloads broadcast and g-set.
#pragma once

#include "bruit/checkers/reasons.h"
#include "bruit/checkers/set/set_full.h"

namespace bruit::workbench {

// Empty for a valid history. Linear in what reads list.
Sentences set_reasons(const SetFullResult& result, const History& history,
                      const Speakers& speakers);

}  // namespace bruit::workbench

// The candidates with which a test of a few aimed faults is shrunk.
#pragma once

#include <vector>

#include "bruit/workbench/hunt/hunt_case.h"

namespace bruit::workbench {

// `test` without one of its several faults, and then with faults that end sooner.
std::vector<HuntCase> with_milder_faults(const HuntCase& test);

}  // namespace bruit::workbench

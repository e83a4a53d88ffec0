// Checks the linearizability of one object against a model (model.h).
#pragma once

#include <cstdint>

#include "bruit/checkers/check_result.h"
#include "bruit/checkers/register/model.h"

namespace bruit::workbench {

// `object` has the operations, their labels and their values, of which the first is the initial
// one. Returns the verdict, with the picture of a violation and Knossos's keys in the map. The
// caller adds the reasons.
CheckResult check_model(Model& model, KeyResult object, const History& history,
                        std::uint64_t work_max = LinearizabilityLimits().depth_first_work);

}  // namespace bruit::workbench

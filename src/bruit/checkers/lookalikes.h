// Lookalikes: workloads that share the names of their operations with a register or a set, but mean
// something else, such as versioned registers or Jepsen's long-fork and monotonic.
#pragma once

#include <string>

#include "bruit/checkers/keying.h"

namespace bruit::workbench {

// Each returns an error message about the values that do not have the usual form, or nothing.
std::string describe_register_lookalike(const KeyedHistory& history);
std::string describe_set_lookalike(const KeyedHistory& history);

}  // namespace bruit::workbench

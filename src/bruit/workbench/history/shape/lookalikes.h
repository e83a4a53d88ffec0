// Lookalikes: workloads that share the names of their operations with a register or a set, but mean
// something else, such as versioned registers or Jepsen's long-fork and monotonic.
#pragma once

#include <string>

#include "bruit/workbench/history/history.h"
#include "bruit/workbench/history/shape/any_workload.h"

namespace bruit::workbench {

// Returns a clause on the values that do not have the form of `inferred`, or nothing. Throws what
// find_keying() throws.
std::string describe_foreign_values(const History& history, AnyWorkload inferred);

}  // namespace bruit::workbench

// Refused operations: Maelstrom accepts a run in which one operation of each kind succeeded, and
// its checkers learn little or nothing from the others.
#pragma once

#include <functional>
#include <span>

#include "bruit/workbench/options/test_options.h"
#include "bruit/workbench/warnings/conduct.h"
#include "bruit/workbench/warnings/programs/client_calls.h"

namespace bruit::workbench {

// Adds Conduct::mostly_refused and Conduct::final_read_refused. Calls of the load for which
// `may_be_due_to_fault` returns true are not counted.
void find_refused_operations(Workload workload, std::span<const ClientCall> calls,
                             const std::function<bool(const ClientCall&)>& may_be_due_to_fault,
                             Findings& findings);

}  // namespace bruit::workbench

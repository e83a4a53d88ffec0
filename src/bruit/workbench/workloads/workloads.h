// Workloads: all of them, by name.
#pragma once

#include <memory>

#include "bruit/checkers/history/history.h"
#include "bruit/workbench/options/test_options.h"
#include "bruit/workbench/workloads/workload_rules.h"

namespace bruit::workbench {

// The rules of options.workload for one test. Both arguments outlive them; values are interned in
// `elements`.
std::unique_ptr<WorkloadRules> make_workload(const TestOptions& options, ElementTable& elements);

}  // namespace bruit::workbench

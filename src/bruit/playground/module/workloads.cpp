// The playground spreads values and does nothing else. This takes the place of
// workbench/workloads/workloads.cpp and workbench/check/table.cpp, which would bring all other
// workloads and their checkers along.
#include "bruit/workbench/workloads/workloads.h"

#include "bruit/core/check.h"
#include "bruit/workbench/check/table.h"
#include "bruit/workbench/workloads/broadcast.h"

namespace bruit::workbench {

std::unique_ptr<WorkloadRules> make_workload(const TestOptions& options, ElementTable& elements) {
  BRUIT_CHECK(options.workload == Workload::broadcast);
  return std::make_unique<BroadcastRules>(elements);
}

CheckResult check_history(Workload, const History&, std::string_view) {
  BRUIT_CHECK(false);
  return {};
}

Sentences reasons_of(Workload, const CheckResult&, const History&, const Speakers&) {
  BRUIT_CHECK(false);
  return {};
}

}  // namespace bruit::workbench

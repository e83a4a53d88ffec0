#include "bruit/workbench/runs/store_estimate.h"

#include <algorithm>
#include <cmath>

#include "bruit/basics/figures.h"
#include "bruit/workbench/faults/scenario.h"

namespace bruit::workbench {
namespace {

double expected_operation_count(const TestOptions& options) {
  if (options.faults.scenario != nullptr && options.faults.scenario->operations) {
    return static_cast<double>(options.faults.scenario->operations->size());
  }
  if (!options.load.only_operations.empty())
    return static_cast<double>(options.load.only_operations.size());
  return options.load.rate * seconds_of(options.load.time_limit);
}

}  // namespace

StoreEstimate estimate_store_size(const TestOptions& options) {
  // Rounded from stored runs.
  constexpr double history_bytes_per_operation = 300;
  constexpr double trace_bytes_per_operation = 100;
  const double operations = expected_operation_count(options);
  StoreEstimate estimate{.history_bytes = history_bytes_per_operation * operations,
                         .trace_bytes = trace_bytes_per_operation * operations,
                         .is_quadratic = options.load.workload == Workload::broadcast ||
                                         options.load.workload == Workload::g_set};
  if (!estimate.is_quadratic) return estimate;
  // Half of the operations add a value. The others return half of all values on average, which only
  // history.edn lists.
  const double values = operations / 2;
  const double values_read = values * (values / 2 + options.load.concurrency);
  const double digits = std::ceil(std::log10(std::max(values, 10.0)));
  estimate.history_bytes += values_read * (digits + 1);
  return estimate;
}

}  // namespace bruit::workbench

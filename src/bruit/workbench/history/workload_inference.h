// Infers the workload of a history from its operations.
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "bruit/workbench/options/options.h"

namespace bruit::workbench {

// The values of :f that the checker of `workload` understands.
std::span<const std::string_view> operations_of(Workload workload);

// Reads the file once and returns the only workload that fits its operations. Throws HistoryError
// if the file cannot be read, or if no workload or several workloads fit. The message then lists
// the operations that were found.
Workload infer_workload(const std::string& path);

}  // namespace bruit::workbench

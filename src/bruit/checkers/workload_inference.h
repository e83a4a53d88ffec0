// Infers the workload of a history from its operations.
#pragma once

#include <string>

#include "bruit/checkers/checker.h"

namespace bruit::workbench {

// Reads the file once and returns the only workload that fits its operations. Sets and counters get
// Maelstrom's names here. Throws HistoryError if the file cannot be read, or if no workload or
// several workloads fit. The message then lists the operations that were found.
const Checker& infer_workload(const std::string& path, const Renaming& renamed);

}  // namespace bruit::workbench

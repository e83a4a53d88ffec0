// Finds the messages with which nodes passed on the operations that a verdict names.
#pragma once

#include <cstddef>
#include <set>

#include "bruit/report/failure.h"
#include "bruit/report/run_record.h"

namespace bruit::workbench::report {

// Positions in RunRecord::messages. For each operation of the failure, they are the
// first few messages between nodes that contain all the values of the client's request. No protocol
// is assumed: the values may stand in any fields. Linear in the messages.
std::set<std::size_t> carriers_of_operations(const RunRecord& record, const Failure& failure);

}  // namespace bruit::workbench::report

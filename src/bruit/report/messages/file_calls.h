// The changes and syncs of an application's files, as events of its record.
#pragma once

#include <vector>

#include "bruit/report/run_record.h"
#include "bruit/workbench/record/disk_records.h"

namespace bruit::workbench::report {

// For RunRecord::file_calls. Equal calls of a host at one instant are one entry.
std::vector<FileCall> file_calls_of(const DiskObservations& disks, const RunRecord& record);

// The ascending positions in RunRecord::file_calls that a short view shows. These are the last
// calls before the first fault and the first ones after it, of the host that it strikes. If it
// strikes none, they are those of all services between `from` and `to`.
std::vector<std::size_t> file_calls_near_fault(const RunRecord& record, Duration from, Duration to);

}  // namespace bruit::workbench::report

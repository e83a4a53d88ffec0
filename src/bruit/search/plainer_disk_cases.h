// What to try once a test with a power cut or a broken disk has failed, so that its finding names
// only the losses that matter. The operations of the test are listed.
#pragma once

#include <span>
#include <vector>

#include "bruit/search/hunt_case.h"
#include "bruit/workbench/record/disk_records.h"

namespace bruit::workbench {

// `from` with its first crash inside an earlier one of its `syncs`, the earliest first, and without
// the operations between the two. To remove only operations would move the syncs away from the
// crash.
std::vector<HuntCase> with_earlier_crash(const HuntCase& from, std::span<const SyncRecord> syncs);

// The boldest first: without `tear`, with less `undo`, with some of the `damaged` files spared, and
// with a disk that is usual again sooner. Every chain of these changes ends.
std::vector<HuntCase> with_plainer_disk_faults(const HuntCase& from,
                                               std::span<const DamagedFile> damaged);

// `from` with longer disk faults, the longest first, if it has many operations. A fault of one call
// misses that call once an earlier operation is removed.
std::vector<HuntCase> with_longer_disk_faults(const HuntCase& from);

// Shrinking can arrive at a test that a correct program fails. The first function recognises one
// that must not run, and the second repairs another.
bool is_fair(const HuntCase& test);
void drop_unfair_expectations(HuntCase& test);

}  // namespace bruit::workbench

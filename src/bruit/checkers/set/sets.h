// The checkers of a set that clients add to and read. Source: jepsen/checker.clj, set and set-full.
#pragma once

#include <cstdint>

#include "bruit/checkers/check_result.h"
#include "bruit/checkers/counter/counter_bounds.h"

namespace bruit::workbench::jepsen {

// `set`: the read that succeeded last has every acknowledged value, and no value that was never
// added. The verdict is unknown without such a read. Throws std::invalid_argument if that read
// returned no collection.
CheckResult check_final_read(const History& history);

// What a read of a value means that no client tried to add.
enum class UnexpectedValues : std::uint8_t { are_ignored, are_errors };

// `set-full`: no value is lost, in the sense of set_full.h. Throws as check_set_full()
// does. Stale reads are errors with Jepsen's option :linearizable?.
CheckResult check_all_reads(const History& history, UnexpectedValues unexpected_values,
                            StaleReads stale_reads);

// Whether at most one read succeeded, and that read began after all additions and did not return
// nil.
bool has_only_a_final_read(const History& history);

}  // namespace bruit::workbench::jepsen

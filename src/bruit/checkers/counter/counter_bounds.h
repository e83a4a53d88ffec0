// Checks every read of a counter against the additions that can have taken effect by then.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "bruit/checkers/history/history.h"

namespace bruit::workbench {

// Whether any read is marked :final? true, as in Maelstrom's eventually consistent counters.
bool has_final_read_phase(const History& history);

// An integer of 64 bits, also if a database driver returned it as 5.0 or 5M.
std::optional<std::int64_t> whole_number_of(const Edn& value);

struct BoundedRead {
  std::size_t completed = 0;  // a position in History::ops
  std::int64_t lower = 0;
  std::int64_t value = 0;  // nil counts as 0
  std::int64_t upper = 0;

  bool fits() const { return value >= lower && value <= upper; }
};

enum class StaleReads : std::uint8_t { are_allowed, are_errors };

// Returns each successful read with its bounds. A read never includes an addition that failed or
// that began after the read completed. Unless it may be stale, it includes every addition that was
// acknowledged before it began. Linear in the history.
//
// Throws std::invalid_argument for an addition or a result that is no integer, and if a sum does
// not fit in 64 bits.
std::vector<BoundedRead> find_read_bounds(const History& history, StaleReads stale_reads);

// "process 1 read 7 (index 3), but the additions up to that point allow only 2 to 4"
std::string describe(const BoundedRead& read, const History& history);

}  // namespace bruit::workbench

// smaller_cases: what to try next once a test has failed.
#pragma once

#include <cstddef>
#include <set>
#include <span>
#include <vector>

#include "bruit/search/hunt_case.h"

namespace bruit::workbench {

// Tests with something less than `from`, the smallest first: fewer faults, nodes, operations or
// clients, simpler operations, less time or latency. Empty if nothing can go. The operations of
// `from` are listed, here and below.
std::vector<HuntCase> smaller_cases(const HuntCase& from);

// `test` with those of its operations that each of `smaller` has too: what can go by itself can
// often go together. Those that differ from `from` in more than their operations do not count, nor
// those that would leave nothing. Those that take the least away stand first.
HuntCase without_each(HuntCase test, const HuntCase& from, std::span<const HuntCase> smaller);

// Whether `test` is `whole` but for operations that are left out.
bool is_part_of(const HuntCase& test, const HuntCase& whole);

// So many operations can be followed by eye.
inline constexpr std::size_t few_operations = 6;

// `test` with so many of its operations, the nearest to the beginning of a fault; the last ones if
// it has no fault. Takes time quadratic in them.
HuntCase around_faults(HuntCase test);

// Parts of `test` that keep the operations which a verdict names: the interval that they span, the
// same with the first operation of each client, and all that precedes the last fault. `invoked` has
// their times, and the last of them ended at `end`. Returns none for a test that is small or long.
std::vector<HuntCase> near_named_operations(const HuntCase& test, const std::set<Duration>& invoked,
                                            Duration end);

}  // namespace bruit::workbench

// shorter_cases: what to try in place of a long test (draw_case.h).
//
// A long test has hundreds of events, and nearly any change gives its elections another course. So
// the candidates remove much at once, above all what cannot have mattered: the end, and other keys.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "bruit/search/hunt_case.h"

namespace bruit::workbench {

// The operations of `from` are listed. Some of the candidates may equal it.
std::vector<HuntCase> shorter_cases(const HuntCase& from);

// `test` without what begins after `failed_at`. It runs in the same way up to that moment. Returns
// nothing if that removes no operation or fault, or every operation. Its operations are listed.
std::optional<HuntCase> cut_off_after(const HuntCase& test, Duration failed_at);

// The candidates that are most likely to fail: beginnings of the test, its last phases with several
// seeds, and single keys. All are lighter than `from`, which is a long test.
std::vector<HuntCase> beginnings_of(const HuntCase& from);
std::vector<HuntCase> endings_of(const HuntCase& from);
std::vector<HuntCase> with_one_key(const HuntCase& from);

}  // namespace bruit::workbench

// Durations and sizes as people write them on command lines and in files: 200ms, 1h30m, 1.5MiB.
//
// Both parsers ignore blanks and the case of units, and throw std::invalid_argument with a text
// that says what was expected. A number is decimal, with no sign and no exponent.
#pragma once

#include <chrono>
#include <cstddef>
#include <stdexcept>
#include <string>
#include <string_view>

namespace bruit::core {

// Returns the standard spelling of a unit of time (ns, us, ms, s, min, h or d), such as "min" for
// "m" or "Minutes". Returns an empty string if `word` is not a unit.
std::string_view standard_time_unit(std::string_view word);

// Reads numbers with units, from the longest unit to the shortest. A lone number has the unit
// `bare_unit`; if that is empty, only 0 needs no unit. Exact to the nanosecond; at most about 292
// years.
std::chrono::nanoseconds parse_duration(std::string_view text, std::string_view bare_unit = {});

// The exact text that parse_duration() reads back, in the unit that people would take: 200ms, 1.5s,
// 2min, 0s. Not for negative ones.
std::string format_duration(std::chrono::nanoseconds duration);

// Reads a number of bytes, rounded down. kB, MB, GB and TB are powers of 1,000, and KiB, MiB, GiB
// and TiB powers of 1,024. At most a quarter of the range of std::size_t.
std::size_t parse_size(std::string_view text);

}  // namespace bruit::core

// Helpers that accept words and durations as people type them. Header-only, because the node
// programs parse flags without linking the workbench.
#pragma once

#include <algorithm>
#include <array>
#include <chrono>
#include <stdexcept>
#include <string>
#include <string_view>
#include <utility>

#include "bruit/core/duration.h"

namespace bruit::workbench {

// Removes ASCII white space from both ends.
constexpr std::string_view trim(std::string_view text) {
  constexpr std::string_view blanks = " \t\r\n";
  text.remove_prefix(std::min(text.find_first_not_of(blanks), text.size()));
  return text.substr(0, text.find_last_not_of(blanks) + 1);
}

// Converts ASCII letters to lower case and leaves all other bytes unchanged.
inline std::string ascii_lower(std::string_view text) {
  std::string result(text);
  for (char& c : result) {
    if (c >= 'A' && c <= 'Z') c = static_cast<char>(c - 'A' + 'a');
  }
  return result;
}

// Returns true if `text` consists of digits and decimal points only.
constexpr bool is_bare_number(std::string_view text) {
  return !text.empty() && text.find_first_not_of("0123456789.") == std::string_view::npos;
}

// Returns the spelling that core::parse_duration() accepts for a time unit ("SEC" gives "s"), or
// an empty string if `word` is not a unit. "m" is not a unit, because it could mean min or ms.
inline std::string_view standard_time_unit(std::string_view word) {
  using Spelling = std::pair<std::string_view, std::string_view>;
  constexpr std::array<Spelling, 15> spellings{{{"ns", "ns"},
                                                {"us", "us"},
                                                {"\xC2\xB5s", "us"},
                                                {"\xCE\xBCs", "us"},
                                                {"ms", "ms"},
                                                {"msec", "ms"},
                                                {"milliseconds", "ms"},
                                                {"s", "s"},
                                                {"sec", "s"},
                                                {"secs", "s"},
                                                {"seconds", "s"},
                                                {"min", "min"},
                                                {"mins", "min"},
                                                {"minutes", "min"},
                                                {"h", "h"}}};
  const std::string lower = ascii_lower(word);
  for (const auto& [spelling, unit] : spellings) {
    if (spelling == lower) return unit;
  }
  return {};
}

// Parses a duration such as "200ms", "1.5 S" or ".5sec". A number without a unit has the unit
// `bare_unit`, or is rejected if that is empty. Throws std::invalid_argument.
inline std::chrono::nanoseconds parse_typed_duration(std::string_view text,
                                                     std::string_view bare_unit = {}) {
  text = trim(text);
  const std::string_view number = text.substr(0, text.find_first_not_of("0123456789."));
  const std::string_view written_unit = trim(text.substr(number.size()));
  const std::string_view unit = written_unit.empty() ? bare_unit : standard_time_unit(written_unit);
  if (number.empty() || unit.empty()) return core::parse_duration(text);
  return core::parse_duration((number.front() == '.' ? "0" : "") + std::string(number) +
                              std::string(unit));
}

}  // namespace bruit::workbench

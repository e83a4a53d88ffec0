// The flags that a finding may have. None of them names a program, a file or a variable, so a
// finding from somebody else runs nothing. Errors are std::invalid_argument.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "bruit/search/hunt_case.h"

namespace bruit::workbench {

// Splits a line at its blanks, and "--flag=value" at its equals sign.
std::vector<std::string> split_flags(std::string_view line);

// flags_of(test), and --skip-waiting for HuntTime::usual.
std::vector<std::string> recorded_flags_of(const HuntCase& test);
// The inverse, without the schedule. A long test gets `time_scale`.
HuntCase parse_case_flags(std::span<const std::string> words, Duration time_scale);
// The same for the test of an application.
HuntCase parse_application_flags(std::span<const std::string> words,
                                 std::vector<std::string> hosts);

[[noreturn]] void refuse_flag(std::string_view word);
// Removes the value of `flag` from the front of `rest`.
const std::string& take_value(const std::string& flag, std::span<const std::string>& rest);

// The value of --check-at. A bare number counts seconds.
Duration parse_check_time(const std::string& text);
// Reads a whole number from `least` to `most`.
std::uint64_t parse_count(std::string_view text, std::uint64_t least, std::uint64_t most);

}  // namespace bruit::workbench

// The flags that a finding may have. None of them names a program, a file or a variable, so a
// finding from somebody else runs nothing. Errors are std::invalid_argument.
#pragma once

#include <array>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "bruit/search/hunt_case.h"

namespace bruit::workbench {

struct SearchFlag {
  std::string_view name;
  bool has_value = false;
};
// The flags of `bruit hunt` that define a search, apart from its seed and its bounds.
inline constexpr std::array<SearchFlag, 18> search_flags{{{"--workload", true},
                                                          {"--challenge", true},
                                                          {"--kinds", true},
                                                          {"--node-count", true},
                                                          {"--exact-node-count", true},
                                                          {"--consistency-models", true},
                                                          {"--strict", false},
                                                          {"--no-complete", false},
                                                          {"--fail-on", true},
                                                          {"--ignore", true},
                                                          {"--no-initial-sync", false},
                                                          {"--event-limit", true},
                                                          {"--real-time", false},
                                                          {"--skip-waiting", false},
                                                          {"--sockets", false},
                                                          {"--subnet", true},
                                                          {"--check-repeat", false},
                                                          {"--date", true}}};

// Splits a line at its blanks, and "--flag=value" at its equals sign.
std::vector<std::string> split_flags(std::string_view line);

// Checks that `words` are only `search_flags` with their values. It does not interpret the values.
void check_search_flags(std::span<const std::string> words);

// The flags of a search without each "--date" and its value.
std::vector<std::string> without_date_flag(std::vector<std::string> words);

// flags_of(test), and --skip-waiting for HuntTime::usual.
std::vector<std::string> recorded_flags_of(const HuntCase& test);
// The inverse, without the schedule. A long test gets `time_scale`.
HuntCase parse_case_flags(std::span<const std::string> words, Duration time_scale);
// The same for the test of an application.
HuntCase parse_application_flags(std::span<const std::string> words,
                                 std::vector<std::string> hosts);

// The value of --check-at. A bare number counts seconds.
Duration parse_check_time(const std::string& text);
// Reads a whole number from `least` to `most`.
std::uint64_t parse_count(std::string_view text, std::uint64_t least, std::uint64_t most);

}  // namespace bruit::workbench

// The date at which the wall clocks of a test in virtual time start.
#pragma once

#include <chrono>
#include <string>
#include <string_view>

namespace bruit::workbench {

using Date = std::chrono::sys_seconds;

// The range leaves room for the steps of a clock, which stays between 1970 and 2190.
inline constexpr Date date_min = std::chrono::sys_days(std::chrono::year(1971) / 1 / 1);
inline constexpr Date date_max =
    std::chrono::sys_days(std::chrono::year(2150) / 1 / 1) - std::chrono::seconds(1);

// The first whole hour after `now`. Certificates that were made before `now` are valid then.
Date next_whole_hour(std::chrono::system_clock::time_point now = std::chrono::system_clock::now());

// Reads "2027-03-01", "2027-03-01T12:00[:00][Z|+01:00]" with a T or a space, or "now", which means
// next_whole_hour(now). A date without a zone is in UTC. Throws std::invalid_argument, whose text
// quotes `text`, for any other form and for a date outside the range.
Date parse_date(std::string_view text,
                std::chrono::system_clock::time_point now = std::chrono::system_clock::now());

// As in "2027-03-01T12:00:00Z", which parse_date() reads.
std::string format_date(Date date);

}  // namespace bruit::workbench

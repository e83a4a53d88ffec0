#include "bruit/workbench/runs/moment.h"

#include <fmt/format.h>

#include <chrono>
#include <stdexcept>
#include <string>

#include "bruit/basics/excerpt.h"
#include "bruit/core/duration.h"

namespace bruit::workbench {

TestMoment parse_moment(std::string_view text) {
  using Kind = TestMoment::Kind;
  constexpr std::string_view setup = "setup";
  constexpr std::chrono::milliseconds printed_unit(1);
  constexpr std::chrono::hours time_max(24 * 365);
  if (text == "fault") return {Kind::fault};
  if (text == "check-failed") return {Kind::check_failed};
  if (text == "crash") return {Kind::crash};
  if (text == "end") return {Kind::end};
  const bool is_in_setup = text.starts_with(setup);
  std::string time(text.substr(is_in_setup ? setup.size() : 0));
  std::erase(time, ' ');
  TestMoment moment{is_in_setup ? Kind::setup_time : Kind::time};
  try {
    moment.from = moment.to = core::parse_duration(time);
  } catch (const std::invalid_argument&) {
    throw std::invalid_argument(
        fmt::format("\"{}\" is not a valid moment. Give a time with its unit, such as 1.544s, or "
                    "one of fault, check-failed, crash and end",
                    excerpt(text)));
  }
  if (moment.from > time_max) throw std::invalid_argument("no test lasts for more than a year");
  if (moment.from % printed_unit == core::Duration::zero()) {
    moment.to += printed_unit - core::Duration(1);
  }
  return moment;
}

}  // namespace bruit::workbench

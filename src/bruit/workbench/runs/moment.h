// TestMoment: a point of a test, as a user names it with --at.
#pragma once

#include <cstdint>
#include <string_view>

#include "bruit/core/time.h"

namespace bruit::workbench {

struct TestMoment {
  enum class Kind : std::uint8_t {
    failure,       // where the first violation showed, or else the end
    time,          // since the start of the load
    setup_time,    // since the start of the run
    fault,         // just before the first one
    check_failed,  // just after the first attempt of the check has failed
    crash,         // just before a signal ends a process
    end
  };

  Kind kind = Kind::failure;
  // The two kinds of time cover this interval, with both its ends. Findings and reports round a
  // time down to a millisecond, so such a time covers that whole millisecond.
  core::Duration from{};
  core::Duration to{};
};

// Reads "fault", "check-failed", "crash", "end", or a time such as "1.544 s", "1544ms" or
// "setup 0.2s". Throws std::invalid_argument.
TestMoment parse_moment(std::string_view text);

}  // namespace bruit::workbench

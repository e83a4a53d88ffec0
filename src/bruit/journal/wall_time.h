// The conversion between ages and the wall-clock times that a journal stores.
//
// The clock may have been set to any time, so both directions clamp. A wrong clock gives an age of
// zero or of Retention::longest, and never an overflow.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>

#include "bruit/core/retention.h"
#include "bruit/core/time.h"

namespace bruit::journal {

using WallTime = std::int64_t;  // microseconds since 1970

// The result leaves room to subtract an age, or another result.
inline WallTime wall_time_of(std::chrono::system_clock::time_point time) {
  constexpr WallTime limit = WallTime{1} << 61;
  return std::clamp<WallTime>(time.time_since_epoch() / std::chrono::microseconds(1), -limit,
                              limit);
}

// `now` is a result of wall_time_of().
inline WallTime time_before(WallTime now, core::Duration age) {
  return now - std::clamp(age, core::Duration::zero(), core::Retention::longest) /
                   std::chrono::microseconds(1);
}

// `now` is a result of wall_time_of(), and `time` is any number.
inline core::Duration age_at(WallTime now, WallTime time) {
  const WallTime oldest = time_before(now, core::Retention::longest);
  return std::chrono::microseconds(now - std::clamp(time, oldest, now));
}

}  // namespace bruit::journal

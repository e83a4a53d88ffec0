// The clocks of core::Member. Ages and the retention must count the time of a suspend, which the
// timeouts of connections (clock_now() in limits.h) and the running time of the keys must not.
#pragma once

#include <chrono>
#include <ctime>

#include "bruit/core/time.h"

namespace bruit::mesh::detail {

#ifdef __linux__
inline constexpr clockid_t clock_with_suspends = CLOCK_BOOTTIME;
inline constexpr clockid_t clock_without_suspends = CLOCK_MONOTONIC;
#elif defined(__APPLE__)
inline constexpr clockid_t clock_with_suspends = CLOCK_MONOTONIC_RAW;
inline constexpr clockid_t clock_without_suspends = CLOCK_UPTIME_RAW;
#else
inline constexpr clockid_t clock_with_suspends = CLOCK_MONOTONIC;
inline constexpr clockid_t clock_without_suspends = CLOCK_MONOTONIC;
#endif

inline core::Time read_clock(clockid_t clock) {
  timespec time{};
  ::clock_gettime(clock, &time);
  return core::Time(std::chrono::seconds(time.tv_sec) + std::chrono::nanoseconds(time.tv_nsec));
}

inline core::Time member_now() { return read_clock(clock_with_suspends); }

// Since 1970.
inline core::Duration wall_clock_now() {
  return std::chrono::system_clock::now().time_since_epoch();
}

// The clocks of the host at one instant.
struct Clocks {
  // The readings of one instant are at most this far apart, unless the process is starved.
  static constexpr core::Duration precision = std::chrono::milliseconds(1);

  core::Time now;
  core::Duration wall;
  core::Duration suspended;  // since the host started

  // A preemption between two readings would look like a step of the wall clock, or like a suspend.
  static Clocks read() {
    for (int attempts_left = 4;; --attempts_left) {
      const core::Time before = member_now();
      const core::Duration suspended = before - read_clock(clock_without_suspends);
      const core::Duration wall = wall_clock_now();
      const core::Time now = member_now();
      if (now - before < precision || attempts_left == 0) return {now, wall, suspended};
    }
  }
};

}  // namespace bruit::mesh::detail

// The clock of core::Member. Ages and the retention must count the time of a suspend, which the
// timeouts of connections (clock_now() in limits.h) must not.
#pragma once

#include <chrono>
#include <ctime>

#include "bruit/core/time.h"

namespace bruit::mesh::detail {

inline core::Time member_now() {
#ifdef __linux__
  constexpr clockid_t clock = CLOCK_BOOTTIME;
#else
  constexpr clockid_t clock = CLOCK_MONOTONIC;  // on macOS it advances during sleep
#endif
  timespec time{};
  ::clock_gettime(clock, &time);
  return core::Time(std::chrono::seconds(time.tv_sec) + std::chrono::nanoseconds(time.tv_nsec));
}

// Since 1970.
inline core::Duration wall_clock_now() {
  return std::chrono::system_clock::now().time_since_epoch();
}

}  // namespace bruit::mesh::detail

// The timers of the keys. They affect messages and latency, but never what members end with.
#pragma once

#include <chrono>

#include "bruit/core/time.h"

namespace bruit::core::keys::timing {

// From a change to the probe that finds out whether a neighbour has it. It bounds the delay after a
// lost message, and sets the traffic of a busy link to four probes per second each way.
inline constexpr Duration probe_delay = std::chrono::milliseconds(250);
// The interval between probes that bring no progress doubles from the first to the maximum.
inline constexpr Duration probe_interval_first = std::chrono::milliseconds(250);
inline constexpr Duration probe_interval_max = std::chrono::seconds(4);

// A step of a sync is repeated after its peer has sent no byte for this long. The time doubles with
// each attempt.
inline constexpr Duration step_timeout = std::chrono::seconds(1);
// A sync ends after the maximum, or after the minimum if another peer is waiting. The minimum rises
// with each sync that ends so, until one succeeds. A slow link therefore gets through in the end.
inline constexpr int step_attempts_min = 2;
inline constexpr int step_attempts_max = 6;
// How long a member keeps a snapshot for a peer that asks for nothing.
inline constexpr Duration snapshot_life = step_timeout * (2 << step_attempts_max);

// A name may lead to this member first, and to others a moment later (M7).
inline constexpr Duration own_seed_wait = std::chrono::seconds(1);
// While keys expire, the journal records the running time this often. A crash lengthens a time to
// live by up to this much.
inline constexpr Duration running_time_interval = std::chrono::seconds(10);

}  // namespace bruit::core::keys::timing

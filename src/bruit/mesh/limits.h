// The limits of the options, and the constants of the transport with the effect of changing them.
#pragma once

#include <chrono>
#include <cstddef>

#include "bruit/core/time.h"
#include "bruit/mesh/options.h"

namespace bruit::mesh::detail {

// Returns `options` with defaults filled in and addresses in their usual form. Throws Error if an
// option is outside its limits.
Options checked(Options options);

inline core::Time clock_now() {
  return core::Time(std::chrono::steady_clock::now().time_since_epoch());
}

namespace limits {

using std::chrono::milliseconds;

// The values in one message. Larger messages speed up a catch-up over a long link, and delay the
// messages behind them on a slow one. A larger value gets a message of its own.
inline constexpr std::size_t message_bytes = std::size_t{256} << 10;
// Own values that are accepted but not durable yet. It bounds a transaction and the burst after it.
inline constexpr std::size_t unconfirmed_bytes = std::size_t{1} << 20;
// A write that takes longer makes the member refuse values and report an error. A healthy disk can
// take several seconds while it flushes the writes of other programs.
inline constexpr Duration write_timeout = std::chrono::seconds(10);
inline constexpr Duration write_poll = std::chrono::seconds(1);  // while the member stops
// How long a member dials the address of a removed one, at least. After that only seeds reunite.
inline constexpr Duration forget_after = std::chrono::hours(24 * 7);
// An idle member probes the others this often within Options::isolation_max.
inline constexpr int contacts_per_isolation = 4;
// A member that has learned its address checks this often whether the host still has it.
inline constexpr Duration address_check_interval = std::chrono::seconds(5);
// The timer is not set again to gain less than this.
inline constexpr Duration timer_slack = std::chrono::microseconds(50);
// A lane of a connection drops messages while this much waits for the socket. A larger queue
// absorbs longer bursts, and costs that much memory for each stopped peer.
inline constexpr std::size_t send_queue_bytes = std::size_t{4} << 20;
// The names of changed keys that all watches together may remember, unless the keys are larger.
// One watch can then fall behind by 65,536 keys of any length.
inline constexpr std::size_t watched_bytes = std::size_t{80} << 20;
// Expiry waits for watches that are behind, but no longer than this at a time, because expired keys
// count towards Options::key_bytes_max until then.
inline constexpr Duration expiry_pause_max = std::chrono::seconds(2);
// What a peer may send before its TLS handshake is complete.
inline constexpr std::size_t handshake_bytes = std::size_t{16} << 10;
// Messages wait for a connection within these limits. Older ones would only cause duplicates.
inline constexpr std::size_t waiting_messages = 16;
inline constexpr Duration waiting_time = milliseconds(1500);

// A dial starts another TCP attempt at this interval, so that neither the kernel's backoff nor a
// dead address of a host delays it. It keeps the first attempt and the latest ones.
inline constexpr Duration dial_stagger = milliseconds(250);
inline constexpr std::size_t dial_attempts = 4;
// The pause before an address is dialled again after a failure, or after a refusal.
inline constexpr Duration redial_pause = milliseconds(50);
inline constexpr Duration refusal_pause = milliseconds(1000);

// A receiver that has nothing to send acknowledges bytes after `ack_delay`. A sender closes a
// connection that stays silent for `stall_time` plus four RTTs, because TCP's backoff would delay
// the recovery from a partition. A shorter time also closes connections to busy peers.
inline constexpr Duration ack_delay = milliseconds(700);
inline constexpr Duration stall_time = milliseconds(3000);
inline constexpr Duration idle_time = std::chrono::minutes(5);
// A peer's messages move its route to their connection if the route has been quiet for this long.
inline constexpr Duration route_quiet_time = milliseconds(1000);
// How often these times are checked while any of them but `idle_time` is running.
inline constexpr Duration watch_interval = milliseconds(100);
inline constexpr Duration watch_interval_idle = std::chrono::seconds(30);

}  // namespace limits
}  // namespace bruit::mesh::detail

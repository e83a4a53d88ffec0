// The options of a mesh member, with their defaults and limits.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <limits>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

namespace bruit::mesh {

using Duration = std::chrono::nanoseconds;

// Reports invalid options, an unusable key file or data directory, or an address that is in use.
// The message names the cause and the remedy.
class Error : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

enum class LogLevel { info, warning, error };

// The readers to which Options::restart_window applies.
enum class WindowScope : std::uint8_t {
  all_readers,
  // Only a member that has restored its state has the window, and only for reads with
  // ReadOptions::is_peek and watches with RecentChanges::only.
  peeks_after_restart,
};

inline constexpr std::size_t name_size_max = 128;   // bytes of a member's or a cluster's name
inline constexpr std::size_t topic_size_max = 255;  // bytes; a topic may hold any byte
inline constexpr std::size_t value_size_limit = 1 << 20;

// An address is `host:port`, where the host is a name, an IPv4 address, or an IPv6 address in
// brackets.
struct Options {
  // Labels the member in lists and logs. It is not the member's identity. Empty: the host name.
  std::string name{};
  // Port 0 selects a free port; see Mesh::address().
  std::string listen = "0.0.0.0:7400";
  // Addresses of members to join through. They are resolved again and retried for as long as the
  // member runs, and may include the member itself. A name may resolve to several members. A new
  // member without seeds reads no keys for 5 s, in which a cluster that knew its address dials it.
  std::vector<std::string> seeds{};
  // Required. Holds one key from generate_key() per line. The first key is used to dial, and all
  // are accepted.
  std::filesystem::path key_file{};
  // Holds the member's id, its journal and its roster, and is created if necessary. Other users
  // cannot read those files. Empty: the member runs in memory and has a new id at each start.
  std::filesystem::path data_dir{};
  // The address that other members dial; port 0 stands for the listening port. Empty: `listen`, or
  // if that is a wildcard, the local address of the first connection with a peer, and that of
  // another connection once the host no longer has the address.
  std::string advertise{};
  // Members with different cluster names refuse each other, even if they share a key.
  std::string cluster = "bruit";

  // The latency budget, from 1 ms to 1 hour. If the network cannot keep it, the members use the
  // fastest plan. Values usually arrive much earlier; see `message_allowance`.
  Duration max_latency = std::chrono::milliseconds(100);
  // The log drops its oldest values beyond either limit. Each value counts with its topic and 65
  // more bytes. `retain_for` is above zero and is capped by `horizon`; `retain_bytes` is at least
  // 64 KiB and at least twice a lowered `value_size_max`. A member keeps its own values beyond both
  // limits until another member holds them.
  Duration retain_for = std::chrono::hours(24);
  std::size_t retain_bytes = 64 << 20;
  // Caps `retain_for`, and has no other effect on values. From 1 second to 10 years.
  Duration horizon = std::chrono::hours(24 * 7);
  // The largest value that this member publishes, up to value_size_limit. That default stands for
  // half of `retain_bytes` if that is less.
  std::size_t value_size_max = value_size_limit;

  // Publishing waits while this many bytes of the member's own values are held by no other member.
  // At least 64 KiB. Half of `retain_bytes` caps it, and is therefore the limit by default.
  std::size_t unreplicated_bytes_max = std::numeric_limits<std::size_t>::max();
  // A value that has waited this long is refused. Up to 1 hour.
  Duration publish_timeout = std::chrono::seconds(10);
  // async_publish() refuses a value while this many bytes await completion.
  std::size_t publish_queue_bytes_max = 16 << 20;

  // A member that has not renewed its record for this long is removed from the roster. It returns
  // by itself. From 1 second to 1 year.
  Duration remove_after = std::chrono::hours(1);
  // Limits the connections that have not authenticated yet. At the limit, the oldest one is closed.
  std::size_t handshakes_max = 128;
  // Limits each of the three round trips in which a connection opens and authenticates, so it must
  // exceed the RTT. From 10 ms to 1 minute.
  Duration handshake_timeout = std::chrono::seconds(5);

  // Receives one line per event, on the member's thread. It must not block or call the Mesh.
  // Empty: warnings and errors go to stderr.
  std::function<void(LogLevel, std::string_view)> log{};

  // The messages per second that the cluster's hub may send to be faster than `max_latency`; the
  // other members together may send as many. A member sends as soon as two RTTs, and (members - 1)
  // / message_allowance seconds, have passed since its last send. With 0, members batch values for
  // as long as `max_latency` allows, which needs the fewest messages.
  std::uint32_t message_allowance = 4000;
  // A write that would make the live keys larger than this is refused. Each key counts with its
  // value and 200 more bytes. Deletes and the writes of other members are always accepted, and no
  // live key is evicted. With the expired keys, all can take twice as much. At least 64 KiB.
  std::size_t key_bytes_max = 256 << 20;
  // Reads keys without waiting for the whole state, as after a cold start with a dead seed, or as
  // the first member of a new cluster.
  bool accept_incomplete_keys = false;
  // A value of another member waits at most this long for the keys that its publisher wrote before
  // it. With zero, no value waits here, and no value of this member waits anywhere. Up to 1 hour.
  Duration key_wait_max = std::chrono::seconds(15);
  // Status::is_isolated is set when no other member was heard for this long. An idle member then
  // probes the others four times as often. From 1 second to 1 day, or zero for no limit.
  Duration isolation_max{};
  // Makes a restart look like a short partition to readers from Cursor::now(), and to watches that
  // skip the state. One that begins within this time after the Mesh was constructed starts with the
  // retained values that this process has received, and those that the previous one may not have
  // passed on; docs/library/mesh.md has the rules. Without a `data_dir` it starts with the values
  // that were published up to this long before the member started, also if it has had them before.
  // Up to half of `retain_for`; zero turns it off.
  Duration restart_window{};
  // Ranks this member below those without the option, so that it is the hub only if none of them
  // is reachable and working. The hub sends every value to every member, so set this on a host
  // with a slow uplink.
  bool avoid_hub = false;
  WindowScope restart_window_scope = WindowScope::all_readers;
};

// Throws the Error that the constructor of Mesh would for a number, name or address that is
// invalid.
void check_options(const Options& options);

}  // namespace bruit::mesh

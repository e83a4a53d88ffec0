// Socket: the state of one socket of the virtual network.
#pragma once

#include <netinet/in.h>
#include <sys/types.h>

#include <algorithm>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "bruit/sandbox/linux/clock_pages.h"
#include "bruit/sandbox/linux/network/bytes.h"
#include "bruit/sandbox/linux/network/far_end.h"
#include "bruit/sandbox/virtual_network.h"

namespace bruit::sandbox {

enum class Protocol : std::uint8_t { tcp, udp, netlink };

// Linux's defaults of TCP_KEEPIDLE, TCP_KEEPINTVL, TCP_KEEPCNT, TCP_SYNCNT and IP_TTL.
inline constexpr int keepalive_idle_seconds = 7200;
inline constexpr int keepalive_interval_seconds = 75;
inline constexpr int keepalive_probes = 9;
inline constexpr int connect_retries = 6;
inline constexpr int default_time_to_live = 64;

// Linux's defaults of SO_SNDBUF and SO_RCVBUF.
inline constexpr int usual_buffer_size = 212'992;

// The largest segment of Linux's loopback device. A receiver may see a longer write in parts.
inline constexpr int segment_size_max = 65'483;

struct Segment {
  WirePacket::Kind kind{};
  std::string bytes{};
  Nanos due{};     // when it arrives, or is tried again; `never` while it is held
  Nanos leaves{};  // when a slow link has transmitted it
  Nanos sent{};    // These three are as in WirePacket.
  std::uint64_t offset = 0;
  std::uint64_t order = 0;
};

struct Datagram {
  SocketAddress source{};
  std::string bytes{};
  SocketAddress destination{};
  int time_to_live = default_time_to_live;
  int type_of_service = 0;
  Nanos arrived{};
};

// A socket repeats its request to connect, or probes, until its peer acknowledges what it has sent.
struct Retry {
  Nanos since{};  // when it began to wait
  Nanos delay{};  // between the previous attempt and the next
  Nanos due{};
};

// One end of a TCP connection.
struct Connection {
  // The bytes that may be sent before the receiver's kernel has taken them.
  static constexpr std::size_t window_max = 1 << 20;

  SocketId peer = 0;
  SocketId client = 0;  // that has opened the connection; zero at that end
  std::uint64_t sent_bytes = 0;
  std::deque<Segment> outbox{};    // in flight, in order
  std::size_t unacknowledged = 0;  // the bytes in `outbox` and in the peer's `inbox`
  std::string inbox{};             // received bytes that did not fit into the kernel's buffer
  bool has_sent_fin = false;
  bool has_received_fin = false;
  bool is_reported = false;  // connect() has returned success
  bool is_silenced = false;  // as SendPlan::silences
  Nanos backoff{};           // before the next retransmission
  Nanos stuck_for{};         // since the first loss of the oldest segment
  Nanos last_heard{};
  int lost_probes = 0;
  // Set while Linux would keep a timer for something that has left the outbox: a request to
  // connect, a segment that the peer has refused, or bytes behind its closed window. The peer's
  // reply may never come, so without this a power cut would leave the socket waiting forever.
  std::optional<Retry> retry{};
  SocketId answer = 0;  // While connecting: the socket that replies to the latest new request.
  Nanos timer = never;  // its entry in Network::timers_

  // Both ends have sent everything, so Linux would have closed the connection.
  bool is_finished() const { return has_sent_fin && has_received_fin && outbox.empty(); }
};

// What an epoll instance has last returned for a socket, beyond the kernel's events (readiness.h).
struct EpollReport {
  unsigned added = 0;
  bool is_disarmed = false;  // by EPOLLONESHOT, of which the kernel does not know
};

struct Socket {
  enum class State : std::uint8_t { fresh, listening, connecting, open, broken };

  // An option as the program has set it.
  template <typename Value>
  Value option(int level, int name, Value otherwise = {}) const {
    const auto found = options.find({level, name});
    return found == options.end() ? otherwise : value_of<Value>(found->second);
  }

  bool is_ipv6_only() const { return option<int>(IPPROTO_IPV6, IPV6_V6ONLY) != 0; }
  // The bytes that a connection takes now. A program that sets SO_SNDBUF may lower its window.
  std::size_t room_in_window() const {
    const std::size_t window = std::min<std::size_t>(
        Connection::window_max, option<int>(SOL_SOCKET, SO_SNDBUF, Connection::window_max));
    return window - std::min(window, connection.unacknowledged);
  }

  SocketId id = 0;
  std::uint32_t host = 0;
  Protocol protocol = Protocol::tcp;
  bool is_ipv6 = false;         // Its family is AF_INET6. Only then can its addresses be of IPv6.
  bool is_name_server = false;  // The network itself has accepted this connection.
  bool is_own_client = false;   // It has no process, and discards what it receives.
  State state = State::fresh;
  bool is_closed = false;  // by the program; the socket lingers until its outbox is empty
  int error = 0;           // that the next call reports
  bool is_read_shut = false;
  bool is_write_shut = false;    // of UDP; TCP has Connection::has_sent_fin
  bool is_disconnected = false;  // It is broken, but looks as if it had never been connected.
  int netlink_family = 0;
  SocketAddress local{};
  SocketAddress remote{};
  SocketAddress chosen_local{};  // What the program has given to bind(). Connecting completes it.
  std::map<std::pair<int, int>, std::string> options{};  // by level and name

  // These are unset until the program has accepted the connection.
  FarEnd far{};
  ino_t inode = 0;
  uid_t owner = 0;

  Connection connection{};
  // The far end has signalled once for each element of these two.
  std::deque<SocketId> unaccepted{};
  std::deque<Datagram> datagrams{};
  bool has_error_signal = false;  // It has signalled once more, for the error of a UDP socket.
  std::size_t backlog = 0;

  std::map<int, EpollReport> epoll_reports{};  // by the descriptor of the instance
  bool is_watched_for_band = false;            // An epoll instance waits for EPOLLWRBAND.
};

}  // namespace bruit::sandbox

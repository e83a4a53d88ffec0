// What the virtual IPv4 network between sandboxes (sandbox.h) asks of its caller, and tells it.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "bruit/sandbox/subnet.h"

namespace bruit::sandbox {

// In host byte order. A host has no IPv6 address but `::1`, so IPv6 never leaves it.
struct SocketAddress {
  std::uint32_t ip = 0;
  std::uint16_t port = 0;
  // If this is set, `ip` is 0 for `::`, 1 for `::1`, and greater for any other address. A mapped
  // address such as `::ffff:127.0.0.1` counts as IPv4.
  bool is_ipv6 = false;
  friend auto operator<=>(const SocketAddress&, const SocketAddress&) = default;
};

// Each host has a name server at 127.0.0.11, as a container of Docker has.
inline constexpr SocketAddress name_server_address{.ip = 0x7f00'000b, .port = 53};

struct WirePacket {
  enum class Kind : std::uint8_t {
    connect,  // TCP's SYN
    accept,   // SYN and ACK
    data,
    close,  // FIN
    reset,
    datagram,
    refusal,  // ICMP's reply to a datagram for a closed port
  };
  Kind kind{};
  std::uint32_t from = 0;  // hosts
  std::uint32_t to = 0;
  SocketAddress source{};
  SocketAddress destination{};
  std::string_view bytes{};
  bool is_lost = false;             // TCP retransmits it later.
  std::chrono::nanoseconds sent{};  // of a retransmission: when that was sent
  // These three concern TCP. Both ends of a connection have its number, which is not zero.
  std::uint64_t connection = 0;
  bool is_from_server = false;
  std::uint64_t offset = 0;  // the bytes that its sender has sent on the connection before it
  // Counts the segments of all connections as they are sent. The parts of one share its number.
  std::uint64_t order = 0;
};

// What becomes of a segment with data, of a FIN, or of the reset with which a program closes its
// socket. The later ones of its sender wait behind it.
struct SendPlan {
  std::chrono::nanoseconds delay{};
  bool is_held = false;             // until Segments::release()
  bool is_refused = false;          // It never arrives, and its sender gets a reset, as from a NAT.
  bool is_swallowed = false;        // It never arrives, although its sender takes it for delivered.
  bool silences = false;            // From now on, every packet of its connection is lost.
  std::vector<std::size_t> cuts{};  // It arrives in parts that end here; ascending, and within it.
};

// What the caller can do to TCP. Call Tracer::advance_network() before and after these, and none
// from a function of NetworkOptions.
class Segments {
 public:
  // The segments that are held take their way from now on.
  virtual void release() = 0;
  // A client without a process, which discards what it receives. NetworkOptions::on_packet sees
  // its packets. The first returns its WirePacket::connection, or 0 if the address has no route.
  virtual std::uint64_t open_client(std::uint32_t host, SocketAddress server) = 0;
  // These do nothing unless the connection is open.
  virtual void write_client(std::uint64_t connection, std::string_view bytes) = 0;
  virtual void close_client(std::uint64_t connection) = 0;
  // The client gets these bytes as if its server had sent them, instead of any that are held.
  virtual void answer(std::uint64_t connection, std::string_view bytes, bool closes) = 0;
  // The server sees the connection close, and the client notices nothing. What is in flight to the
  // client is dropped, and what it sends is discarded. From now on it gets only answer().
  virtual void detach(std::uint64_t connection) = 0;
  // A client without a process takes the place of the connection's client, and the server notices
  // nothing. So the connection stays open if the close of its client was swallowed.
  virtual void adopt(std::uint64_t connection) = 0;
  // By host, on how many TCP ports it listens.
  virtual std::vector<std::size_t> listening_ports() const = 0;

 protected:
  ~Segments() = default;
};

// What the caller can do to the address and the ports of a host. The same rules apply.
class Addresses {
 public:
  // Call this just before the host's sandbox is destroyed. Until it listens again on each of its
  // TCP ports, that port accepts each connection of another host, and closes it at once.
  virtual void keep_ports_open(std::uint32_t host) = 0;
  // The host has no sandbox, and gets this unused address of the subnet. Its names follow. A
  // connection to its former address fails with EHOSTUNREACH.
  virtual void move(std::uint32_t host, std::uint32_t ip) = 0;

 protected:
  ~Addresses() = default;
};

// What a link does to the packet that is about to arrive. TCP hides duplicates.
enum class Passage : std::uint8_t { delivered, duplicated, lost, stalled };

struct Transit {
  std::chrono::nanoseconds transmission{};  // until the packet has left a slow link
  std::chrono::nanoseconds latency{};       // from then to its arrival
};

// A port on the loopback address of the other hosts that leads to a port of `host`.
struct PublishedPort {
  std::uint16_t port = 0;
  std::uint32_t host = 0;
  std::uint16_t target = 0;
};

// The first two functions are asked only about packets between different hosts.
struct NetworkOptions {
  std::vector<std::string> names;  // of the hosts
  Subnet subnet;                   // It has room for all of them.
  // How long a packet with so many bytes takes that is sent now.
  std::function<Transit(std::uint32_t from, std::uint32_t to, std::size_t)> delay;
  std::function<Passage(std::uint32_t from, std::uint32_t to)> passage;
  // Sees each packet when it arrives or is lost.
  std::function<void(const WirePacket&)> on_packet;
  std::vector<std::vector<std::string>> aliases{};  // by host; it may be shorter than `names`
  std::vector<PublishedPort> ports{};               // A host's own socket on the port comes first.
  std::vector<std::uint32_t> containers{};  // No published port is on the loopback of these hosts.
  // Sees each name that the name server of a host was asked for and does not know.
  std::function<void(const std::string&)> on_unknown_name{};
  // Sees the segments of a SendPlan between different hosts as they are sent, with the time for
  // which their connection has had no packet, not even a keep-alive probe.
  std::function<SendPlan(const WirePacket&, std::chrono::nanoseconds idle)> on_send{};
};

}  // namespace bruit::sandbox

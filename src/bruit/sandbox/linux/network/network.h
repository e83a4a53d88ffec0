// Network: TCP and UDP over IPv4 between the sandboxes of one test, and over IPv6 within each.
// Times are the caller's, not those of a host's clock. Functions that return an int return 0 or a
// negative error.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "bruit/sandbox/linux/door.h"
#include "bruit/sandbox/linux/network/addresses.h"
#include "bruit/sandbox/linux/network/dns.h"
#include "bruit/sandbox/linux/network/socket.h"

namespace bruit::sandbox {

class Network final : public Segments, public Addresses {
 public:
  explicit Network(NetworkOptions options);

  const std::vector<std::string>& names() const { return options_.names; }
  const std::vector<HostsEntry>& hosts_entries() const { return hosts_entries_; }
  const Subnet& subnet() const { return options_.subnet; }
  std::uint32_t ip_of(std::uint32_t host) const { return hosts_[host].ip; }
  // When hosts_entries() have last changed.
  std::optional<Nanos> last_move() const { return last_move_; }
  // Of 127.0.0.1. Every address with this prefix leads to the host that uses it.
  int loopback_prefix_length() const { return subnet().is_in_loopback_range() ? 16 : 8; }
  bool is_loopback(SocketAddress address) const;
  const Door& door() const { return door_; }

  Socket& create(std::uint32_t host, Protocol protocol, bool is_ipv6 = false);
  // The process has connected the Unix socket with this inode to the door.
  void attach(Socket& socket, pid_t process, ino_t inode, uid_t owner);
  Socket* find(SocketId id);
  // 0 if the inode is not that of a virtual socket.
  SocketId id_of(ino_t inode) const;
  // In the order of their creation.
  std::vector<const Socket*> sockets_of(std::uint32_t host);

  // Call this when polls of the socket may have begun to need a correction (readiness.h).
  void note_unusual(const Socket& socket) { hosts_[socket.host].unusual.insert(socket.id); }
  bool has_unusual_sockets(std::uint32_t host);

  int bind(Socket& socket, SocketAddress address);
  int connect(Socket& socket, SocketAddress remote);
  // A UDP socket forgets its peer, and what connect() has added to its own address.
  void disconnect(Socket& socket);
  // Call this after a change of the socket's options.
  void apply_options(Socket& socket);
  // The program's calls fail from now on, the first one with `error`.
  void fail(Socket& socket, int error);

  // TCP (tcp.cpp).
  int listen(Socket& socket, std::size_t backlog);
  void send(Socket& socket, WirePacket::Kind kind, std::string bytes = {});
  // Drops the bytes that the host has sent and that have not arrived. None is retransmitted.
  void discard_sent_bytes(std::uint32_t host);

  // What the caller does to segments (segments.cpp).
  void release() override;
  std::uint64_t open_client(std::uint32_t host, SocketAddress server) override;
  void write_client(std::uint64_t connection, std::string_view bytes) override;
  void close_client(std::uint64_t connection) override;
  void answer(std::uint64_t connection, std::string_view bytes, bool closes) override;
  void detach(std::uint64_t connection) override;
  void adopt(std::uint64_t connection) override;
  std::vector<std::size_t> listening_ports() const override;

  void keep_ports_open(std::uint32_t host) override;
  void move(std::uint32_t host, std::uint32_t ip) override;

  // UDP (udp.cpp).
  // The datagram's source is only an address that the program has asked for, or 0.
  int send_datagram(Socket& socket, SocketAddress to, Datagram datagram);
  // Drops the datagram if the socket's buffer is full.
  void enqueue(Socket& socket, Datagram datagram);

  // Delivers what is due, and returns the hosts on which a socket has changed.
  std::vector<std::uint32_t> advance(Nanos now);
  Nanos now() const { return now_; }
  Nanos next_event() const;
  // Whether a socket of the host has changed since the previous call.
  bool take_change(std::uint32_t host) { return std::exchange(hosts_[host].has_changed, false); }
  // Notices closed sockets and free buffers. Call it after a program has run or ended.
  void settle();
  void drain_link(std::uint32_t from, std::uint32_t to);
  // A host without power loses its sockets without telling their peers, and receives nothing.
  void set_power(std::uint32_t host, bool is_on);

 private:
  using Port = std::pair<Protocol, std::uint16_t>;
  struct Host {
    std::uint32_t ip = 0;
    bool is_on = true;
    bool has_changed = false;
    std::uint32_t ports_chosen = 0;
    std::multimap<Port, SocketId> bound;
    std::set<SocketId> unusual;             // It may also have other sockets, and former ones.
    std::set<std::uint16_t> closing_ports;  // as in keep_ports_open()
  };
  struct Flight {
    WirePacket packet;  // without its bytes
    Datagram datagram;
    Nanos leaves{};  // as in a Segment
  };
  struct Journey {
    Nanos leaves, arrives;
  };

  // Whether a host has moved away from the address.
  bool is_vacated(SocketAddress address) const;
  // The host that `from` reaches at this address. A vacated one still leads to its former host.
  std::optional<std::uint32_t> route(std::uint32_t from, SocketAddress address) const;
  // Changes `to` if it is a published port, and returns whether it is.
  bool forward(const Socket& socket, SocketAddress& to);
  // Completes the addresses of a socket that sends to `to`, without changing its own ip.
  int prepare_route(Socket& socket, SocketAddress& source, SocketAddress& to);
  std::vector<Socket*> bound_at(std::uint32_t host, Protocol protocol, SocketAddress address);
  bool is_taken(const Socket& socket, SocketAddress address);
  // An unused ephemeral port, or 0.
  std::uint16_t choose_port(std::uint32_t host, Protocol protocol);
  void unbind(const Socket& socket);
  Journey journey(std::uint32_t from, std::uint32_t to, std::size_t size) const;
  Passage passage(std::uint32_t from, std::uint32_t to) const;
  void touch(const Socket& socket);
  void erase(Socket& socket);

  void set_timer(Socket& socket);
  void on_timer(Socket& socket);
  Passage round_trip(const Socket& sender) const;
  void pump(Socket& sender);
  void retransmit(Socket& sender);
  void stall(Socket& sender);
  void await_acknowledgement(Socket& socket, Nanos first_delay);
  void retry(Socket& socket);
  void keep_alive(Socket& socket);
  void probe(Socket& socket);
  WirePacket packet_of(const Socket& sender, const Segment& segment) const;
  void report(const Socket& sender, const Segment& segment, bool is_lost) const;
  Socket* receiver_of(const Socket& sender);
  void arrive(Socket& sender, Segment segment);
  void arrive_connect(Socket& sender);
  Socket& accept(Socket& sender);
  void refuse(Socket& sender);
  void update_window(const Socket& receiver, std::size_t taken);
  void flush(Socket& socket);
  void close_connection(Socket& socket, bool has_unread);
  void reset_unaccepted(Socket& listener);

  // Puts the segment into the outbox, as NetworkOptions::on_send wants it.
  void follow_plan(Socket& sender, Segment segment);
  void send_segments(Socket& socket, std::string_view bytes);

  void arrive(Flight flight);
  void deliver(const Flight& flight);
  void reply(const WirePacket& request, WirePacket::Kind kind, std::string bytes = {});

  // The name server (name_server.cpp). The first returns nothing if a query deserves no reply.
  std::optional<std::string> answer_query(std::string_view query, Protocol protocol) const;
  void serve_names(Socket& socket);

  NetworkOptions options_;
  std::vector<HostsEntry> hosts_entries_;
  Door door_;
  CloseWatcher close_watcher_;
  std::vector<Host> hosts_;
  std::map<std::uint32_t, std::uint32_t> moved_hosts_;  // by each address that a move has given
  std::optional<Nanos> last_move_;
  std::map<SocketId, Socket> sockets_;
  std::map<ino_t, SocketId> by_inode_;
  std::set<SocketId> backed_up_;  // Their inbox is not empty.
  std::set<std::pair<Nanos, SocketId>> timers_;
  std::multimap<Nanos, Flight> flights_;  // of datagrams
  std::set<std::uint32_t> touched_;
  SocketId next_id_ = 1;
  std::uint64_t sent_segments_ = 0;
  Nanos now_{};
};

// A packet on a stalled link is tried again at this interval.
inline constexpr Nanos stall_retry_interval = std::chrono::milliseconds(10);

}  // namespace bruit::sandbox

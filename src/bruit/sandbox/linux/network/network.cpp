// The hosts, their addresses and ports, and the lifetimes of sockets.
#include "bruit/sandbox/linux/network/network.h"

#include <netinet/in.h>

#include <algorithm>
#include <cerrno>

#include "bruit/core/check.h"
#include "bruit/sandbox/linux/network/readiness.h"

namespace bruit::sandbox {
namespace {

// It is not zero, so that time passes while two programs of a host reply to each other.
constexpr Nanos loopback_delay = std::chrono::microseconds(25);
// Linux's default range of ephemeral ports.
constexpr std::uint32_t first_ephemeral_port = 32768;
constexpr std::uint32_t ephemeral_port_count = 28232;

bool may_share_port(const Socket& one, const Socket& other) {
  const auto both_have = [&](int name) {
    return one.option<int>(SOL_SOCKET, name) != 0 && other.option<int>(SOL_SOCKET, name) != 0;
  };
  return both_have(SO_REUSEPORT) ||
         (both_have(SO_REUSEADDR) && other.state != Socket::State::listening);
}

// The buffer only shrinks, because its largest size depends on the machine. On a listener and on a
// UDP socket, it holds only signals.
void limit_receive_buffer(const Socket& socket) {
  const int size = socket.option<int>(SOL_SOCKET, SO_RCVBUF);
  const bool is_connection =
      socket.protocol == Protocol::tcp &&
      (socket.state == Socket::State::connecting || socket.state == Socket::State::open);
  if (is_connection && size != 0) socket.far.limit_input(std::min(size, usual_buffer_size));
}

// Whether the socket is bound to this ip, or either of the two is a wildcard that covers the other.
bool overlaps(const Socket& socket, SocketAddress address) {
  const SocketAddress& own = socket.local;
  if (address.is_ipv6) return own.is_ipv6;
  if (own.is_ipv6) return own.ip == 0 && !socket.is_ipv6_only();
  return own.ip == 0 || address.ip == 0 || own.ip == address.ip;
}

}  // namespace

Network::Network(NetworkOptions options)
    : options_(std::move(options)),
      hosts_entries_(sandbox::hosts_entries(options_)),
      hosts_(options_.names.size()) {
  for (std::uint32_t host = 0; host < hosts_.size(); ++host) {
    hosts_[host].ip = subnet().ip_of_host(host);
  }
}

Socket& Network::create(std::uint32_t host, Protocol protocol, bool is_ipv6) {
  const SocketId id = next_id_++;
  Socket& socket =
      sockets_[id] = {.id = id, .host = host, .protocol = protocol, .is_ipv6 = is_ipv6};
  socket.local = socket.remote = socket.chosen_local = {.is_ipv6 = is_ipv6};
  return socket;
}

void Network::attach(Socket& socket, pid_t process, ino_t inode, uid_t owner) {
  socket.far = close_watcher_.watch(door_.admit(process), socket.id);
  socket.inode = inode;
  socket.owner = owner;
  by_inode_[inode] = socket.id;
  limit_receive_buffer(socket);
  flush(socket);
  if (socket.state == Socket::State::broken) socket.far.end_input();
  note_unusual(socket);
}

Socket* Network::find(SocketId id) {
  const auto found = sockets_.find(id);
  return found == sockets_.end() ? nullptr : &found->second;
}

SocketId Network::id_of(ino_t inode) const {
  const auto found = by_inode_.find(inode);
  return found == by_inode_.end() ? 0 : found->second;
}

std::vector<const Socket*> Network::sockets_of(std::uint32_t host) {
  settle();
  std::vector<const Socket*> found;
  for (const auto& [id, socket] : sockets_) {
    if (socket.host == host) found.push_back(&socket);
  }
  return found;
}

bool Network::has_unusual_sockets(std::uint32_t host) {
  std::erase_if(hosts_[host].unusual, [this](SocketId id) {
    const Socket* const socket = find(id);
    return socket == nullptr || !is_unusual(*socket);
  });
  return !hosts_[host].unusual.empty();
}

bool Network::is_loopback(SocketAddress address) const {
  if (address.is_ipv6) return address.ip == ipv6_loopback_ip;
  return ((address.ip ^ loopback_ip) & netmask_of(loopback_prefix_length())) == 0;
}

std::optional<std::uint32_t> Network::route(std::uint32_t from, SocketAddress address) const {
  if (address.ip == 0 || is_loopback(address)) return from;
  if (address.is_ipv6) return std::nullopt;
  if (moved_hosts_.contains(address.ip)) return moved_hosts_.at(address.ip);
  const std::optional<std::uint32_t> host = subnet().host_of_ip(address.ip);
  return host && *host < hosts_.size() ? host : std::nullopt;
}

bool Network::is_vacated(SocketAddress address) const {
  if (moved_hosts_.empty() || address.ip == 0 || is_loopback(address)) return false;
  const std::optional<std::uint32_t> host = route(0, address);
  return host && ip_of(*host) != address.ip;
}

void Network::move(std::uint32_t host, std::uint32_t ip) {
  BRUIT_CHECK(!route(host, {.ip = ip}));
  for (HostsEntry& entry : hosts_entries_) {
    if (entry.address == SocketAddress{.ip = ip_of(host)}) entry.address.ip = ip;
  }
  hosts_[host].ip = ip;
  moved_hosts_.emplace(ip, host);
  last_move_ = now_;
}

void Network::keep_ports_open(std::uint32_t host) {
  for (const Socket* const socket : sockets_of(host)) {
    if (socket->state == Socket::State::listening && overlaps(*socket, {.ip = ip_of(host)})) {
      hosts_[host].closing_ports.insert(socket->local.port);
    }
  }
}

// Linux prefers a socket with a specific address, and then one of IPv4. They come first.
std::vector<Socket*> Network::bound_at(std::uint32_t host, Protocol protocol,
                                       SocketAddress address) {
  std::vector<Socket*> found;
  if (is_vacated(address)) return found;
  const auto [first, last] = hosts_[host].bound.equal_range({protocol, address.port});
  for (auto entry = first; entry != last; ++entry) {
    Socket& socket = sockets_.at(entry->second);
    if (overlaps(socket, address)) found.push_back(&socket);
  }
  std::ranges::stable_sort(
      found, {}, [](const Socket* each) { return std::pair(each->local.ip == 0, each->is_ipv6); });
  return found;
}

bool Network::is_taken(const Socket& socket, SocketAddress address) {
  settle();  // the program may just have closed the previous owner
  const auto has_rival = [&](SocketAddress wanted) {
    return std::ranges::any_of(
        bound_at(socket.host, socket.protocol, wanted),
        [&](const Socket* other) { return other != &socket && !may_share_port(socket, *other); });
  };
  const bool covers_ipv4 = address.is_ipv6 && address.ip == 0 && !socket.is_ipv6_only();
  return has_rival(address) || (covers_ipv4 && has_rival({.port = address.port}));
}

std::uint16_t Network::choose_port(std::uint32_t host, Protocol protocol) {
  for (std::uint32_t tries = 0; tries < ephemeral_port_count; ++tries) {
    const auto port = static_cast<std::uint16_t>(
        first_ephemeral_port + hosts_[host].ports_chosen++ % ephemeral_port_count);
    if (!hosts_[host].bound.contains({protocol, port})) return port;
  }
  return 0;
}

int Network::bind(Socket& socket, SocketAddress address) {
  if (socket.local.port != 0 || (!address.is_ipv6 && socket.is_ipv6_only())) return -EINVAL;
  const bool may_be_foreign = !address.is_ipv6 && socket.option<int>(IPPROTO_IP, IP_FREEBIND) != 0;
  const bool is_own = route(socket.host, address) == socket.host && !is_vacated(address);
  if (!may_be_foreign && !is_own) return -EADDRNOTAVAIL;
  if (address.port != 0 && is_taken(socket, address)) return -EADDRINUSE;
  const std::uint16_t port =
      address.port != 0 ? address.port : choose_port(socket.host, socket.protocol);
  if (port == 0) return -EADDRINUSE;
  socket.local = socket.chosen_local = address;
  socket.local.port = port;
  if (address.is_ipv6 && address.ip != 0) socket.options[{IPPROTO_IPV6, IPV6_V6ONLY}] = bytes_of(1);
  hosts_[socket.host].bound.emplace(Port(socket.protocol, port), socket.id);
  return 0;
}

void Network::unbind(const Socket& socket) {
  auto& bound = hosts_[socket.host].bound;
  const auto [first, last] = bound.equal_range({socket.protocol, socket.local.port});
  const auto own =
      std::find_if(first, last, [&](const auto& entry) { return entry.second == socket.id; });
  if (own != last) bound.erase(own);
}

// `localhost` has an address of each family. A client that tries `::1` first must not pass by the
// host's own socket on 127.0.0.1.
bool Network::forward(const Socket& socket, SocketAddress& to) {
  const auto port = std::ranges::find(options_.ports, to.port, &PublishedPort::port);
  if (port == options_.ports.end() || port->host == socket.host || !is_loopback(to) ||
      std::ranges::contains(options_.containers, socket.host) || to == name_server_address ||
      !bound_at(socket.host, socket.protocol, to).empty() ||
      (to.is_ipv6 && !bound_at(socket.host, socket.protocol, {loopback_ip, to.port}).empty())) {
    return false;
  }
  to = {ip_of(port->host), port->target};
  return true;
}

int Network::prepare_route(Socket& socket, SocketAddress& source, SocketAddress& to) {
  const SocketAddress own = socket.local;
  if (to.ip == 0 && to.is_ipv6) {
    to = {own.is_ipv6 ? ipv6_loopback_ip : loopback_ip, to.port, own.is_ipv6};
  } else if (to.ip == 0) {
    to.ip = own.ip == 0 || own.is_ipv6 ? loopback_ip : own.ip;
  }
  if (!to.is_ipv6 && own.is_ipv6 && socket.is_ipv6_only()) return -ENETUNREACH;
  if (to.is_ipv6 && !own.is_ipv6) return -EAFNOSUPPORT;
  const bool is_forwarded = forward(socket, to);
  const std::optional<std::uint32_t> host = route(socket.host, to);
  if (!host || route(socket.host, own) != socket.host) return -ENETUNREACH;
  const bool keeps_ip = own.ip != 0 && own.is_ipv6 == to.is_ipv6 && !is_forwarded;
  if (host != socket.host && keeps_ip && is_loopback(own)) return -EINVAL;
  if (own.port == 0 && bind(socket, own) != 0) return -EADDRNOTAVAIL;
  source = socket.local;
  if (keeps_ip) return 0;
  const std::uint32_t ipv4 = is_loopback(to) ? loopback_ip : ip_of(socket.host);
  source = {to.is_ipv6 ? ipv6_loopback_ip : ipv4, source.port, to.is_ipv6};
  return 0;
}

int Network::connect(Socket& socket, SocketAddress remote) {
  if (const int error = prepare_route(socket, socket.local, remote)) return error;
  socket.remote = remote;
  socket.state = socket.protocol == Protocol::tcp ? Socket::State::connecting : Socket::State::open;
  limit_receive_buffer(socket);
  if (socket.protocol == Protocol::tcp) send(socket, WirePacket::Kind::connect);
  return 0;
}

void Network::disconnect(Socket& socket) {
  if (socket.chosen_local.port == 0) unbind(socket);
  socket.local = socket.chosen_local;
  socket.state = Socket::State::fresh;
}

void Network::apply_options(Socket& socket) {
  if (socket.protocol != Protocol::tcp) return;
  set_timer(socket);
  limit_receive_buffer(socket);
  if (socket.state != Socket::State::open || !socket.far.is_plugged()) return;
  if (socket.room_in_window() == 0) return;
  socket.far.unplug();
  touch(socket);
}

void Network::fail(Socket& socket, int error) {
  reset_unaccepted(socket);
  unbind(socket);
  socket.state = Socket::State::broken;
  socket.error = error;
  socket.connection.outbox.clear();
  socket.far.unplug();
  socket.far.end_input();
  note_unusual(socket);
  backed_up_.erase(socket.id);
  touch(socket);
}

Network::Journey Network::journey(std::uint32_t from, std::uint32_t to, std::size_t size) const {
  const Transit transit = from == to ? Transit{} : options_.delay(from, to, size);
  const Nanos leaves = now_ + transit.transmission;
  return {leaves, leaves + transit.latency + loopback_delay};
}

void Network::drain_link(std::uint32_t from, std::uint32_t to) {
  const auto leave_now = [this](Nanos& leaves, Nanos& due) {
    if (leaves > now_) due -= std::exchange(leaves, now_) - now_;
  };
  for (auto& [id, socket] : sockets_) {
    auto& outbox = socket.connection.outbox;
    if (outbox.empty() || socket.host != from || route(from, socket.remote) != to) continue;
    for (Segment& segment : outbox) leave_now(segment.leaves, segment.due);
    set_timer(socket);
  }
  for (auto& [was_due, flight] : std::exchange(flights_, {})) {
    Nanos due = was_due;
    if (flight.packet.from == from && flight.packet.to == to) leave_now(flight.leaves, due);
    flights_.emplace(due, std::move(flight));
  }
}

Passage Network::passage(std::uint32_t from, std::uint32_t to) const {
  if (!hosts_[to].is_on) return Passage::lost;
  return from == to ? Passage::delivered : options_.passage(from, to);
}

void Network::touch(const Socket& socket) {
  if (socket.is_closed) return;
  hosts_[socket.host].has_changed = true;
  touched_.insert(socket.host);
}

void Network::erase(Socket& socket) {
  const SocketId id = socket.id;
  unbind(socket);
  by_inode_.erase(socket.inode);
  backed_up_.erase(id);
  timers_.erase({socket.connection.timer, id});
  sockets_.erase(id);
}

Nanos Network::next_event() const {
  return std::min(timers_.empty() ? never : timers_.begin()->first,
                  flights_.empty() ? never : flights_.begin()->first);
}

std::vector<std::uint32_t> Network::advance(Nanos now) {
  now_ = now;
  while (!timers_.empty() && timers_.begin()->first <= now) {
    on_timer(sockets_.at(timers_.extract(timers_.begin()).value().second));
  }
  while (!flights_.empty() && flights_.begin()->first <= now) {
    arrive(std::move(flights_.extract(flights_.begin()).mapped()));
  }
  const std::set<std::uint32_t> touched = std::exchange(touched_, {});
  return {touched.begin(), touched.end()};
}

void Network::settle() {
  for (const auto& [id, has_unread] : close_watcher_.take_closed()) {
    Socket* const socket = find(id);
    if (socket == nullptr) continue;
    socket->is_closed = true;
    socket->far = {};
    backed_up_.erase(id);
    unbind(*socket);
    reset_unaccepted(*socket);
    if (socket->protocol == Protocol::tcp && socket->state == Socket::State::open) {
      close_connection(*socket, has_unread);
    } else {
      erase(*socket);
    }
  }
  for (const SocketId id : std::set(backed_up_)) flush(sockets_.at(id));
}

void Network::set_power(std::uint32_t host, bool is_on) {
  hosts_[host].is_on = is_on;
  for (auto next = sockets_.begin(); !is_on && next != sockets_.end();) {
    Socket& socket = (next++)->second;
    if (socket.host == host && !socket.is_own_client) erase(socket);
  }
}

}  // namespace bruit::sandbox

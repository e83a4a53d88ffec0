// System calls that create, name, connect and end the sockets of the virtual network.
#include <arpa/inet.h>
#include <linux/netlink.h>
#include <sys/stat.h>
#include <sys/syscall.h>

#include <algorithm>

#include "bruit/sandbox/linux/handlers/outlook.h"
#include "bruit/sandbox/linux/handlers/sockets/socket_call.h"
#include "bruit/sandbox/linux/handlers/transfer.h"
#include "bruit/sandbox/linux/network/netlink.h"

namespace bruit::sandbox {
namespace {

using SocketState = Socket::State;

constexpr int socket_flags = SOCK_NONBLOCK | SOCK_CLOEXEC;

long open_unix_socket(Thread& thread, int flags) {
  return thread.tracee.substitute(SYS_socket,
                                  {AF_UNIX, Word(SOCK_STREAM | (flags & socket_flags)), 0});
}

// Makes the new Unix socket stand for `socket`.
void attach_descriptor(Machine& machine, Thread& thread, long descriptor, Socket& socket) {
  Network& network = *machine.network();
  const Door::Name& door = network.door().name();
  injector_for(thread).call(SYS_connect,
                            {Word(descriptor), lend(machine, thread, door.address), door.size});
  struct stat status{};
  ::stat(thread.tracee.link_of(static_cast<int>(descriptor)).c_str(), &status);
  network.attach(socket, thread.process->pid, status.st_ino, status.st_uid);
}

bool is_internet_family(int family) { return family == AF_INET || family == AF_INET6; }

std::optional<Protocol> protocol_of(int family, int type, int number) {
  if (family == AF_NETLINK && (number == NETLINK_ROUTE || number == NETLINK_SOCK_DIAG)) {
    return Protocol::netlink;
  }
  if (!is_internet_family(family)) return std::nullopt;
  if (type == SOCK_STREAM && (number == 0 || number == IPPROTO_TCP)) return Protocol::tcp;
  if (type == SOCK_DGRAM && (number == 0 || number == IPPROTO_UDP)) return Protocol::udp;
  return std::nullopt;
}

// No program gets a real socket of a network, so no packet can leave. Other families and protocols
// are absent, as in a kernel that was built without them.
std::optional<Next> on_socket(Machine& machine, Thread& thread) {
  const int family = thread.tracee.int_arg(0);
  const int type = thread.tracee.int_arg(1);
  if (family == AF_UNIX) return Next::run;
  const auto protocol = protocol_of(family, type & ~socket_flags, thread.tracee.int_arg(2));
  if (!protocol)
    return finish(thread, is_internet_family(family) ? -EPROTONOSUPPORT : -EAFNOSUPPORT);
  const long descriptor = open_unix_socket(thread, type);
  if (descriptor >= 0) {
    Socket& socket = machine.network()->create(machine.host->index, *protocol, family == AF_INET6);
    if (protocol == Protocol::netlink) socket.netlink_family = thread.tracee.int_arg(2);
    attach_descriptor(machine, thread, descriptor, socket);
  }
  return finish(thread, descriptor);
}

Next bind_socket(const SocketCall& call) {
  if (call.socket.protocol == Protocol::netlink) return call.finish(0);
  SocketAddress address;
  const int error = call.read_address(call.tracee.arg(1), call.tracee.int_arg(2), address);
  return call.finish(error != 0 ? error
                                : call.explained(call.network.bind(call.socket, address), address));
}

// A program connects a UDP socket to any IPv6 address to learn whether it has a route, so that
// failure gets no note.
int connect_to_argument(const SocketCall& call) {
  SocketAddress remote;
  if (const int error = call.read_address(call.tracee.arg(1), call.tracee.int_arg(2), remote))
    return error;
  const int result = call.network.connect(call.socket, remote);
  const bool may_be_probe = call.socket.protocol == Protocol::udp && remote.is_ipv6;
  return may_be_probe ? result : call.explained(result, remote);
}

Next listen_on_socket(const SocketCall& call) {
  if (call.socket.protocol != Protocol::tcp) return call.finish(-EOPNOTSUPP);
  const int result = call.network.listen(call.socket, static_cast<unsigned>(call.tracee.arg(1)));
  if (result == 0) call.plug();
  return call.finish(result);
}

// The family AF_UNSPEC dissolves the association.
Next connect_datagrams(const SocketCall& call) {
  if (call.socket.protocol == Protocol::netlink) return call.finish(0);
  if (call.tracee.get<sa_family_t>(call.tracee.arg(1)) != AF_UNSPEC) {
    return call.finish(connect_to_argument(call));
  }
  call.network.disconnect(call.socket);
  return call.finish(0);
}

// A program may call connect() again on a socket that has failed to connect. The Unix socket has
// been shut down by then, so a new one takes its descriptor.
Next renew_socket(const SocketCall& call) {
  constexpr int closes_on_exec = 02000000;  // O_CLOEXEC
  Tracee& tracee = call.tracee;
  const Word flags = tracee.flags_of(tracee.int_arg(0));
  const long descriptor = open_unix_socket(call.thread, static_cast<int>(flags));
  if (descriptor < 0) return call.finish(descriptor);
  Socket& socket = call.network.create(call.socket.host, Protocol::tcp, call.socket.is_ipv6);
  socket.options = call.socket.options;
  attach_descriptor(call.machine, call.thread, descriptor, socket);
  {
    Injector injector = injector_for(call.thread);
    injector.call(SYS_dup3, {Word(descriptor), tracee.arg(0), flags & closes_on_exec});
    injector.call(SYS_close, {Word(descriptor)});
  }
  call.thread.process->files.erase(tracee.int_arg(0));
  return repeat(call.thread);
}

Next connect_socket(const SocketCall& call) {
  Socket& socket = call.socket;
  if (socket.protocol != Protocol::tcp) return connect_datagrams(call);
  if (socket.state == SocketState::fresh) {
    if (const int error = connect_to_argument(call)) return call.finish(error);
    if (!call.blocks) {
      call.plug();
      return call.finish(-EINPROGRESS);
    }
  }
  if (socket.state == SocketState::connecting) {
    if (!call.blocks) return call.finish(-EALREADY);
    const Next next = call.wait(SO_SNDTIMEO);
    call.thread.timeout_result = -EINPROGRESS;
    return next;
  }
  if (socket.error != 0) {
    socket.is_disconnected = socket.connection.peer == 0;
    return call.fail();
  }
  if (socket.state == SocketState::broken && socket.connection.peer == 0) return renew_socket(call);
  const bool is_news =
      socket.state == SocketState::open && !std::exchange(socket.connection.is_reported, true);
  return call.finish(is_news ? 0 : -EISCONN);
}

Next accept_connection(const SocketCall& call) {
  Socket& listener = call.socket;
  Tracee& tracee = call.tracee;
  if (listener.state != SocketState::listening) return call.finish(-EINVAL);
  if (listener.unaccepted.empty())
    return call.blocks ? call.await_signal_byte() : call.finish(-EAGAIN);
  const long descriptor =
      open_unix_socket(call.thread, tracee.number() == SYS_accept4 ? tracee.int_arg(3) : 0);
  if (descriptor < 0) return call.finish(descriptor);
  Socket& socket = *call.network.find(listener.unaccepted.front());
  listener.unaccepted.pop_front();
  injector_for(call.thread)
      .call(SYS_recvfrom,
            {tracee.arg(0), lend(call.machine, call.thread, '\0'), 1, MSG_DONTWAIT, 0, 0});
  attach_descriptor(call.machine, call.thread, descriptor, socket);
  call.write_address(tracee.arg(1), tracee.arg(2), socket.remote);
  return call.finish(descriptor);
}

Next return_own_name(const SocketCall& call) {
  const bool is_netlink = call.socket.protocol == Protocol::netlink;
  call.write_address(call.tracee.arg(1), call.tracee.arg(2),
                     is_netlink ? SocketAddress{.port = netlink_port} : call.socket.local);
  return call.finish(0);
}

Next return_peer_name(const SocketCall& call) {
  if (call.socket.state != SocketState::open || call.socket.connection.is_finished()) {
    return call.finish(-ENOTCONN);
  }
  call.write_address(call.tracee.arg(1), call.tracee.arg(2), call.socket.remote);
  return call.finish(0);
}

int shut_down_connection(const SocketCall& call, int how) {
  Socket& socket = call.socket;
  if (socket.state == SocketState::open && !socket.connection.is_finished()) {
    if (how != SHUT_RD && !socket.connection.has_sent_fin) {
      call.network.send(socket, WirePacket::Kind::close);
    }
    if (how != SHUT_RD) socket.far.unplug();
    socket.is_read_shut = socket.is_read_shut || how != SHUT_WR;
    return 0;
  }
  const bool is_connecting = socket.state == SocketState::connecting;
  if (!is_connecting && socket.state != SocketState::listening) return -ENOTCONN;
  if (is_connecting || how != SHUT_WR) {
    call.network.fail(socket, is_connecting ? ECONNRESET : 0);
    socket.is_disconnected = true;
  }
  return 0;
}

// Programs also shut down listeners and UDP sockets, to wake the thread that waits for them.
Next shut_down_socket(const SocketCall& call) {
  Socket& socket = call.socket;
  const int how = call.tracee.int_arg(1);
  if (how < SHUT_RD || how > SHUT_RDWR) return call.finish(-EINVAL);
  ++call.machine.changes;
  call.network.note_unusual(socket);
  if (socket.protocol == Protocol::tcp) return call.finish(shut_down_connection(call, how));
  socket.is_read_shut = socket.is_read_shut || how != SHUT_WR;
  socket.is_write_shut = socket.is_write_shut || how != SHUT_RD;
  return call.finish(socket.state == SocketState::open ? 0 : -ENOTCONN);
}

}  // namespace

int SocketCall::take_error() const {
  if (std::exchange(socket.has_error_signal, false)) take_signal_byte();
  return std::exchange(socket.error, 0);
}

void SocketCall::take_signal_byte() const {
  tracee.substitute(SYS_recvfrom,
                    {tracee.arg(0), lend(machine, thread, '\0'), 1, MSG_DONTWAIT, 0, 0});
}

Next SocketCall::wait(int timeout) const {
  return await_transfer(machine, thread,
                        socket_timeout(socket.option<timeval>(SOL_SOCKET, timeout)));
}

Next SocketCall::await_signal_byte() const {
  outlook_of_read(machine, thread);
  return wait(SO_RCVTIMEO);
}

// A Unix socket is writable while it uses at most a quarter of its buffer, whose smallest size is
// below 5000 bytes. The clock's first page serves as the junk.
void SocketCall::plug() const {
  constexpr Word junk_size = 2000;
  if (socket.far.is_plugged()) return;
  socket.far.note_plug();
  tracee.substitute(SYS_setsockopt,
                    {tracee.arg(0), SOL_SOCKET, SO_SNDBUF, lend(machine, thread, 0), sizeof(int)});
  injector_for(thread).call(SYS_sendto, {tracee.arg(0), thread.process->clock_pages, junk_size,
                                         MSG_DONTWAIT | MSG_NOSIGNAL, 0, 0});
}

int SocketCall::read_address(Word pointer, Word size, SocketAddress& address) const {
  const std::optional<std::string> bytes = gather(tracee, {{pointer, size}}, sizeof(sockaddr_in6));
  if (!bytes) return -EFAULT;
  const auto family = value_of<sa_family_t>(*bytes);
  const bool may_be_ipv4 =
      !socket.is_ipv6 || (socket.protocol == Protocol::udp && tracee.number() != SYS_bind);
  const bool is_ipv6 = socket.is_ipv6 && (family != AF_INET || !may_be_ipv4);
  // The structure of RFC 2133 lacks the last field.
  if (bytes->size() < (is_ipv6 ? offsetof(sockaddr_in6, sin6_scope_id) : sizeof(sockaddr_in))) {
    return -EINVAL;
  }
  if (family != (is_ipv6 ? AF_INET6 : AF_INET)) return -EAFNOSUPPORT;
  const auto ipv4 = value_of<sockaddr_in>(*bytes);  // IPv6 has its port there too
  address = is_ipv6 ? address_of(value_of<sockaddr_in6>(*bytes).sin6_addr, ntohs(ipv4.sin_port))
                    : SocketAddress{ntohl(ipv4.sin_addr.s_addr), ntohs(ipv4.sin_port)};
  return 0;
}

int SocketCall::explained(int result, SocketAddress address) const {
  if (result != 0 && is_foreign_ipv6(address)) {
    remark(
        "could not use an IPv6 address other than ::1, because hosts reach each other only over "
        "IPv4");
  }
  if (result == -ENETUNREACH && address.port == name_server_address.port && !address.is_ipv6) {
    remark("could not reach port 53 of " + ip_text(address.ip) + ". The name server of a host is " +
           ip_text(name_server_address.ip));
  }
  return result;
}

void SocketCall::write_address(Word pointer, Word size_pointer, SocketAddress address) const {
  if (pointer == 0) return;
  const std::string bytes = socket.protocol == Protocol::netlink
                                ? bytes_of(sockaddr_nl{AF_NETLINK, 0, address.port, 0})
                                : address_bytes(address, socket.is_ipv6);
  tracee.write(pointer, bytes.data(),
               std::min<Word>(tracee.get<socklen_t>(size_pointer), bytes.size()));
  tracee.put(size_pointer, static_cast<socklen_t>(bytes.size()));
}

std::vector<HostRule> socket_rules() {
  return {{SYS_socket, on_socket},
          {SYS_bind, on_virtual_socket<bind_socket>},
          {SYS_listen, on_virtual_socket<listen_on_socket>},
          {SYS_connect, on_virtual_socket<connect_socket>},
          {SYS_accept, on_virtual_socket<accept_connection>},
          {SYS_accept4, on_virtual_socket<accept_connection>},
          {SYS_getsockname, on_virtual_socket<return_own_name>},
          {SYS_getpeername, on_virtual_socket<return_peer_name>},
          {SYS_shutdown, on_virtual_socket<shut_down_socket>}};
}

}  // namespace bruit::sandbox

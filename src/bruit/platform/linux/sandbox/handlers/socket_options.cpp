// The options of the sockets of the virtual network.
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/syscall.h>

#include <algorithm>
#include <array>

#include "bruit/platform/linux/sandbox/handlers/socket_call.h"
#include "bruit/platform/linux/sandbox/handlers/transfer.h"

namespace bruit::platform::sandbox {
namespace {

struct KnownOption {
  int level;
  int name;
  int usual = 0;  // its value until the program sets one
  std::size_t size = sizeof(int);
};

constexpr int usual_buffer_size = 212'992;

constexpr auto known_options = std::to_array<KnownOption>({
    // These take effect.
    {SOL_SOCKET, SO_REUSEADDR},
    {SOL_SOCKET, SO_REUSEPORT},
    {SOL_SOCKET, SO_KEEPALIVE},
    {SOL_SOCKET, SO_LINGER, 0, sizeof(linger)},
    {SOL_SOCKET, SO_RCVTIMEO, 0, sizeof(timeval)},
    {SOL_SOCKET, SO_SNDTIMEO, 0, sizeof(timeval)},
    {IPPROTO_TCP, TCP_KEEPIDLE, keepalive_idle_seconds},
    {IPPROTO_TCP, TCP_KEEPINTVL, keepalive_interval_seconds},
    {IPPROTO_TCP, TCP_KEEPCNT, keepalive_probes},
    {IPPROTO_TCP, TCP_USER_TIMEOUT},
    // These only tune a real network, and are remembered.
    {SOL_SOCKET, SO_SNDBUF, usual_buffer_size},
    {SOL_SOCKET, SO_RCVBUF, usual_buffer_size},
    {SOL_SOCKET, SO_BROADCAST},
    {SOL_SOCKET, SO_OOBINLINE},
    {SOL_SOCKET, SO_PRIORITY},
    {SOL_SOCKET, SO_MARK},
    {IPPROTO_TCP, TCP_NODELAY},
    {IPPROTO_TCP, TCP_CORK},
    {IPPROTO_TCP, TCP_QUICKACK, 1},
    {IPPROTO_TCP, TCP_DEFER_ACCEPT},
    {IPPROTO_TCP, TCP_FASTOPEN},
    {IPPROTO_TCP, TCP_NOTSENT_LOWAT},
    {IPPROTO_TCP, TCP_MAXSEG, 536},
    {IPPROTO_IP, IP_TOS},
    {IPPROTO_IP, IP_TTL, 64},
    {IPPROTO_IP, IP_OPTIONS, 0, 0},
    {IPPROTO_IP, IP_MTU_DISCOVER},
    {IPPROTO_IP, IP_RECVERR},
    {IPPROTO_IP, IP_MULTICAST_ALL, 1},
    {IPPROTO_IP, IP_BIND_ADDRESS_NO_PORT},
});

// Reports any other option, and returns null.
const KnownOption* option_of(const SocketCall& call) {
  const int level = call.tracee.int_arg(1);
  const int name = call.tracee.int_arg(2);
  for (const KnownOption& option : known_options) {
    if (option.level == level && option.name == name) return &option;
  }
  report(call.machine, call.thread,
         "option " + std::to_string(name) + " of level " + std::to_string(level));
  return nullptr;
}

Next set_option(const SocketCall& call) {
  const KnownOption* const option = option_of(call);
  if (option == nullptr) return call.finish(-ENOPROTOOPT);
  const Buffer given{call.tracee.arg(3), static_cast<socklen_t>(call.tracee.arg(4))};
  std::optional<std::string> value = gather(call.tracee, {given}, option->size);
  if (!value) return call.finish(-EFAULT);
  const bool is_keepalive =
      option->level == IPPROTO_TCP && option->name >= TCP_KEEPIDLE && option->name <= TCP_KEEPCNT;
  constexpr int keepalive_max = 32'767;
  const auto number = call.tracee.get<int>(given.address);
  if (is_keepalive && (number < 1 || number > keepalive_max)) return call.finish(-EINVAL);
  value->resize(option->size);
  call.socket.options[{option->level, option->name}] = *std::move(value);
  call.network.set_timer(call.socket);
  return call.finish(0);
}

// The options that cannot be set.
std::optional<int> property_of(Socket& socket, int name) {
  const bool is_tcp = socket.protocol == Protocol::tcp;
  switch (name) {
    case SO_ERROR:
      return std::exchange(socket.error, 0);
    case SO_TYPE:
      return is_tcp ? SOCK_STREAM : SOCK_DGRAM;
    case SO_DOMAIN:
      return socket.protocol == Protocol::netlink ? AF_NETLINK : AF_INET;
    case SO_PROTOCOL:
      return is_tcp ? IPPROTO_TCP : IPPROTO_UDP;
    case SO_ACCEPTCONN:
      return socket.state == Socket::State::listening ? 1 : 0;
    default:
      return std::nullopt;
  }
}

Next return_option(const SocketCall& call, const void* value, std::size_t size) {
  const Tracee& tracee = call.tracee;
  size = std::min<std::size_t>(size, tracee.get<socklen_t>(tracee.arg(4)));
  tracee.put(tracee.arg(4), static_cast<socklen_t>(size));
  return call.finish(tracee.write(tracee.arg(3), value, size) ? 0 : -EFAULT);
}

Next get_option(const SocketCall& call) {
  if (call.tracee.int_arg(1) == SOL_SOCKET) {
    if (const auto property = property_of(call.socket, call.tracee.int_arg(2))) {
      return return_option(call, &*property, sizeof(int));
    }
  }
  const KnownOption* const option = option_of(call);
  if (option == nullptr) return call.finish(-ENOPROTOOPT);
  using Largest = std::array<int, sizeof(timeval) / sizeof(int)>;
  const Largest value = call.socket.option(option->level, option->name, Largest{option->usual});
  return return_option(call, value.data(), option->size);
}

}  // namespace

std::vector<HostRule> socket_option_rules() {
  return {{SYS_setsockopt, on_virtual_socket<set_option>},
          {SYS_getsockopt, on_virtual_socket<get_option>}};
}

}  // namespace bruit::platform::sandbox

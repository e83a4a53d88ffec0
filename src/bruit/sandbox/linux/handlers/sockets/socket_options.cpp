// The options of the sockets of the virtual network.
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/syscall.h>

#include <algorithm>
#include <array>
#include <climits>

#include "bruit/sandbox/linux/handlers/sockets/option_names.h"
#include "bruit/sandbox/linux/handlers/sockets/socket_call.h"
#include "bruit/sandbox/linux/handlers/transfer.h"
#include "bruit/sandbox/linux/network/interfaces.h"
#include "bruit/sandbox/linux/network/socket_table.h"

namespace bruit::sandbox {
namespace {

enum class OptionType : std::uint8_t {
  flag,         // Every number but 0 turns it on.
  number,       // between `min` and `max`
  buffer_size,  // Linux doubles it, to at least `min`.
  structure,    // of exactly `max` bytes
  bytes,        // at most `max`
};

struct KnownOption {
  std::string_view name;
  OptionType type = OptionType::flag;
  int usual = 0;  // its value until the program sets one
  int min = INT_MIN;
  int max = INT_MAX;
};

constexpr int keepalive_seconds_max = 32'767;
constexpr int retries_max = 127;
constexpr int name_size_max = 16;  // of an interface, and of a congestion control

constexpr KnownOption structure_option(std::string_view name, int size) {
  return {.name = name, .type = OptionType::structure, .max = size};
}

constexpr KnownOption bytes_option(std::string_view name, int size_max) {
  return {.name = name, .type = OptionType::bytes, .max = size_max};
}

constexpr auto known_options = std::to_array<KnownOption>({
    // These take effect, apart from a positive SO_LINGER and the buffers of UDP.
    {"SO_REUSEADDR"},
    {"SO_REUSEPORT"},
    {"SO_KEEPALIVE"},
    {"SO_TIMESTAMP"},
    {"SO_TIMESTAMPNS"},
    {"SO_SNDBUF", OptionType::buffer_size, usual_buffer_size, 4608},
    {"SO_RCVBUF", OptionType::buffer_size, usual_buffer_size, 2304},
    structure_option("SO_LINGER", sizeof(linger)),
    structure_option("SO_RCVTIMEO", sizeof(timeval)),
    structure_option("SO_SNDTIMEO", sizeof(timeval)),
    {"TCP_KEEPIDLE", OptionType::number, keepalive_idle_seconds, 1, keepalive_seconds_max},
    {"TCP_KEEPINTVL", OptionType::number, keepalive_interval_seconds, 1, keepalive_seconds_max},
    {"TCP_KEEPCNT", OptionType::number, keepalive_probes, 1, retries_max},
    {"TCP_SYNCNT", OptionType::number, connect_retries, 1, retries_max},
    {"TCP_USER_TIMEOUT", OptionType::number, 0, 0},
    {"IP_FREEBIND"},
    {"IP_PKTINFO"},
    {"IP_RECVORIGDSTADDR"},
    {"IP_RECVTOS"},
    {"IP_RECVTTL"},
    {"IP_TOS", OptionType::number},
    {"IP_TTL", OptionType::number, default_time_to_live, -1, UINT8_MAX},
    {"IPV6_V6ONLY"},
    {"IPV6_RECVHOPLIMIT"},
    {"IPV6_RECVORIGDSTADDR"},
    {"IPV6_RECVPKTINFO"},
    {"IPV6_RECVTCLASS"},
    {"IPV6_TCLASS", OptionType::number, 0, -1, UINT8_MAX},
    {"IPV6_UNICAST_HOPS", OptionType::number, default_time_to_live, -1, UINT8_MAX},
    // These would change what a program sees, so a note names them (has_no_effect()).
    {"SO_RCVLOWAT", OptionType::number, 1},
    bytes_option("SO_BINDTODEVICE", name_size_max),
    // These only tune a real network, and are remembered.
    {"SO_BROADCAST"},
    {"SO_BUSY_POLL", OptionType::number, 0, 0},
    {"SO_DEBUG"},
    {"SO_DONTROUTE"},
    {"SO_INCOMING_CPU", OptionType::number, -1},
    {"SO_MARK", OptionType::number},
    {"SO_MAX_PACING_RATE", OptionType::number, -1},
    {"SO_NO_CHECK"},
    {"SO_OOBINLINE"},
    {"SO_PREFER_BUSY_POLL"},
    {"SO_PRIORITY", OptionType::number},
    {"SO_RXQ_OVFL"},
    bytes_option("TCP_CONGESTION", name_size_max),
    {"TCP_CORK"},
    {"TCP_DEFER_ACCEPT", OptionType::number},
    {"TCP_FASTOPEN", OptionType::number, 0, 0},
    {"TCP_FASTOPEN_CONNECT"},
    {"TCP_LINGER2", OptionType::number, 60},
    {"TCP_MAXSEG", OptionType::number, 536},
    {"TCP_NODELAY"},
    {"TCP_NOTSENT_LOWAT", OptionType::number},
    {"TCP_QUICKACK", OptionType::flag, 1},
    {"TCP_THIN_LINEAR_TIMEOUTS"},
    {"TCP_WINDOW_CLAMP", OptionType::number},
    {"UDP_GRO"},
    {"IP_BIND_ADDRESS_NO_PORT"},
    {"IP_LOCAL_PORT_RANGE", OptionType::number},
    {"IP_MINTTL", OptionType::number, 0, 0, UINT8_MAX},
    {"IP_MTU_DISCOVER", OptionType::number, IP_PMTUDISC_WANT},
    {"IP_MULTICAST_ALL", OptionType::flag, 1},
    {"IP_MULTICAST_IF", OptionType::number},
    {"IP_MULTICAST_LOOP", OptionType::flag, 1},
    {"IP_MULTICAST_TTL", OptionType::number, 1, -1, UINT8_MAX},
    bytes_option("IP_OPTIONS", 0),
    {"IP_RECVERR"},
    {"IP_RECVOPTS"},
    {"IPV6_ADDR_PREFERENCES", OptionType::number},
    {"IPV6_AUTOFLOWLABEL", OptionType::flag, 1},
    {"IPV6_DONTFRAG"},
    {"IPV6_FLOWINFO"},
    {"IPV6_FLOWINFO_SEND"},
    {"IPV6_FREEBIND"},
    {"IPV6_MINHOPCOUNT", OptionType::number, 0, 0, UINT8_MAX},
    {"IPV6_MTU_DISCOVER", OptionType::number, IPV6_PMTUDISC_WANT},
    {"IPV6_MULTICAST_ALL", OptionType::flag, 1},
    {"IPV6_MULTICAST_HOPS", OptionType::number, 1, -1, UINT8_MAX},
    {"IPV6_MULTICAST_IF", OptionType::number},
    {"IPV6_MULTICAST_LOOP", OptionType::flag, 1},
    {"IPV6_RECVDSTOPTS"},
    {"IPV6_RECVERR"},
    {"IPV6_RECVHOPOPTS"},
    {"IPV6_RECVPATHMTU"},
    {"IPV6_RECVRTHDR"},
    {"NETLINK_CAP_ACK"},
    {"NETLINK_EXT_ACK"},
    {"NETLINK_GET_STRICT_CHK"},
    {"NETLINK_NO_ENOBUFS"},
});

// Linux itself refuses the options of other protocols.
bool has_level(const Socket& socket, int level) {
  if (level == SOL_SOCKET) return true;
  if (socket.protocol == Protocol::netlink) return level == netlink_level;
  return level == IPPROTO_IP || (level == IPPROTO_IPV6 && socket.is_ipv6) ||
         level == (socket.protocol == Protocol::tcp ? IPPROTO_TCP : IPPROTO_UDP);
}

// Returns null for any other option, which a note names. A refusal is the same in every run.
const KnownOption* option_named(const SocketCall& call, const std::string& name) {
  const auto found = std::ranges::find(known_options, name, &KnownOption::name);
  if (found != known_options.end()) return found;
  call.remark("could not use " + name + ", a socket option that the virtual network lacks");
  return nullptr;
}

// What the socket keeps of the bytes that a program has given; nothing if they are invalid.
std::optional<std::string> option_value(const KnownOption& option, int level, std::string given) {
  if (option.type == OptionType::bytes || option.type == OptionType::structure) {
    if (option.type == OptionType::structure && std::ssize(given) < option.max) return std::nullopt;
    return given.substr(0, option.max);
  }
  // The options of IP also take a single byte.
  if (given.size() < sizeof(int) && level != IPPROTO_IP) return std::nullopt;
  const int number =
      given.size() < sizeof(int) ? value_of<std::uint8_t>(given) : value_of<int>(given);
  if (option.type == OptionType::flag) return bytes_of(number != 0 ? 1 : 0);
  if (option.type == OptionType::buffer_size) {
    return bytes_of(std::max(option.min, 2 * std::clamp(number, 0, INT_MAX / 2)));
  }
  if (number < option.min || number > option.max) return std::nullopt;
  return bytes_of(option.min == -1 && number == -1 ? option.usual : number);
}

bool has_no_effect(std::string_view name, const std::string& value) {
  return (name == "SO_RCVLOWAT" && value_of<int>(value) > 1) ||
         (name == "SO_BINDTODEVICE" && value_of<char>(value) != '\0');
}

// The variants for privileged programs differ only in their limit.
int option_to_set(int level, int number) {
  if (level == SOL_SOCKET && number == SO_SNDBUFFORCE) return SO_SNDBUF;
  return level == SOL_SOCKET && number == SO_RCVBUFFORCE ? SO_RCVBUF : number;
}

Next set_option(const SocketCall& call) {
  constexpr Word option_size_max = 64;
  const int level = call.tracee.int_arg(1);
  const int number = option_to_set(level, call.tracee.int_arg(2));
  if (!has_level(call.socket, level)) return call.finish(-ENOPROTOOPT);
  const std::string name = name_of_option(level, number);
  const KnownOption* const option = option_named(call, name);
  if (option == nullptr) return call.finish(-ENOPROTOOPT);
  const Buffer buffer{call.tracee.arg(3), static_cast<socklen_t>(call.tracee.arg(4))};
  const std::optional<std::string> given = gather(call.tracee, {buffer}, option_size_max);
  if (!given) return call.finish(-EFAULT);
  std::optional<std::string> value = option_value(*option, level, *given);
  if (!value || (name == "IPV6_V6ONLY" && call.socket.local.port != 0)) return call.finish(-EINVAL);
  if (has_no_effect(name, *value)) {
    call.remark("set " + name + ", a socket option that has no effect in the virtual network");
  }
  call.socket.options[{level, number}] = *std::move(value);
  call.network.apply_options(call.socket);
  return call.finish(0);
}

int type_of_socket(const Socket& socket) {
  if (socket.protocol == Protocol::netlink) return SOCK_RAW;
  return socket.protocol == Protocol::tcp ? SOCK_STREAM : SOCK_DGRAM;
}

int family_of_socket(const Socket& socket) {
  if (socket.protocol == Protocol::netlink) return AF_NETLINK;
  return socket.is_ipv6 ? AF_INET6 : AF_INET;
}

int protocol_number(const Socket& socket) {
  if (socket.protocol == Protocol::netlink) return socket.netlink_family;
  return socket.protocol == Protocol::tcp ? IPPROTO_TCP : IPPROTO_UDP;
}

// The options that cannot be set.
std::optional<std::string> property_of(const SocketCall& call, const std::string& name) {
  const Socket& socket = call.socket;
  if (name == "SO_ERROR") return bytes_of(call.take_error());
  if (name == "SO_TYPE") return bytes_of(type_of_socket(socket));
  if (name == "SO_DOMAIN") return bytes_of(family_of_socket(socket));
  if (name == "SO_PROTOCOL") return bytes_of(protocol_number(socket));
  if (name == "SO_ACCEPTCONN") return bytes_of(socket.state == Socket::State::listening ? 1 : 0);
  if (name == "SO_SNDLOWAT") return bytes_of(1);
  if (name == "SO_INCOMING_NAPI_ID") return bytes_of(0);
  if (name == "SO_COOKIE") return bytes_of(socket.id);
  if (name == "SO_PEERCRED") return bytes_of(ucred{0, ~uid_t{0}, ~gid_t{0}});
  if (name == "IP_MTU") return bytes_of(interface_mtu - 1);
  if (name == "IPV6_MTU") return bytes_of(interface_mtu);
  if (name == "TCP_INFO") return tcp_information(socket);
  return std::nullopt;
}

std::string current_value(const Socket& socket, const KnownOption& option,
                          std::pair<int, int> key) {
  const auto found = socket.options.find(key);
  const bool is_set = found != socket.options.end();
  if (option.name == "TCP_CONGESTION") {
    std::string name = is_set ? found->second : "cubic";
    name.resize(name_size_max);
    return name;
  }
  if (is_set) return found->second;
  if (option.type == OptionType::bytes) return {};
  return option.type == OptionType::structure ? std::string(option.max, '\0')
                                              : bytes_of(option.usual);
}

Next get_option(const SocketCall& call) {
  const Tracee& tracee = call.tracee;
  const int level = tracee.int_arg(1);
  if (!has_level(call.socket, level)) return call.finish(-EOPNOTSUPP);
  const std::string name = name_of_option(level, tracee.int_arg(2));
  if (name.ends_with("_MTU") && call.socket.state != Socket::State::open)
    return call.finish(-ENOTCONN);
  std::optional<std::string> value = property_of(call, name);
  if (!value) {
    const KnownOption* const option = option_named(call, name);
    if (option == nullptr) return call.finish(-ENOPROTOOPT);
    value = current_value(call.socket, *option, {level, tracee.int_arg(2)});
  }
  const auto size = std::min<std::size_t>(value->size(), tracee.get<socklen_t>(tracee.arg(4)));
  tracee.put(tracee.arg(4), static_cast<socklen_t>(size));
  return call.finish(tracee.write(tracee.arg(3), value->data(), size) ? 0 : -EFAULT);
}

}  // namespace

std::vector<HostRule> socket_option_rules() {
  return {{SYS_setsockopt, on_virtual_socket<set_option>},
          {SYS_getsockopt, on_virtual_socket<get_option>}};
}

}  // namespace bruit::sandbox

// The requests of ioctl() for the queues of a virtual socket, and for the interfaces of a host.
#include <arpa/inet.h>
#include <linux/sockios.h>
#include <net/if.h>
#include <sys/ioctl.h>
#include <sys/syscall.h>

#include <algorithm>
#include <array>

#include "bruit/sandbox/linux/handlers/sockets/socket_call.h"
#include "bruit/sandbox/linux/network/interfaces.h"

namespace bruit::sandbox {
namespace {

constexpr auto queue_requests =
    std::to_array<std::uint32_t>({FIONREAD, SIOCOUTQ, SIOCOUTQNSD, SIOCATMARK});
// They work on any socket, as netdevice(7) says.
constexpr auto interface_requests =
    std::to_array<std::uint32_t>({SIOCGIFCONF, SIOCGIFNAME, SIOCGIFINDEX, SIOCGIFFLAGS, SIOCGIFADDR,
                                  SIOCGIFBRDADDR, SIOCGIFDSTADDR, SIOCGIFNETMASK, SIOCGIFHWADDR,
                                  SIOCGIFMTU, SIOCGIFMETRIC, SIOCGIFTXQLEN, SIOCGIFMAP});

Next measure_queue(const SocketCall& call) {
  const Socket& socket = call.socket;
  const int request = call.tracee.int_arg(1);
  if (socket.state == Socket::State::listening && request != SIOCATMARK)
    return call.finish(-EINVAL);
  if (request == FIONREAD && socket.protocol == Protocol::tcp) return Next::run;
  std::size_t size = 0;
  if (request == FIONREAD) {
    size = socket.datagrams.empty() ? 0 : socket.datagrams.front().bytes.size();
  } else if (request != SIOCATMARK) {
    size = socket.connection.unacknowledged;
  }
  const auto result = static_cast<int>(size);
  return call.finish(call.tracee.write(call.tracee.arg(2), &result, sizeof result) ? 0 : -EFAULT);
}

sockaddr address_with(std::uint32_t ip) {
  return value_of<sockaddr>(bytes_of(sockaddr_in{AF_INET, 0, {htonl(ip)}, {}}));
}

ifreq describe_interface(const Interface& interface, std::uint32_t request) {
  ifreq reply{};
  interface.name.copy(reply.ifr_name, interface.name.size());
  switch (request) {
    case SIOCGIFNAME:
    case SIOCGIFINDEX:
      reply.ifr_ifindex = interface.index;
      break;
    case SIOCGIFFLAGS:
      reply.ifr_flags = static_cast<short>(interface.flags());
      break;
    case SIOCGIFCONF:
    case SIOCGIFADDR:
    case SIOCGIFDSTADDR:
      reply.ifr_addr = address_with(interface.ip);
      break;
    case SIOCGIFBRDADDR:
      reply.ifr_addr = address_with(0);
      break;
    case SIOCGIFNETMASK:
      reply.ifr_addr = address_with(netmask_of(interface.prefix_length));
      break;
    case SIOCGIFHWADDR:
      reply.ifr_addr =
          value_of<sockaddr>(bytes_of(interface.hardware_type()) + interface.hardware_address());
      break;
    case SIOCGIFMTU:
      reply.ifr_mtu = interface_mtu;
      break;
    default:
      break;
  }
  return reply;
}

// Without a buffer, the call returns the size that it needs.
long list_addresses(const Tracee& tracee, std::span<const Interface> interfaces) {
  ifconf list{};
  if (!tracee.read(tracee.arg(2), &list, sizeof list)) return -EFAULT;
  const auto buffer = reinterpret_cast<Word>(list.ifc_buf);
  std::string bytes;
  for (const Interface& interface : interfaces) {
    if (buffer != 0 && std::cmp_greater(bytes.size() + sizeof(ifreq), list.ifc_len)) break;
    bytes += bytes_of(describe_interface(interface, SIOCGIFCONF));
  }
  tracee.put(tracee.arg(2), static_cast<int>(bytes.size()));
  return buffer == 0 || tracee.write(buffer, bytes.data(), bytes.size()) ? 0 : -EFAULT;
}

long answer_for_interface(const Machine& machine, const Tracee& tracee, std::uint32_t request) {
  const auto interfaces = interfaces_of(*machine.network(), machine.host->index);
  if (request == SIOCGIFCONF) return list_addresses(tracee, interfaces);
  ifreq question{};
  if (!tracee.read(tracee.arg(2), &question, sizeof question)) return -EFAULT;
  const std::string_view name(question.ifr_name, ::strnlen(question.ifr_name, IFNAMSIZ));
  for (const Interface& interface : interfaces) {
    if (request == SIOCGIFNAME ? interface.index == question.ifr_ifindex : interface.name == name) {
      tracee.put(tracee.arg(2), describe_interface(interface, request));
      return 0;
    }
  }
  return -ENODEV;
}

std::optional<Next> on_socket_ioctl(Machine& machine, Thread& thread) {
  const auto request = static_cast<std::uint32_t>(thread.tracee.arg(1));
  if (std::ranges::contains(queue_requests, request)) {
    return on_virtual_socket<measure_queue>(machine, thread).value_or(Next::run);
  }
  // Linux would apply any other request of this range, such as SIOCETHTOOL, to the real interfaces.
  constexpr std::uint32_t last_device_request = 0x89ff;
  if (request < SIOCADDRT || request > last_device_request) return std::nullopt;
  const FileKind kind = open_file_of(machine, thread, thread.tracee.int_arg(0)).kind;
  if (kind != FileKind::socket) return Next::run;
  if (!std::ranges::contains(interface_requests, request)) {
    const std::string name = request == SIOCETHTOOL ? "SIOCETHTOOL" : std::to_string(request);
    machine.note(Incident::Kind::remark, "could not use ioctl() with request " + name +
                                             ", which the virtual interfaces lack");
    return finish(thread, -EOPNOTSUPP);
  }
  return finish(thread, answer_for_interface(machine, thread.tracee, request));
}

}  // namespace

std::vector<HostRule> socket_ioctl_rules() { return {{SYS_ioctl, on_socket_ioctl}}; }

std::vector<std::uint32_t> socket_ioctl_requests() {
  std::vector requests(queue_requests.begin(), queue_requests.end());
  requests.append_range(interface_requests);
  return requests;
}

}  // namespace bruit::sandbox

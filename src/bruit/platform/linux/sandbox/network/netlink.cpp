#include "bruit/platform/linux/sandbox/network/netlink.h"

#include <arpa/inet.h>
#include <linux/rtnetlink.h>

#include <cerrno>

#include "bruit/platform/linux/sandbox/network/interfaces.h"
#include "bruit/platform/linux/sandbox/network/socket_diagnosis.h"

namespace bruit::platform::sandbox {
namespace {

// Programs read replies into buffers of one page.
constexpr std::size_t reply_size_max = 4096;

// The messages of a reply, which all have one type.
struct Listing {
  std::uint16_t type;
  std::vector<std::string> bodies{};
};

std::string attribute(std::uint16_t type, std::string_view value) {
  std::string bytes = bytes_of(rtattr{static_cast<std::uint16_t>(RTA_LENGTH(value.size())), type});
  bytes.append(value).resize(RTA_SPACE(value.size()));
  return bytes;
}

std::string netlink_message(const nlmsghdr& request, std::uint16_t type, const std::string& body) {
  const nlmsghdr header{.nlmsg_len = static_cast<std::uint32_t>(sizeof header + body.size()),
                        .nlmsg_type = type,
                        .nlmsg_flags = std::uint16_t(type == NLMSG_ERROR ? 0 : NLM_F_MULTI),
                        .nlmsg_seq = request.nlmsg_seq,
                        .nlmsg_pid = netlink_port};
  return bytes_of(header) + body;
}

std::string describe_link(const Interface& interface) {
  ifinfomsg link{};
  link.ifi_type = interface.hardware_type();
  link.ifi_index = interface.index;
  link.ifi_flags = interface.flags();
  return bytes_of(link) + attribute(IFLA_IFNAME, std::string(interface.name) + '\0') +
         attribute(IFLA_MTU, bytes_of(interface_mtu)) + attribute(IFLA_TXQLEN, bytes_of(0)) +
         attribute(IFLA_ADDRESS, interface.hardware_address());
}

std::string describe_address(const Interface& interface) {
  const ifaddrmsg address{
      .ifa_family = AF_INET,
      .ifa_prefixlen = static_cast<std::uint8_t>(interface.prefix_length),
      .ifa_flags = IFA_F_PERMANENT,
      .ifa_scope = std::uint8_t(interface.is_loopback() ? RT_SCOPE_HOST : RT_SCOPE_UNIVERSE),
      .ifa_index = static_cast<std::uint32_t>(interface.index)};
  const std::string ip = bytes_of(htonl(interface.ip));
  return bytes_of(address) + attribute(IFA_ADDRESS, ip) + attribute(IFA_LOCAL, ip) +
         attribute(IFA_LABEL, std::string(interface.name) + '\0');
}

std::string describe_route(const Interface& interface) {
  rtmsg route{};
  route.rtm_family = AF_INET;
  route.rtm_dst_len = static_cast<std::uint8_t>(interface.prefix_length);
  route.rtm_table = RT_TABLE_MAIN;
  route.rtm_protocol = RTPROT_KERNEL;
  route.rtm_scope = RT_SCOPE_LINK;
  route.rtm_type = RTN_UNICAST;
  return bytes_of(route) +
         attribute(RTA_DST, bytes_of(htonl(interface.ip & netmask_of(interface.prefix_length)))) +
         attribute(RTA_PREFSRC, bytes_of(htonl(interface.ip))) +
         attribute(RTA_OIF, bytes_of(interface.index));
}

std::optional<Listing> list_interfaces(const Network& network, const Socket& socket, int type) {
  const auto [lo, eth0] = interfaces_of(network, socket.host);
  switch (type) {
    case RTM_GETLINK:
      return Listing{RTM_NEWLINK, {describe_link(lo), describe_link(eth0)}};
    case RTM_GETADDR:
      return Listing{RTM_NEWADDR, {describe_address(lo), describe_address(eth0)}};
    case RTM_GETROUTE:
      return Listing{RTM_NEWROUTE, {describe_route(eth0)}};
    default:
      return std::nullopt;
  }
}

std::optional<Listing> listing_for(Network& network, const Socket& socket,
                                   std::string_view request) {
  const auto header = value_of<nlmsghdr>(request);
  if (request.size() < sizeof header || (header.nlmsg_flags & NLM_F_DUMP) == 0) return std::nullopt;
  if (socket.netlink_family == NETLINK_ROUTE) {
    return list_interfaces(network, socket, header.nlmsg_type);
  }
  auto bodies =
      diagnose_sockets(network, socket.host, header.nlmsg_type, request.substr(sizeof header));
  if (!bodies) return std::nullopt;
  return Listing{header.nlmsg_type, *std::move(bodies)};
}

}  // namespace

bool answer_netlink(Network& network, Socket& socket, std::string_view request) {
  const auto header = value_of<nlmsghdr>(request);
  const std::optional<Listing> listing = listing_for(network, socket, request);
  if (!listing) {
    const std::string error = bytes_of(nlmsgerr{-EOPNOTSUPP, header});
    network.enqueue(socket, {.bytes = netlink_message(header, NLMSG_ERROR, error)});
    return false;
  }
  std::string reply;
  const auto add = [&](const std::string& message) {
    if (reply.size() + message.size() > reply_size_max) {
      network.enqueue(socket, {.bytes = std::exchange(reply, {})});
    }
    reply += message;
  };
  for (const std::string& body : listing->bodies) add(netlink_message(header, listing->type, body));
  add(netlink_message(header, NLMSG_DONE, bytes_of(0)));
  network.enqueue(socket, {.bytes = std::move(reply)});
  return true;
}

}  // namespace bruit::platform::sandbox

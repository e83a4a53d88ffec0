#include "bruit/platform/linux/sandbox/network/interfaces.h"

#include <arpa/inet.h>
#include <linux/rtnetlink.h>
#include <net/ethernet.h>
#include <net/if.h>
#include <net/if_arp.h>

#include <array>
#include <cerrno>
#include <cstring>

#include "bruit/platform/linux/sandbox/network/network.h"

namespace bruit::platform::sandbox {
namespace {

struct Interface {
  int index;
  std::string_view name;
  std::uint32_t ip;
  std::uint8_t prefix_length;
  bool is_loopback;
};

template <typename Value>
std::string bytes_of(const Value& value) {
  return {reinterpret_cast<const char*>(&value), sizeof value};
}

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
  constexpr std::uint32_t mtu = 65536;
  ifinfomsg link{};
  link.ifi_type = interface.is_loopback ? ARPHRD_LOOPBACK : ARPHRD_ETHER;
  link.ifi_index = interface.index;
  link.ifi_flags = IFF_UP | IFF_RUNNING | (interface.is_loopback ? IFF_LOOPBACK : 0);
  // A hardware address that begins with 2 is a locally administered one.
  const std::string hardware = interface.is_loopback
                                   ? std::string(ETH_ALEN, '\0')
                                   : std::string{2, 0} + bytes_of(htonl(interface.ip));
  return bytes_of(link) + attribute(IFLA_IFNAME, std::string(interface.name) + '\0') +
         attribute(IFLA_MTU, bytes_of(mtu)) + attribute(IFLA_ADDRESS, hardware);
}

std::string describe_address(const Interface& interface) {
  const ifaddrmsg address{
      .ifa_family = AF_INET,
      .ifa_prefixlen = interface.prefix_length,
      .ifa_flags = IFA_F_PERMANENT,
      .ifa_scope = std::uint8_t(interface.is_loopback ? RT_SCOPE_HOST : RT_SCOPE_UNIVERSE),
      .ifa_index = static_cast<std::uint32_t>(interface.index)};
  const std::string ip = bytes_of(htonl(interface.ip));
  return bytes_of(address) + attribute(IFA_ADDRESS, ip) + attribute(IFA_LOCAL, ip) +
         attribute(IFA_LABEL, std::string(interface.name) + '\0');
}

}  // namespace

std::string answer_netlink(std::string_view request, const Network& network, std::uint32_t host) {
  nlmsghdr header{};
  std::memcpy(&header, request.data(), std::min(request.size(), sizeof header));
  const bool lists_links = header.nlmsg_type == RTM_GETLINK;
  if ((!lists_links && header.nlmsg_type != RTM_GETADDR) ||
      (header.nlmsg_flags & NLM_F_DUMP) == 0) {
    return netlink_message(header, NLMSG_ERROR, bytes_of(nlmsgerr{-EOPNOTSUPP, header}));
  }
  std::string reply;
  for (const Interface& interface :
       {Interface{1, "lo", loopback_ip, std::uint8_t(network.loopback_prefix_length()), true},
        Interface{2, "eth0", network.subnet().ip_of_host(host),
                  std::uint8_t(network.subnet().prefix_length()), false}}) {
    reply += lists_links ? netlink_message(header, RTM_NEWLINK, describe_link(interface))
                         : netlink_message(header, RTM_NEWADDR, describe_address(interface));
  }
  return reply + netlink_message(header, NLMSG_DONE, bytes_of(0));
}

}  // namespace bruit::platform::sandbox

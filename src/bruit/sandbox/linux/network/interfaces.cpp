#include "bruit/sandbox/linux/network/interfaces.h"

#include <arpa/inet.h>
#include <net/ethernet.h>
#include <net/if.h>
#include <net/if_arp.h>

#include <cstdio>

namespace bruit::sandbox {
namespace {

// It has only the route to the subnet.
std::string route_file(const Subnet& subnet) {
  std::array<char, 128> line{};
  std::snprintf(line.data(), line.size(), "eth0\t%08X\t00000000\t0001\t0\t0\t0\t%08X\t0\t0\t0\n",
                htonl(subnet.first_ip()), htonl(netmask_of(subnet.prefix_length())));
  return std::string(
             "Iface\tDestination\tGateway "
             "\tFlags\tRefCnt\tUse\tMetric\tMask\t\tMTU\tWindow\tIRTT\n") +
         line.data();
}

// The traffic is not counted.
std::string device_file() {
  const std::string counters =
      ":       0       0    0    0    0     0          0         0"
      "        0       0    0    0    0     0       0          0\n";
  return "Inter-|   Receive                                                |  Transmit\n"
         " face |bytes    packets errs drop fifo frame compressed multicast"
         "|bytes    packets errs drop fifo colls carrier compressed\n"
         "    lo" +
         counters + "  eth0" + counters;
}

}  // namespace

unsigned Interface::flags() const {
  return IFF_UP | IFF_RUNNING | (is_loopback() ? IFF_LOOPBACK : 0);
}

std::uint16_t Interface::hardware_type() const {
  return is_loopback() ? ARPHRD_LOOPBACK : ARPHRD_ETHER;
}

// An address that begins with 2 is a locally administered one.
std::string Interface::hardware_address() const {
  return is_loopback() ? std::string(ETH_ALEN, '\0') : std::string{2, 0} + bytes_of(htonl(ip));
}

std::array<Interface, 2> interfaces_of(const Network& network, std::uint32_t host) {
  const Subnet& subnet = network.subnet();
  return {{{loopback_index, "lo", loopback_ip, network.loopback_prefix_length()},
           {ethernet_index, "eth0", network.ip_of(host), subnet.prefix_length()}}};
}

std::optional<std::string> interface_file(const Subnet& subnet, std::string_view name) {
  const std::string any(32, '0');
  const std::string loopback = any.substr(1) + "1";
  if (name == "route") return route_file(subnet);
  if (name == "dev") return device_file();
  if (name == "if_inet6") return loopback + " 01 80 10 80       lo\n";
  if (name != "ipv6_route") return std::nullopt;
  return loopback + " 80 " + any + " 00 " + any + " 00000000 00000002 00000000 80200001       lo\n";
}

}  // namespace bruit::sandbox

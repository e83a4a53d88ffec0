#include "bruit/sandbox/linux/network/addresses.h"

#include <arpa/inet.h>

#include "bruit/core/check.h"
#include "bruit/sandbox/linux/network/bytes.h"

namespace bruit::sandbox {
namespace {

// What precedes the last four bytes of `::` and `::1`, and of a mapped address (RFC 4291, 2.5.5.2).
constexpr std::string_view zero_prefix("\0\0\0\0\0\0\0\0\0\0\0\0", 12);
constexpr std::string_view mapped_prefix("\0\0\0\0\0\0\0\0\0\0\xff\xff", 12);

}  // namespace

in6_addr ipv6_of(SocketAddress address) {
  BRUIT_CHECK(!is_foreign_ipv6(address));
  const std::string prefix(address.is_ipv6 ? zero_prefix : mapped_prefix);
  return value_of<in6_addr>(prefix + bytes_of(htonl(address.ip)));
}

SocketAddress address_of(const in6_addr& ip, std::uint16_t port) {
  const std::string bytes = bytes_of(ip);
  const std::uint32_t last = ntohl(value_of<std::uint32_t>(bytes.substr(zero_prefix.size())));
  if (bytes.starts_with(mapped_prefix)) return {.ip = last, .port = port};
  const bool is_own = bytes.starts_with(zero_prefix) && last < foreign_ipv6_ip;
  return {.ip = is_own ? last : foreign_ipv6_ip, .port = port, .is_ipv6 = true};
}

std::string ip_bytes(SocketAddress address, bool for_ipv6) {
  BRUIT_CHECK(for_ipv6 || !address.is_ipv6);
  return for_ipv6 ? bytes_of(ipv6_of(address)) : bytes_of(htonl(address.ip));
}

std::string address_bytes(SocketAddress address, bool for_ipv6) {
  BRUIT_CHECK(for_ipv6 || !address.is_ipv6);
  if (for_ipv6)
    return bytes_of(sockaddr_in6{AF_INET6, htons(address.port), 0, ipv6_of(address), 0});
  return bytes_of(sockaddr_in{AF_INET, htons(address.port), {htonl(address.ip)}, {}});
}

}  // namespace bruit::sandbox

#include "bruit/sandbox/subnet.h"

#include <arpa/inet.h>

#include <algorithm>
#include <stdexcept>

#include "bruit/text/read_number.h"

namespace bruit::sandbox {
namespace {

constexpr std::uint32_t hosts_per_block = 250;  // of 256 addresses
constexpr std::uint32_t block_count_max = 256;
constexpr int prefix_length_min = 8;
constexpr int prefix_length_max = 30;
constexpr std::uint32_t first_loopback_ip = 0x7f00'0000;
constexpr std::uint32_t first_multicast_ip = 0xe000'0000;

}  // namespace

std::string ip_text(std::uint32_t ip) {
  std::string text = std::to_string(ip >> 24);
  for (const int shift : {16, 8, 0}) text += '.' + std::to_string(ip >> shift & 0xff);
  return text;
}

Subnet::Subnet(const std::string& text) {
  const std::size_t slash = text.find('/');
  const auto length = read_number<decltype(prefix_length_)>(text.substr(slash + 1));
  in_addr address{};
  if (slash == std::string::npos || !length ||
      ::inet_pton(AF_INET, text.substr(0, slash).c_str(), &address) != 1) {
    throw std::invalid_argument("is not an IPv4 subnet; expected one such as 10.0.0.0/24");
  }
  prefix_length_ = *length;
  if (prefix_length_ < prefix_length_min || prefix_length_ > prefix_length_max) {
    throw std::invalid_argument("has an unusable prefix length; expected 8 to 30");
  }
  first_ip_ = ntohl(address.s_addr) & netmask_of(prefix_length_);
  if (first_ip_ != ntohl(address.s_addr)) {
    throw std::invalid_argument("does not begin with its first address; expected " +
                                ip_text(first_ip_) + "/" + std::to_string(prefix_length_));
  }
  if (first_ip_ >> 24 == 0 || first_ip_ >= first_multicast_ip ||
      first_ip_ >> 16 == first_loopback_ip >> 16) {
    throw std::invalid_argument(
        "has addresses that no host can have; expected one outside 0.0.0.0/8, 127.0.0.0/16 and "
        "224.0.0.0/3");
  }
}

bool Subnet::is_in_loopback_range() const { return first_ip_ >> 24 == first_loopback_ip >> 24; }

// The first and the last address of a subnet are not those of hosts.
std::uint32_t Subnet::host_count_max() const {
  const std::uint32_t size = ~netmask_of(prefix_length_) + 1;
  return size < 256 ? size - 2 : std::min(size / 256, block_count_max) * hosts_per_block;
}

std::uint32_t Subnet::ip_of_host(std::uint32_t host) const {
  return first_ip_ + (host / hosts_per_block << 8) + host % hosts_per_block + 1;
}

std::optional<std::uint32_t> Subnet::host_of_ip(std::uint32_t ip) const {
  const std::uint32_t offset = ip - first_ip_;
  const std::uint32_t host = (offset >> 8) * hosts_per_block + (offset & 0xff) - 1;
  if (host >= host_count_max() || ip_of_host(host) != ip) return std::nullopt;
  return host;
}

}  // namespace bruit::sandbox

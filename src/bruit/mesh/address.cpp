#include "bruit/mesh/address.h"

#include <algorithm>

#include "bruit/text/read_number.h"
#include "bruit/text/typed_text.h"

namespace bruit::mesh::detail {

std::optional<Address> parse_address(std::string_view text) {
  constexpr std::size_t host_size_max = 255;
  text = trim(text);
  const std::size_t colon = text.rfind(':');
  if (colon == std::string_view::npos) return std::nullopt;
  std::string_view host = text.substr(0, colon);
  const bool has_brackets = host.starts_with('[') && host.ends_with(']');
  if (has_brackets) host = host.substr(1, host.size() - 2);
  const auto is_invalid = [&](char c) {
    return c <= ' ' || c > '~' || c == '/' || c == '[' || c == ']' || c == ',' ||
           (c == ':' && !has_brackets);
  };
  if (host.empty() || host.size() > host_size_max || std::ranges::any_of(host, is_invalid)) {
    return std::nullopt;
  }
  const auto port = read_number<std::uint16_t>(text.substr(colon + 1));
  if (!port) return std::nullopt;
  return Address{std::string(host), *port};
}

std::string to_string(const Address& address) {
  const bool is_ipv6 = address.host.contains(':');
  return (is_ipv6 ? '[' + address.host + ']' : address.host) + ':' + std::to_string(address.port);
}

boost::asio::ip::address plain_address(const boost::asio::ip::tcp::endpoint& endpoint) {
  boost::asio::ip::address ip = endpoint.address();
  if (!ip.is_v6() || !ip.to_v6().is_v4_mapped()) return ip;
  return boost::asio::ip::make_address_v4(boost::asio::ip::v4_mapped, ip.to_v6());
}

}  // namespace bruit::mesh::detail

#include "bruit/mesh/address.h"

#include <algorithm>
#include <charconv>
#include <system_error>

namespace bruit::mesh::detail {

std::string_view trim_space(std::string_view text) {
  constexpr std::string_view space = " \t\r\n";
  text.remove_prefix(std::min(text.find_first_not_of(space), text.size()));
  return text.substr(0, text.find_last_not_of(space) + 1);
}

std::optional<Address> parse_address(std::string_view text) {
  constexpr std::size_t host_size_max = 255;
  text = trim_space(text);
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
  Address address{std::string(host)};
  const char* end = text.data() + text.size();
  const auto parsed = std::from_chars(text.data() + colon + 1, end, address.port);
  if (parsed.ec != std::errc() || parsed.ptr != end) return std::nullopt;
  return address;
}

std::string to_string(const Address& address) {
  const bool is_ipv6 = address.host.contains(':');
  return (is_ipv6 ? '[' + address.host + ']' : address.host) + ':' + std::to_string(address.port);
}

}  // namespace bruit::mesh::detail

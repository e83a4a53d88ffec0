// Address: `host:port` as users write it.
#pragma once

#include <boost/asio/ip/tcp.hpp>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace bruit::mesh::detail {

struct Address {
  std::string host;  // without brackets
  std::uint16_t port = 0;
};

// Ignores surrounding white space. Returns nothing unless `text` has that form.
std::optional<Address> parse_address(std::string_view text);
std::string to_string(const Address& address);

// A socket for both families shows an IPv4 address as a mapped IPv6 address. This undoes that.
boost::asio::ip::address plain_address(const boost::asio::ip::tcp::endpoint& endpoint);

}  // namespace bruit::mesh::detail

// The network interfaces of a host, as rtnetlink(7) lists them: lo, and eth0 with its address.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "bruit/platform/linux/sandbox/network/network.h"

namespace bruit::platform::sandbox {

// The port id of every netlink socket.
inline constexpr std::uint32_t netlink_port = 1;

// The reply to a message. Every request but those for the lists of links and addresses is refused.
std::string answer_netlink(std::string_view request, const Network& network, std::uint32_t host);

}  // namespace bruit::platform::sandbox

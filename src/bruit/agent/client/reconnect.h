// What the commands that keep running have in common.
#pragma once

#include <chrono>
#include <functional>
#include <string>

#include "bruit/agent/client/connection.h"

namespace bruit::agent {

// The pause before a failed command is run again doubles from the first to the maximum.
inline constexpr std::chrono::milliseconds first_retry{100};
inline constexpr std::chrono::milliseconds command_retry_max{30'000};

// Throws the reason of an error, as a ConnectionError if trying again may help.
Reply checked(Reply reply);
[[noreturn]] void fail_unexpected_reply();

// Returns follow(connection). After each ConnectionError it calls `on_disconnect`, which may be
// empty, and starts again when the agent is reachable.
int with_reconnection(const std::string& socket, const std::function<int(Connection&)>& follow,
                      const std::function<void()>& on_disconnect = {});

}  // namespace bruit::agent

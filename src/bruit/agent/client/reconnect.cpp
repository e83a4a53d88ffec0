#include "bruit/agent/client/reconnect.h"

#include <fmt/format.h>

#include <algorithm>
#include <stdexcept>

#include "bruit/agent/client/commands.h"
#include "bruit/agent/client/stop_request.h"

namespace bruit::agent {

Reply checked(Reply reply) {
  if (!reply.is_error) return reply;
  if (reply.text.starts_with("ERR max number of clients")) throw ConnectionError(reply.reason());
  throw std::runtime_error(reply.reason());
}

void fail_unexpected_reply() {
  throw std::runtime_error("the server's reply is unexpected. Check that --socket names an agent");
}

int with_reconnection(const std::string& socket, const std::function<int(Connection&)>& follow,
                      const std::function<void()>& on_disconnect) {
  constexpr std::chrono::milliseconds connect_retry_max{1000};
  // Zero while the connection works, so that each outage is reported once.
  std::chrono::milliseconds delay{0};
  while (true) {
    try {
      Connection connection(socket);
      checked(connection.call({"PING"}));
      if (delay.count() > 0) report("connected to the agent");
      delay = {};
      return follow(connection);
    } catch (const ConnectionError& error) {
      if (on_disconnect) on_disconnect();
      if (delay.count() == 0) {
        report(fmt::format("{}. Retrying until it is reachable", error.what()));
      }
      delay = std::clamp(2 * delay, first_retry, connect_retry_max);
      pause_for(delay);
    }
  }
}

}  // namespace bruit::agent

#include "bruit/agent/server/commands.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstddef>
#include <limits>

#include "bruit/agent/server/administration.h"
#include "bruit/agent/server/connection_commands.h"
#include "bruit/agent/server/server.h"
#include "bruit/agent/server/session.h"

namespace bruit::agent {
namespace {

using Kind = Channels::Kind;

struct Command {
  std::string_view name;
  std::size_t arguments_min = 1;  // Including the name.
  std::size_t arguments_max = std::numeric_limits<std::size_t>::max();
  bool before_auth = false;
  bool while_subscribed = false;  // A restriction of RESP2 only.
  void (*run)(Server&, Session&, Arguments) = nullptr;
  // In place of `run`, for a command that overlaps with the publishes before it.
  bool (Publishes::*try_publish)(Session&, Arguments) = nullptr;
};

template <void (Channels::*change)(Session&, Kind, Arguments), Kind kind>
void change_subscriptions(Server& server, Session& session, Arguments arguments) {
  (server.channels().*change)(session, kind, arguments.subspan(1));
}

template <void (Streams::*read)(Session&, Arguments)>
void read_stream(Server& server, Session& session, Arguments arguments) {
  (server.streams().*read)(session, arguments);
}

void run_xlen(Server& server, Session& session, Arguments arguments) {
  session.reply().integer(server.mesh().length(topic_argument(arguments[1])));
}

void run_pubsub(Server& server, Session& session, Arguments arguments) {
  if (!is_word(arguments[1], "numsub")) throw CommandError(unknown_subcommand_error(arguments));
  Writer reply = session.reply();
  reply.array(2 * (arguments.size() - 2));
  for (const std::string_view topic : arguments.subspan(2)) {
    reply.bulk(topic);
    reply.integer(server.channels().count_subscribers(topic));
  }
}

constexpr auto commands = std::to_array<Command>({
    {.name = "publish",
     .arguments_min = 3,
     .arguments_max = 3,
     .try_publish = &Publishes::try_publish},
    {.name = "xadd", .arguments_min = 5, .try_publish = &Publishes::try_xadd},
    {.name = "xread", .arguments_min = 4, .run = read_stream<&Streams::xread>},
    {.name = "xrange", .arguments_min = 4, .run = read_stream<&Streams::xrange>},
    {.name = "xlen", .arguments_min = 2, .arguments_max = 2, .run = run_xlen},
    {.name = "subscribe",
     .arguments_min = 2,
     .while_subscribed = true,
     .run = change_subscriptions<&Channels::subscribe, Kind::topic>},
    {.name = "psubscribe",
     .arguments_min = 2,
     .while_subscribed = true,
     .run = change_subscriptions<&Channels::subscribe, Kind::pattern>},
    {.name = "unsubscribe",
     .while_subscribed = true,
     .run = change_subscriptions<&Channels::unsubscribe, Kind::topic>},
    {.name = "punsubscribe",
     .while_subscribed = true,
     .run = change_subscriptions<&Channels::unsubscribe, Kind::pattern>},
    {.name = "pubsub", .arguments_min = 2, .run = run_pubsub},
    {.name = "ping", .while_subscribed = true, .run = run_ping},
    {.name = "echo", .arguments_min = 2, .arguments_max = 2, .run = run_echo},
    {.name = "hello", .before_auth = true, .run = run_hello},
    {.name = "auth", .arguments_min = 2, .before_auth = true, .run = run_auth},
    {.name = "quit", .before_auth = true, .while_subscribed = true, .run = run_quit},
    {.name = "reset",
     .arguments_max = 1,
     .before_auth = true,
     .while_subscribed = true,
     .run = run_reset},
    {.name = "select", .arguments_min = 2, .arguments_max = 2, .run = run_select},
    {.name = "client", .arguments_min = 2, .run = run_client},
    {.name = "command", .run = run_command},
    {.name = "info", .run = run_info},
    {.name = "bruit", .arguments_min = 2, .run = run_bruit},
});

constexpr std::size_t quoted_bytes_max = 128;

std::string unknown_command_error(std::string_view name) {
  return fmt::format(
      "ERR unknown command '{}': this is bruit-agent, a broadcast service that implements only the "
      "publish/subscribe commands of Redis and XADD, XREAD, XRANGE and XLEN",
      name.substr(0, quoted_bytes_max));
}

// Returns an empty text if the client may run the command.
std::string refusal_of(const Command& command, const ClientState& state, std::size_t arguments) {
  if (arguments < command.arguments_min || arguments > command.arguments_max) {
    return arity_error(command.name);
  }
  if (!state.is_authenticated && !command.before_auth) return "NOAUTH Authentication required.";
  if (state.protocol == Resp::two && !state.subscriptions.empty() && !command.while_subscribed) {
    return fmt::format(
        "ERR Can't execute '{}': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET are "
        "allowed in this context",
        command.name);
  }
  return {};
}

}  // namespace

bool try_execute(Server& server, Session& session, Arguments arguments) {
  const auto* const command =
      std::find_if(commands.data(), commands.data() + commands.size(),
                   [&](const Command& candidate) { return is_word(arguments[0], candidate.name); });
  if (command == commands.data() + commands.size()) {
    return try_reply_error(session, unknown_command_error(arguments[0]));
  }
  const ClientState& state = session.state();
  if (const auto refusal = refusal_of(*command, state, arguments.size()); !refusal.empty()) {
    return try_reply_error(session, refusal);
  }
  if (command->try_publish != nullptr) {
    return (server.publishes().*command->try_publish)(session, arguments);
  }
  if (state.pending_publishes > 0) return false;
  if (command->while_subscribed) {
    // Values that arrived before this command go to the subscriptions that existed then.
    server.channels().deliver();
    if (state.subscriptions.behind || session.is_finishing()) return false;
  }
  try {
    command->run(server, session, arguments);
  } catch (const CommandError& error) {
    session.reply().error(error.what());
  }
  return true;
}

bool try_reply_error(Session& session, std::string_view error) {
  if (session.state().pending_publishes > 0) return false;
  session.reply().error(error);
  return true;
}

std::string invalid_topic_error() {
  return fmt::format("ERR a topic or pattern must have 1 to {} bytes", topic_bytes_max);
}

std::string arity_error(std::string_view command) {
  return fmt::format("ERR wrong number of arguments for '{}' command", command);
}

std::string unknown_subcommand_error(Arguments arguments) {
  return fmt::format("ERR unknown subcommand '{}': bruit-agent implements only part of '{}'",
                     arguments[1].substr(0, quoted_bytes_max), arguments[0]);
}

std::int64_t integer_argument(std::string_view text) {
  const auto number = to_integer<std::int64_t>(text);
  if (!number) throw CommandError("ERR value is not an integer or out of range");
  return *number;
}

std::string_view topic_argument(std::string_view text) {
  if (!is_topic(text)) throw CommandError(invalid_topic_error());
  return text;
}

}  // namespace bruit::agent

#include "bruit/agent/server/command.h"

#include <fmt/format.h>

#include "bruit/agent/protocol/text.h"
#include "bruit/agent/server/server.h"
#include "bruit/agent/server/session.h"
#include "bruit/text/read_number.h"

namespace bruit::agent {
namespace {

constexpr const char* integer_error = "ERR value is not an integer or out of range";

}  // namespace

std::string full_name(const Command& command) {
  return fmt::format("{}{}{}", command.name, command.subcommand.empty() ? "" : "|",
                     command.subcommand);
}

std::string invalid_topic_error() {
  return fmt::format("ERR a topic or pattern must have 1 to {} bytes", topic_bytes_max);
}

std::string arity_error(std::string_view command) {
  return fmt::format("ERR wrong number of arguments for '{}' command", command);
}

std::string unknown_subcommand_error(Arguments arguments) {
  return fmt::format("ERR unknown subcommand '{}': bruit-agent implements only part of '{}'",
                     echoed(arguments[1]), arguments[0]);
}

std::optional<std::int64_t> parse_integer_argument(std::string_view text) {
  const bool has_leading_zero = text != "0" && (text.starts_with('0') || text.starts_with("-0"));
  return has_leading_zero ? std::nullopt : read_number<std::int64_t>(text);
}

std::int64_t integer_argument(std::string_view text) {
  const auto number = parse_integer_argument(text);
  if (!number) throw CommandError(integer_error);
  return *number;
}

std::string_view topic_argument(std::string_view text) {
  if (!is_topic(text)) throw CommandError(invalid_topic_error());
  return text;
}

void run_and_reply(const Command& command, Server& server, Session& session, Arguments arguments) {
  try {
    command.run(server, session, arguments);
  } catch (const CommandError& error) {
    server.command_counts().count_refusal(command, error.what());
    session.reply().error(error.what());
  }
}

}  // namespace bruit::agent

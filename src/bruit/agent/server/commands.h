// The table of commands, and what their implementations share.
#pragma once

#include <cstdint>
#include <stdexcept>
#include <string>
#include <string_view>

#include "bruit/agent/protocol/request_parser.h"

namespace bruit::agent {

class Server;
class Session;

// Executes a request that has at least one argument. Returns false, having done nothing, if the
// request must wait; the session then gets another turn.
bool try_execute(Server& server, Session& session, Arguments arguments);

// Replies with an error, unless the replies to earlier publishes are still due.
bool try_reply_error(Session& session, std::string_view error);

// A command may throw this before it has written a reply. The text becomes its error reply.
class CommandError : public std::runtime_error {
 public:
  explicit CommandError(std::string_view reply) : std::runtime_error(std::string(reply)) {}
};

inline constexpr std::string_view syntax_error = "ERR syntax error";

inline bool is_topic(std::string_view name) {
  return !name.empty() && name.size() <= topic_bytes_max;
}
std::string invalid_topic_error();
std::string arity_error(std::string_view command);
std::string unknown_subcommand_error(Arguments arguments);

// These throw CommandError.
std::int64_t integer_argument(std::string_view text);
std::string_view topic_argument(std::string_view text);

}  // namespace bruit::agent

// The table of commands, and the dispatch of a request.
#pragma once

#include <span>
#include <string_view>

#include "bruit/agent/server/command.h"

namespace bruit::agent {

// Subcommands precede the row of their command.
std::span<const Command> all_commands();
// Returns null if the table has no such command. The request has at least one argument.
const Command* find_command(Arguments arguments);
// The table has that name.
const Command& command_named(std::string_view name);

// Executes or queues a request that has at least one argument. Returns false, having done nothing,
// if the request must wait; the session then gets another turn.
bool try_execute(Server& server, Session& session, Arguments arguments);

// What the command of this name writes, or nothing if the name is unknown.
Command::Writes writes_of(std::string_view name);

// Replies with an error, which makes an open transaction fail.
void refuse(Session& session, std::string_view error);

}  // namespace bruit::agent

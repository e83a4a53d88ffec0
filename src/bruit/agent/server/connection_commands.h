// The commands with which Redis clients set up and check a connection.
#pragma once

#include <string_view>

#include "bruit/agent/protocol/request_parser.h"

namespace bruit::agent {

class Server;
class Session;

// The release of Redis whose replies the agent follows. Clients choose features by it.
inline constexpr std::string_view redis_version = "7.0.0";

void run_auth(Server& server, Session& session, Arguments arguments);
void run_client(Server& server, Session& session, Arguments arguments);
void run_command(Server& server, Session& session, Arguments arguments);
void run_echo(Server& server, Session& session, Arguments arguments);
void run_hello(Server& server, Session& session, Arguments arguments);
void run_ping(Server& server, Session& session, Arguments arguments);
void run_quit(Server& server, Session& session, Arguments arguments);
void run_reset(Server& server, Session& session, Arguments arguments);
void run_select(Server& server, Session& session, Arguments arguments);

}  // namespace bruit::agent

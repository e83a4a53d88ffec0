// The commands with which Redis clients set up and check a connection.
#pragma once

#include <string_view>

#include "bruit/agent/server/command.h"

namespace bruit::agent {

// The release of Redis whose replies the agent follows. Clients choose features by it.
inline constexpr std::string_view redis_version = "7.0.0";

void run_auth(Server& server, Session& session, Arguments arguments);
void run_client_getname(Server& server, Session& session, Arguments arguments);
void run_client_id(Server& server, Session& session, Arguments arguments);
void run_client_setinfo(Server& server, Session& session, Arguments arguments);
void run_client_setname(Server& server, Session& session, Arguments arguments);
void run_echo(Server& server, Session& session, Arguments arguments);
void run_hello(Server& server, Session& session, Arguments arguments);
void run_ping(Server& server, Session& session, Arguments arguments);
void run_quit(Server& server, Session& session, Arguments arguments);
void run_reset(Server& server, Session& session, Arguments arguments);
void run_select(Server& server, Session& session, Arguments arguments);
StagedReply stage_select(Stage& stage, Arguments arguments);

}  // namespace bruit::agent

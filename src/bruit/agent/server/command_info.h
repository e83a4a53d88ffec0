// COMMAND: the table of commands in the form of Redis 7.
#pragma once

#include "bruit/agent/server/command.h"

namespace bruit::agent {

// Also COMMAND COUNT, INFO, LIST and DOCS, which is empty.
void run_command(Server& server, Session& session, Arguments arguments);

}  // namespace bruit::agent

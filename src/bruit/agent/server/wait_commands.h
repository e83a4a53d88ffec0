// WAIT and WAITAOF: a client waits until other members hold its earlier writes.
#pragma once

#include "bruit/agent/server/command.h"

namespace bruit::agent {

void run_wait(Server& server, Session& session, Arguments arguments);
void run_waitaof(Server& server, Session& session, Arguments arguments);

}  // namespace bruit::agent

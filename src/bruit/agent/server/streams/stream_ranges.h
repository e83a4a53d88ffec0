// XRANGE, XREVRANGE and XLEN: a part of a stream, without waiting.
#pragma once

#include "bruit/agent/server/command.h"

namespace bruit::agent {

void run_xlen(Server& server, Session& session, Arguments arguments);
void run_xrange(Server& server, Session& session, Arguments arguments);
void run_xrevrange(Server& server, Session& session, Arguments arguments);

}  // namespace bruit::agent

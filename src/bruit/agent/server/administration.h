// INFO, and the command BRUIT behind `members`, `status`, `leave` and `remove`.
#pragma once

#include "bruit/agent/protocol/request_parser.h"

namespace bruit::agent {

class Server;
class Session;

void run_info(Server& server, Session& session, Arguments arguments);
void run_bruit(Server& server, Session& session, Arguments arguments);

}  // namespace bruit::agent

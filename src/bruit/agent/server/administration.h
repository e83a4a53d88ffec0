// INFO, and the command BRUIT behind `members`, `status`, `leave` and `remove`.
#pragma once

#include <string>

#include "bruit/agent/protocol/request_parser.h"
#include "bruit/mesh/mesh.h"

namespace bruit::agent {

class Server;
class Session;

void run_info(Server& server, Session& session, Arguments arguments);
void run_bruit(Server& server, Session& session, Arguments arguments);

// Logs that the agent has left. Returns what it has given up, as words that follow "left the
// cluster", or an empty text.
std::string log_departure(const mesh::Mesh& mesh, bool has_handed_over);

}  // namespace bruit::agent

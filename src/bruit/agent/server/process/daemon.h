// `bruit-agent run`.
#pragma once

#include "bruit/agent/server/config.h"

namespace bruit::agent {

// Runs the agent until SIGTERM or SIGINT, or until it has left the cluster. Throws an exception
// with a message for the user if it cannot start.
void run_daemon(Config config);

}  // namespace bruit::agent

// The end of the subscriptions at an orderly stop.
#pragma once

namespace bruit::agent {

class Server;

// Sends the subscribers what has arrived for them, and tells the mesh what they still lack, which
// the restart window of the next process then has. It waits a moment until the subscribers have
// received their output. The event loop has stopped, so nothing arrives meanwhile.
void drain_subscribers(Server& server);

}  // namespace bruit::agent

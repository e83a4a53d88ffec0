// The end of the waiting writes and of the subscriptions at an orderly stop.
#pragma once

#include <functional>

namespace bruit::agent {

class Server;

// Calls `done` when the agent has executed the requests of the clients that have gone, or after
// 2 s. Unlike a connected client, such a client cannot notice the stop and retry.
void drain_departed_clients(Server& server, std::function<void()> done);

// Sends the subscribers what has arrived for them, and tells the mesh what they still lack, which
// the restart window of the next process then has. It waits a moment until the subscribers have
// received their output. The event loop has stopped, so nothing arrives meanwhile.
void drain_subscribers(Server& server);

}  // namespace bruit::agent

#include "bruit/agent/server/keys/first_sync_gate.h"

#include <utility>

#include "bruit/agent/server/server.h"
#include "bruit/agent/server/session.h"

namespace bruit::agent {

bool FirstSyncGate::admits() {
  if (!server_.mesh().awaits_first_sync()) return true;
  if (std::exchange(has_callback_, true)) return false;
  server_.mesh().async_await_first_sync([this] {
    for (const auto& session : server_.sessions()) session->schedule_turn();
  });
  return false;
}

}  // namespace bruit::agent

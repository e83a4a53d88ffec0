// FirstSyncGate: holds up the clients whose next write must follow the agent's first sync of keys.
//
// The mesh would delay those writes itself (Mesh::awaits_first_sync()), but also the later writes
// of all other clients. A reply such as that of DEL would also describe the keys before the sync.
#pragma once

#include "bruit/agent/server/command.h"

namespace bruit::agent {

// Whether the command can delete a key, or set or change a time to live.
inline bool needs_first_sync(const Command& command, Arguments arguments) {
  if (command.writes != Command::Writes::keys) return false;
  return command.name == "set" ? arguments.size() > command.arguments_min : command.name != "mset";
}

class FirstSyncGate {
 public:
  explicit FirstSyncGate(Server& server) : server_(server) {}

  // Returns whether such a command may run. Otherwise its session gets a turn when it may.
  bool admits();

 private:
  Server& server_;
  bool has_callback_ = false;  // The mesh was given the one callback that wakes the sessions.
};

}  // namespace bruit::agent

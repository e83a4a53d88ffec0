// FirstSyncGate: holds up the clients whose next write must follow the agent's first sync of keys.
//
// The mesh would delay those writes itself (Mesh::awaits_first_sync()), but also the later writes
// of all other clients. A reply such as that of DEL would also describe the keys before the sync.
// Here only a later write of the same key waits too, and the writes run in the order of their
// arrival.
#pragma once

#include <cstdint>
#include <memory>
#include <unordered_map>
#include <unordered_set>
#include <vector>

#include "bruit/agent/server/order/footprint.h"

namespace bruit::agent {

class FirstSyncGate {
 public:
  explicit FirstSyncGate(Server& server) : server_(server) {}

  // Once it is true, it stays so.
  bool is_open();
  // Returns whether the session's request may run. Otherwise the session gets a turn when it may.
  bool admits(Session& session, const Footprint& footprint);
  // For a stop: the writes of clients that have gone no longer wait, because those cannot retry.
  void admit_departed();

 private:
  bool is_awaited(KeyHash key);
  void open();

  Server& server_;
  bool admits_departed_ = false;
  bool is_open_ = false;  // The other members are then empty.
  // The mesh has the callback that opens the gate exactly if this is not empty.
  std::vector<std::weak_ptr<Session>> waiting_;
  std::unordered_set<std::uint64_t> waiting_ids_;                     // of `waiting_`
  std::unordered_multimap<KeyHash, std::weak_ptr<Session>> writers_;  // among `waiting_`
};

}  // namespace bruit::agent

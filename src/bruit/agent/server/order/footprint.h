// Footprint: what the order of a command or a transaction among those of other clients depends on.
#pragma once

#include <cstddef>
#include <string_view>
#include <vector>

#include "bruit/agent/protocol/limits.h"
#include "bruit/agent/server/command.h"

namespace bruit::agent {

// The hash of a key's name. Its remainder by database_count is the key's database.
using KeyHash = std::size_t;
KeyHash hash_of_key(mesh::Space database, std::string_view key);
// No key has this hash. It stands for the keys of a flush.
inline KeyHash every_key(mesh::Space database) { return database; }
inline mesh::Space database_of(KeyHash key) {
  return static_cast<mesh::Space>(key % database_count);
}

struct Footprint {
  // It can delete a key, or set or change a time to live. That implies `keys`.
  bool needs_first_sync = false;
  std::vector<KeyHash> keys{};  // that it may write
};

// If `command` is EXEC, the result is that of the session's transaction.
Footprint footprint_of(Session& session, const Command& command, Arguments arguments);

}  // namespace bruit::agent

// Footprint: what the order of a command or a transaction among those of other clients depends on.
#pragma once

#include <cstddef>
#include <string_view>
#include <vector>

#include "bruit/agent/server/command.h"

namespace bruit::agent {

// It disregards the database, which a transaction can change on the way.
using KeyHash = std::size_t;
// No key has this hash. It stands for the keys of a flush.
inline constexpr KeyHash every_key = 0;
KeyHash hash_of_key(std::string_view key);

struct Footprint {
  bool uses_data = false;  // It reads or writes keys or messages.
  bool writes = false;     // implies `uses_data`
  // It can delete a key, or set or change a time to live. That implies `keys`.
  bool needs_first_sync = false;
  std::vector<KeyHash> keys{};  // that it may write

  void add(const Command& command, Arguments arguments);
};

}  // namespace bruit::agent

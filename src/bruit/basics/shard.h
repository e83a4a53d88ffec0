// Many runs, done by several processes.
#pragma once

#include <cstdint>

namespace bruit::workbench {

// Every count-th of them, beginning with this one. All shards together are the whole.
struct Shard {
  std::uint64_t index = 0;  // below count
  std::uint64_t count = 1;
  friend bool operator==(const Shard&, const Shard&) = default;
};

}  // namespace bruit::workbench

// Position: a point in the log and in the keys. A wait for copies fixes one that other members must
// hold, and a member that has started fixes one that it must hold itself to be ready.
#pragma once

#include <span>
#include <vector>

#include "bruit/core/anti_entropy/store.h"
#include "bruit/core/keys/counts.h"
#include "bruit/core/wire/roster_update.h"

namespace bruit::core {

struct Position {
  std::vector<roster::Prefix> values{};
  std::vector<keys::Count> key_writes{};
};

// All that the member counts, without checksums. If a count of the keys differs between hashes, the
// position has its highest value.
Position whole_position(const anti_entropy::Store& log, const keys::Counts& counts);

// Whether the member has delivered these values, or has reported a gap for them.
bool holds_values(const anti_entropy::Store& log, std::span<const roster::Prefix> values);
// Whether its journal has them too. It must hold them.
bool has_stored_values(const anti_entropy::Store& log, std::span<const roster::Prefix> values);
bool holds_key_writes(const keys::Counts& counts, std::span<const keys::Count> key_writes);

}  // namespace bruit::core

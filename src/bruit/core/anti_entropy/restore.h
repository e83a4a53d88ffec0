// Rebuilds the kernel's state from what a journal holds.
#pragma once

#include <span>
#include <vector>

#include "bruit/core/anti_entropy/publisher.h"

namespace bruit::core::anti_entropy {

// `store` and `publisher` are new. Returns the entries that the checkpoint retains; those beyond a
// hole, which only a journal of format 1 has, are among them although the store does not count
// them.
std::vector<Item> restore(std::span<const Entry> entries, const JournalState& state, Time now,
                          Store& store, Publisher& publisher);

// Checkpoint::latest_own, or for an older journal the youngest origin of `self`.
Origin latest_own(const Checkpoint& checkpoint, NodeId self);

}  // namespace bruit::core::anti_entropy

// One step of a sync (M5) at the peer, which keeps no state for it.
#pragma once

#include "bruit/core/keys/options.h"
#include "bruit/core/keys/state.h"

namespace bruit::core::keys {

// Returns the page for a valid fetch, without its `sender`. The time is linear in the origins and
// in the rows of the ranges that differ.
Page answer_fetch(const State& state, const Options& options, const Fetch& fetch, Time now);

}  // namespace bruit::core::keys

// Composes the reply to a request: the entries and skips that the requester lacks (R2, R3, R4).
#pragma once

#include <cstddef>

#include "bruit/core/anti_entropy/summary.h"

namespace bruit::core::anti_entropy {

// The entries take up to `bytes_max`, but a step of a catch-up gets at least one unless that is
// zero.
Exchange reply_to(const Exchange& request, const Store& store, const Summary& summary,
                  std::size_t bytes_max, Time now);

// About the size of the entries and skips on the wire.
std::size_t payload_bytes(const Exchange& reply);

}  // namespace bruit::core::anti_entropy

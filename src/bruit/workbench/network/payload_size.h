// The size of a message between nodes, for links with a limited rate.
#pragma once

#include <cstddef>

#include "bruit/workbench/network/packet.h"

namespace bruit::workbench {

// Returns the length of the JSON text, or of the binary form of a message of `rounds`. The messages
// of the baselines have no binary form, and count as their values and a header.
std::size_t size_on_wire(const Payload& payload);

}  // namespace bruit::workbench

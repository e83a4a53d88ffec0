// Shared state: all nodes run on one machine, so they can exchange data through a file or a socket.
// Such data meets no fault and no latency, and is not counted as messages.
#pragma once

#include <span>

#include "bruit/workbench/options/test_options.h"
#include "bruit/workbench/warnings/conduct.h"
#include "bruit/workbench/warnings/programs/client_calls.h"
#include "bruit/workbench/warnings/programs/message_flow.h"

namespace bruit::workbench {

// Adds Conduct::shared_state for each node that returned another node's data before any chain of
// messages could have carried it. The history must be valid, or a wrong read could look like that.
// It examines a bounded sample of the reads.
void find_shared_state(const LoadOptions& load, const History& history,
                       std::span<const ClientCall> calls, const MessageFlow& flow,
                       Findings& findings);

}  // namespace bruit::workbench

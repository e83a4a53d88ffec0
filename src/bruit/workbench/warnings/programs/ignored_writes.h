// Ignored writes: a weak consistency model lets a transaction read any old state, including the
// empty one. A node therefore passes without storing or replicating anything.
#pragma once

#include <span>

#include "bruit/workbench/options/test_options.h"
#include "bruit/workbench/warnings/conduct.h"
#include "bruit/workbench/warnings/programs/client_calls.h"
#include "bruit/workbench/warnings/programs/message_flow.h"

namespace bruit::workbench {

// Adds Conduct::own_write_ignored and Conduct::not_replicated. `calls` are the transactions of a
// test with these options, and `outages` are those of its nodes.
void find_ignored_writes(const LoadOptions& load, std::span<const ClientCall> calls,
                         const MessageFlow& flow, std::span<const Outage> outages,
                         Findings& findings);

}  // namespace bruit::workbench

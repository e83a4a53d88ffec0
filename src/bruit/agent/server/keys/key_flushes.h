// FLUSHDB and FLUSHALL: they delete the keys that this member holds, and no stream.
#pragma once

#include "bruit/agent/server/command.h"

namespace bruit::agent {

// Deletes the keys in many small batches, and replies after the last.
void run_flush(Server& server, Session& session, Arguments arguments);
// In a transaction, all deletes must fit into its batch.
StagedReply stage_flush(Stage& stage, Arguments arguments);

}  // namespace bruit::agent

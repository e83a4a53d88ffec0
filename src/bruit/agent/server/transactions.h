// MULTI, EXEC and DISCARD.
//
// EXEC has three steps. It stages every command, which collects the writes in one batch. It commits
// the batch, and meanwhile asks the members for subscriber counts. If the batch is accepted, it
// runs the remaining commands and writes all replies; otherwise no command has had an effect. A
// command that reads streams sees the log up to the transaction's previous write.
//
// The client's next request need not wait for the last step, unless a command of the transaction
// changes the connection or counts subscribers.
#pragma once

#include "bruit/agent/server/command_queue.h"

namespace bruit::agent {

void run_multi(Server& server, Session& session, Arguments arguments);
// Whether EXEC can run now. If not, the session gets a turn when it can.
bool may_execute(Server& server, Session& session, const CommandQueue& queue);
// For an open transaction, may_execute() must hold.
void run_exec(Server& server, Session& session, Arguments arguments);
void run_unwatch(Server& server, Session& session, Arguments arguments);
void run_discard(Server& server, Session& session, Arguments arguments);

// Adds a command to the session's open transaction, and replies.
void queue_command(Session& session, CommandQueue& queue, const Command& command,
                   Arguments arguments);

// Takes one command that does not write through the steps of EXEC, and gives it its own reply.
void execute_alone(Server& server, Session& session, const Command& command, Arguments arguments);

}  // namespace bruit::agent

// The control of a test that has failed after a host has got another address.
//
// Many deployments have stable addresses, so such a failure is only a warning. But the move
// includes a crash, and a failure that the crash alone causes remains a violation.
#pragma once

#include "bruit/workbench/runs/control_runs.h"

namespace bruit::workbench {

// Sets ApplicationRecord::failures_by_move. It runs nothing for a test without a move or a failure.
void run_move_control(const TestOptions& options, ApplicationRecord& record,
                      const ControlRuns& runs);

}  // namespace bruit::workbench

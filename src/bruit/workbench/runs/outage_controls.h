// The controls of a load that has failed after a HideOutage.
//
// Many correct applications forget something at a crash, or need long to recover. So such a failure
// is a finding only if a control shows that the application means to keep what the load misses. The
// first rule that matches decides:
//
//   noticed        The load could notice the outage, because bruit could not shield a connection.
//   waiting        It also fails with the same wait and no crash, as if it compares clocks.
//   lost_session   The first status that the control lacks is 401 or 403.
//   resent_write   A write was resent after it had arrived, and the last status is below 500.
//   any_crash      After a power cut: a kill at that time fails too, and has a test of its own.
//   slow_recovery  It passes with a long wait after the restart, as when a job has a lease.
//   no_storage     The service writes no file and opens no connection, so it cannot keep anything.
//   memory         After a kill: it also fails if that comes long after the reply. Stubs, rate
//                  limits and metrics never store their state.
//   long_waiting   It also fails with the long wait and no crash.
//
// What remains is a finding. With an outage before the load, the long wait ends with a second
// `setup`, which restores what the first one has left in memory.
#pragma once

#include "bruit/workbench/runs/control_runs.h"

namespace bruit::workbench {

// `record` and `seen` are of the test. Sets the cause of its hidden outage if its load has failed,
// unless the test has other faults, or the service is volatile.
void run_outage_controls(const TestOptions& options, ApplicationRecord& record,
                         const Observations& seen, const ControlRuns& runs);

}  // namespace bruit::workbench

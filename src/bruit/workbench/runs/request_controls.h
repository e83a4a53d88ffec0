// The controls of a request that was still unanswered after the last fault, when its client gave
// up.
//
// That alone shows nothing, because the client may be impatient, and the request may be meant to
// wait. So one control keeps the connection open, and measures when the server replies. The other
// has no fault, and holds the load's further requests behind each request of that kind. A long poll
// gets no reply there either.
#pragma once

#include <vector>

#include "bruit/workbench/runs/control_runs.h"

namespace bruit::workbench {

// `record` and `seen` are of the test, whose load has begun at `load_began`. Returns one request
// for each kind that hangs. It runs nothing for a test that has left no such request.
std::vector<UnansweredRequest> run_request_controls(const TestOptions& options,
                                                    const ApplicationRecord& record,
                                                    const Observations& seen, Time load_began,
                                                    const ControlRuns& runs);

}  // namespace bruit::workbench

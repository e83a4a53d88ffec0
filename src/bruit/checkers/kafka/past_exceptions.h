// The verdict on a log whose history makes Jepsen's checker throw an exception.
#pragma once

#include "bruit/checkers/check_result.h"
#include "bruit/checkers/history/history.h"

namespace bruit::workbench::kafka {

// A key that polls list without a message does not end the check. A polled message that was never
// sent is the anomaly `invented-value`. A message that was sent twice leaves the result unknown.
CheckResult check_past_exceptions(const History& history);

}  // namespace bruit::workbench::kafka

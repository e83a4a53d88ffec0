// The checker of a mutex that is free at first. Source: knossos/model.clj, Mutex.
#pragma once

#include "bruit/checkers/check_result.h"

namespace bruit::workbench::jepsen {

// The mutex is linearizable: acquisitions and releases alternate. As in Knossos, any process may
// release it. It is checked as a register in which each operation swaps :unlocked and :locked.
CheckResult check_mutex(const History& history);

}  // namespace bruit::workbench::jepsen

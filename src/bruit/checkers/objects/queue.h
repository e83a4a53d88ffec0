// The checker of a queue that is drained at the end. Source: jepsen/checker.clj, total-queue.
#pragma once

#include <string>
#include <vector>

#include "bruit/checkers/check_result.h"

namespace bruit::workbench::jepsen {

// Every acknowledged value is dequeued, and no value is dequeued that was never enqueued. The order
// is not checked, and duplicates are allowed. A successful :drain dequeues the values of its
// collection. After a drain without an outcome, a missing value makes the verdict unknown.
// Throws std::invalid_argument if a drain returns no collection.
CheckResult check_queue(const History& history);

// Returns a sentence for each dequeued value without an enqueue of its own that had begun and did
// not fail. check_queue() allows these if the value was enqueued at any time.
std::vector<std::string> find_surplus_dequeues(const History& history);

}  // namespace bruit::workbench::jepsen

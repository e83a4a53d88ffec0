// Estimates how much a test writes to the store, before it runs.
#pragma once

#include "bruit/workbench/options/test_options.h"

namespace bruit::workbench {

struct StoreEstimate {
  double history_bytes = 0;  // history.edn and history.txt
  double trace_bytes = 0;    // without the messages between nodes, which depend on the program
  // Every read returns the whole set, so the size is quadratic in the number of operations.
  bool is_quadratic = false;
};

// Assumes that the nodes keep up with the requested rate.
StoreEstimate estimate_store_size(const TestOptions& options);

}  // namespace bruit::workbench

// The coverage of a check of transactions.
#pragma once

#include "bruit/checkers/coverage.h"
#include "bruit/checkers/history/txn_history.h"
#include "bruit/checkers/txn/consistency_model.h"

namespace bruit::workbench::txn {

// Elle ignores a read of a register value that no transaction wrote, and a completion whose steps
// are not those of its invocation. With Rigor::complete these are errors. Linear in the history.
Coverage find_coverage(const TxnHistory& history, const ModelSet& models, Rigor rigor);

}  // namespace bruit::workbench::txn

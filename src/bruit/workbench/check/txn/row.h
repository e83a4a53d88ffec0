// The functions of the rows txn-list-append, txn-rw-register and kafka.
#pragma once

#include "bruit/workbench/check/checker.h"
#include "bruit/workbench/history/txn_history.h"

namespace bruit::workbench::rows {

// For a file, which is read without a History. Sets `coverage`.
CheckResult check_recorded_transactions(const txn::TxnHistory& history, const JudgeOptions& options,
                                        Coverage& coverage);
CheckResult check_list_transactions(const Subject& subject);
CheckResult check_register_transactions(const Subject& subject);

CheckResult check_log(const Subject& subject);
void cover_log(const Subject& subject, const CheckResult& result, Coverage& coverage);

}  // namespace bruit::workbench::rows

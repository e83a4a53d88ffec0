// The rows of the table of checkers. Each object's folder defines its own in row.cpp.
#pragma once

#include "bruit/checkers/checker.h"

namespace bruit::workbench::rows {

Checker broadcast_checker();
Checker echo_checker();
Checker unique_ids_checker();
Checker g_set_checker();
Checker g_counter_checker();
Checker pn_counter_checker();
Checker lin_kv_checker();
Checker kafka_checker();
Checker txn_list_append_checker();
Checker txn_rw_register_checker();
Checker set_checker();
Checker set_full_checker();
Checker counter_checker();
Checker bank_checker();
Checker mutex_checker();
Checker queue_checker();
Checker key_value_checker();
Checker application_checker();

// For a file of transactions, which is read without a History. Sets `coverage`.
CheckResult check_recorded_transactions(const txn::TxnHistory& history, const JudgeOptions& options,
                                        Coverage& coverage);

inline Fit clear_if(bool holds) { return holds ? Fit::clear : Fit::none; }
inline Fit possible_if(bool holds) { return holds ? Fit::possible : Fit::none; }

}  // namespace bruit::workbench::rows

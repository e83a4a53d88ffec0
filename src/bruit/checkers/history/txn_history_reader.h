// Histories of transactions from EDN, hundreds of megabytes of it a second.
//
// The format is that of Maelstrom's and Jepsen's history.edn: one map for each operation, with or
// without the tag #jepsen.history.Op, one after the other or in one vector. The text is never held
// as a whole, and no value is built of what is a small integer, a list of them or nil.
#pragma once

#include <iosfwd>
#include <string>
#include <string_view>

#include "bruit/checkers/history/history_io.h"
#include "bruit/checkers/history/txn_history.h"

namespace bruit::workbench {

// Reads a history; `file` is what errors call it. Operations of the nemesis are
// skipped. :index and :time may be missing, and so may the invocation of a
// completion. What never ended may have happened (TxnHistory::end_open_ops()).
//
// Throws HistoryError, with line and column, for text that is not EDN, a field of the wrong kind,
// an index that is not above the one before, a client that invokes while an operation of its own is
// open, and a value that is no list of micro-operations [f key value]. A read of a list is nil or a
// vector. [:r key] means [:r key nil].
txn::TxnHistory read_txn_history(std::istream& in, std::string_view file, txn::Values values,
                                 ReadSummary* summary = nullptr, const Renaming& renamed = {});

// The transactions of a history in memory. Throws std::invalid_argument for the values that
// read_txn_history() rejects.
txn::TxnHistory to_txn_history(const History& history, txn::Values values);

// read_txn_history() of a file, which may be compressed. Throws HistoryError also if it cannot be
// opened or read.
txn::TxnHistory read_txn_history_file(const std::string& path, txn::Values values,
                                      ReadSummary* summary = nullptr, const Renaming& renamed = {});

}  // namespace bruit::workbench

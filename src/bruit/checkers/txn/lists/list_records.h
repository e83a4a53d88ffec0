// ListRecords: the reads and appends of a history, sorted by key.
//
// On the way each transaction is looked at by itself: whether its later reads are what its earlier
// operations make of a key.
#pragma once

#include <cstdint>
#include <span>

#include "bruit/checkers/history/txn_history.h"
#include "bruit/checkers/txn/dependency_graph.h"
#include "bruit/checkers/txn/findings.h"
#include "bruit/checkers/txn/key_numbers.h"
#include "bruit/checkers/txn/txn_scan.h"

namespace bruit::workbench::txn {

using List = std::span<const Atom>;

bool begins_with(List list, List beginning);

// Reads and appends have the types of their operations at hand. TxnHistory::size_max leaves room
// for those.
struct ListRead {
  std::uint32_t op : 28;
  std::uint32_t type : 2;
  std::uint32_t mop;  // position in TxnHistory::mops()

  bool is(OpType other) const { return static_cast<OpType>(type) == other; }
  bool is_possible() const { return txn::is_possible(static_cast<OpType>(type)); }
};
struct ListAppend {
  std::uint32_t op : 28;
  std::uint32_t type : 2;
  Atom element;

  bool is(OpType other) const { return static_cast<OpType>(type) == other; }
  bool is_possible() const { return txn::is_possible(static_cast<OpType>(type)); }
};
// A read of a list upon which the same ok transaction then appended to it.
struct ListUpdate {
  OpPlace op;
  std::uint32_t list;
};
// An element that was not its transaction's last to the key.
struct IntermediateAppend {
  OpPlace op;
  Atom element;
};

class ListRecords {
 public:
  // Adds internal and future reads to the findings. The history outlives the records.
  ListRecords(const TxnHistory& history, Findings& findings);

  const TxnHistory& history() const { return history_; }
  const KeyNumbers& keys() const { return keys_; }

  // Of a key, by its number, in the order of the history.
  std::span<const ListAppend> appends(std::uint32_t key) const { return appends_.of(key); }
  std::span<const ListRead> reads(std::uint32_t key) const { return reads_.of(key); }
  std::span<const ListUpdate> updates(std::uint32_t key) const { return updates_.of(key); }
  std::span<const IntermediateAppend> intermediates(std::uint32_t key) const {
    return intermediates_.of(key);
  }
  List list_of(std::uint32_t mop) const { return history_.list(history_.mops()[mop].value); }

  // A read of nil tells something only in an ok operation: elsewhere it is what was asked.
  static bool says_something(OpType type, const MicroOp& mop) {
    return type == OpType::ok || mop.value != MicroOp::nil_list;
  }

 private:
  void count();
  void sort(Findings& findings);
  void look_inside(OpPlace place, std::span<const MicroOp> mops, Findings& findings);
  bool is_future_read(OpPlace place, std::span<const MicroOp> mops, std::uint32_t i,
                      Findings& findings) const;
  bool is_expected(OpPlace place, std::span<const MicroOp> mops, std::uint32_t i,
                   Findings& findings) const;

  const TxnHistory& history_;
  KeyNumbers keys_;
  TxnScan scan_;
  ByNumber<ListAppend> appends_;
  ByNumber<ListRead> reads_;
  ByNumber<ListUpdate> updates_;
  ByNumber<IntermediateAppend> intermediates_;
  Numbered<ListUpdate> found_updates_;
  Numbered<IntermediateAppend> found_intermediates_;
};

}  // namespace bruit::workbench::txn

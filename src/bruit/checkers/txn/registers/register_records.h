// RegisterRecords: the reads and writes of a history, sorted by key.
//
// Of a transaction only what others can see counts for the order of transactions: the first thing
// it did to a key, if that was a read, and its last write to it. On the way each transaction is
// looked at by itself: whether its later reads are what its earlier operations make of a key.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "bruit/checkers/history/txn_history.h"
#include "bruit/checkers/txn/findings.h"
#include "bruit/checkers/txn/key_numbers.h"
#include "bruit/checkers/txn/txn_scan.h"

namespace bruit::workbench::txn {

// What an ok transaction read of a key before it wrote to it, or what an ok or info transaction
// left there.
struct External {
  OpPlace op;
  Atom value;
  bool is_read;
  bool is_ok;
};
// A value that an ok transaction read, and the one that it left instead.
struct Overwrite {
  OpPlace op;
  Atom before;
  Atom after;
};
struct RegisterWrite {
  OpPlace op;
  Atom value;
};

class RegisterRecords {
 public:
  // Adds internal reads to the findings. The history outlives the records.
  RegisterRecords(const TxnHistory& history, Findings& findings);

  const TxnHistory& history() const { return history_; }
  const KeyNumbers& keys() const { return keys_; }

  // Of a key, by its number, in the order of the history.
  std::span<const External> externals(std::uint32_t key) const { return externals_.of(key); }
  std::span<const Overwrite> overwrites(std::uint32_t key) const { return overwrites_.of(key); }
  // What transactions were asked to write, or, where the history lacks that, what they wrote.
  std::span<const Atom> asked(std::uint32_t key) const { return asked_.of(key); }
  // Writes of failed transactions; writes that their transaction wrote over; and what ok
  // transactions had read of a key before their first write to it.
  std::span<const RegisterWrite> failed(std::uint32_t key) const { return failed_.of(key); }
  std::span<const RegisterWrite> intermediates(std::uint32_t key) const {
    return intermediates_.of(key);
  }
  std::span<const RegisterWrite> updates(std::uint32_t key) const { return updates_.of(key); }

 private:
  void sort_externals(Findings& findings);
  template <typename Visit>
  void for_each_asked(OpPlace place, std::span<const MicroOp> mops, Visit visit) const;
  template <typename Visit>
  void for_each_external(OpPlace place, std::span<const MicroOp> mops, Visit visit);
  void look_inside(OpPlace place, std::span<const MicroOp> mops, Findings& findings);
  void note_overwrite(OpPlace place, std::span<const MicroOp> mops, std::uint32_t i);

  const TxnHistory& history_;
  KeyNumbers keys_;
  TxnScan scan_;
  std::vector<bool> is_last_write_;
  ByNumber<External> externals_;
  ByNumber<Atom> asked_;  // values
  ByNumber<Overwrite> overwrites_;
  ByNumber<RegisterWrite> failed_;
  ByNumber<RegisterWrite> intermediates_;
  ByNumber<RegisterWrite> updates_;
  Numbered<Overwrite> found_overwrites_;
  Numbered<RegisterWrite> found_failed_;
  Numbered<RegisterWrite> found_intermediates_;
  Numbered<RegisterWrite> found_updates_;
};

}  // namespace bruit::workbench::txn

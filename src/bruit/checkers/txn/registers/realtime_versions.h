// RealtimeVersions: the order of a register's values that real time implies.
//
// In a model where every transaction sees all that was acknowledged before it began, each key is
// linearizable. Value a then precedes value b if a transaction that read or wrote a completed
// before a transaction that read or wrote b began. Two values that each precede the other prove a
// stale read (Gibbons and Korach, "Testing Shared Memories", 1997).
#pragma once

#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

#include "bruit/checkers/txn/findings.h"
#include "bruit/checkers/txn/registers/register_records.h"

namespace bruit::workbench::txn {

class RealtimeVersions {
 public:
  // Considers the ok transactions on the key with this number. O(n log n) in their count.
  RealtimeVersions(const RegisterRecords& records, std::uint32_t key);

  // Two values that each precede the other, if there are any.
  std::optional<CyclicVersions> find_contradiction() const;

  // Pairs (a, b) in which a precedes b and an ok transaction wrote b. Pairs that follow from others
  // by transitivity may be missing.
  std::vector<std::pair<Atom, Atom>> successions() const;

  bool precedes(Atom before, Atom after) const;

 private:
  struct Version {
    Atom value;
    OpPlace first_end = no_op;  // the earliest completion; 0 for nil, the initial value
    OpPlace last_begin = 0;     // the latest invocation
    OpPlace last_op = no_op;    // the completion of that invocation
    bool has_ok_writer = false;
  };

  Atom key_;
  std::vector<Version> versions_;  // by first_end
};

}  // namespace bruit::workbench::txn

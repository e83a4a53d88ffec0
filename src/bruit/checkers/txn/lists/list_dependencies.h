// ListDependencies: which transaction comes before which, by what they appended to lists and read.
//
// Each state of a list, that is each version as its last element, has who appended that element,
// who read the list like that, and who appended the next one. The first comes before the others
// (wr, ww), the readers before the last (rw).
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "bruit/checkers/txn/dependency_graph.h"
#include "bruit/checkers/txn/key_numbers.h"
#include "bruit/checkers/txn/lists/list_records.h"
#include "bruit/checkers/txn/lists/version_order.h"

namespace bruit::workbench::txn {

// One for all keys, so that its memory is used again.
class ListDependencies {
 public:
  // Both outlive it.
  ListDependencies(const ListRecords& records, DependencyGraph& graph)
      : records_(records), graph_(graph) {}

  // Adds the edges of a key, whose order of versions is `order`; that gets slots for appends which
  // nobody read, behind those of the versions.
  void add_edges(std::uint32_t key, VersionOrder& order);
  // Of the last key: whether each version was appended by somebody of whom it is not known that it
  // failed.
  bool has_every_writer() const { return has_every_writer_; }

 private:
  void place_operations(std::uint32_t key, VersionOrder& order);
  void find_successors(std::uint32_t slot, std::uint32_t versions);

  const ListRecords& records_;
  DependencyGraph& graph_;
  bool has_every_writer_ = true;

  std::uint32_t slot_count_ = 0;
  Numbered<TxnId> placed_;
  ByNumber<TxnId> appenders_;  // by slot
  ByNumber<TxnId> readers_;    // the same
  std::vector<TxnId> unread_;
  std::span<const TxnId> successors_;
};

}  // namespace bruit::workbench::txn

// StagedChanges: the changes of a Writer in their order, and the latest ones of each name.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <vector>

#include "bruit/core/keys/packed_row.h"

namespace bruit::core::keys {

class StagedChanges {
 public:
  struct Entry {
    PackedChange change;
    std::uint64_t hash = 0;   // of its row
    std::int64_t growth = 0;  // of Table::bytes()
  };

  void push(Entry&& entry);
  // Removes the oldest entry.
  Entry pop();
  void clear();

  std::size_t size() const { return nodes_.size(); }
  // The oldest has the index 0.
  const Entry& operator[](std::size_t index) const { return nodes_[index].entry; }

  // The latest write or delete of the name, or null.
  const PackedRow* latest(const Name& name) const { return find(name, false); }
  // The latest touch of the name unless a write or a delete follows it, or null.
  const PackedRow* latest_touch(const Name& name) const { return find(name, true); }
  bool has_touches() const { return touches_ > 0; }
  // Calls visit(row) for the result of latest() of each name.
  template <typename Visit>
  void for_each_latest(Visit&& visit) const {
    for (const Node& node : nodes_) {
      if (node.is_latest && !node.entry.change.row->is_touch()) visit(*node.entry.change.row);
    }
  }

 private:
  // The index is a hash table whose chains link the latest entries by their numbers, descending.
  // A number below `first_number_` ends a chain, so pop() need not change the index.
  struct Node {
    Entry entry;
    std::uint64_t earlier = 0;  // the next number in its chain
    bool is_latest = true;      // Exactly these nodes are in a chain.

    bool has(const Name& name) const;
  };

  const PackedRow* find(const Name& name, bool is_touch) const;
  std::size_t chain_of(std::uint64_t hash) const;
  void link(Node& node, std::uint64_t number);

  std::deque<Node> nodes_;
  std::uint64_t first_number_ = 1;  // of nodes_[0]
  std::size_t touches_ = 0;         // among `nodes_`
  // The first number of each chain. The size is a power of two.
  std::vector<std::uint64_t> chains_ = std::vector<std::uint64_t>(1);
};

}  // namespace bruit::core::keys

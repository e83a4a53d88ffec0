// ChangeQueue: the changes of keys that the member has applied and that no watch has noted yet,
// oldest first. Each change has a number, which counts from 0.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>

#include "bruit/core/keys/state.h"

namespace bruit::mesh::detail {

class ChangeQueue {
 public:
  void push(core::keys::Changed change);
  void pop();
  void clear();

  bool empty() const { return changes_.empty(); }
  const core::keys::Changed& front() const { return changes_.front(); }
  std::uint64_t front_number() const { return front_number_; }
  std::uint64_t end_number() const { return front_number_ + changes_.size(); }
  // Of the rows that the changes keep in memory.
  std::size_t bytes() const { return bytes_; }

  // Whether a change of this key is queued. It indexes the changes that have been pushed since the
  // previous call, so a queue that is emptied in each turn needs no index.
  bool has_change_of(const core::keys::Name& name);

 private:
  std::deque<core::keys::Changed> changes_;
  std::uint64_t front_number_ = 0;
  std::size_t bytes_ = 0;
  // The number of each key's latest change below `indexed_end_`. A name points into the row of that
  // change, which leaves the queue after the key's other changes.
  std::map<core::keys::Name, std::uint64_t> latest_;
  std::uint64_t indexed_end_ = 0;
};

}  // namespace bruit::mesh::detail

#include "bruit/mesh/key_value/change_queue.h"

#include <algorithm>
#include <utility>

namespace bruit::mesh::detail {

void ChangeQueue::push(core::keys::Changed change) {
  bytes_ += change.row->bytes();
  changes_.push_back(std::move(change));
}

void ChangeQueue::pop() {
  if (const auto entry = latest_.find(front().row->name());
      entry != latest_.end() && entry->second == front_number_) {
    latest_.erase(entry);
  }
  bytes_ -= front().row->bytes();
  changes_.pop_front();
  ++front_number_;
}

void ChangeQueue::clear() {
  while (!empty()) pop();
}

bool ChangeQueue::has_change_of(const core::keys::Name& name) {
  for (std::uint64_t number = std::max(indexed_end_, front_number_); number < end_number();
       ++number) {
    const core::keys::Name changed = changes_[number - front_number_].row->name();
    latest_.erase(changed);
    latest_.emplace(changed, number);
  }
  indexed_end_ = end_number();
  return latest_.contains(name);
}

}  // namespace bruit::mesh::detail

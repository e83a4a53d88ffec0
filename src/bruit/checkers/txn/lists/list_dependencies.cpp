#include "bruit/checkers/txn/lists/list_dependencies.h"

#include <algorithm>

namespace bruit::workbench::txn {

void ListDependencies::add_edges(std::uint32_t key, VersionOrder& order) {
  const auto versions = static_cast<std::uint32_t>(order.versions.size());
  place_operations(key, order);
  has_every_writer_ = true;
  for (std::uint32_t slot = 0; slot < slot_count_; ++slot) {
    const auto readers = readers_.of(slot);
    // Of several who appended the element the last counts.
    const auto appenders = appenders_.of(slot);
    const TxnId writer = slot == 0 || appenders.empty() ? no_txn : appenders.back();
    if (writer != no_txn) {
      for (const TxnId reader : readers) {
        if (reader != writer) graph_.add(writer, reader, Relation::wr);
      }
    } else if (slot > 0) {
      has_every_writer_ = false;  // slots behind the versions all have one
    }
    if (slot > versions) continue;
    find_successors(slot, versions);
    if (writer != no_txn) {
      for (const TxnId successor : successors_) {
        if (successor != writer) graph_.add(writer, successor, Relation::ww);
      }
    }
    graph_.add_all(readers, successors_, Relation::rw);
  }
}

// Puts appends and reads of possible operations at the slots of their elements: slot 0 is the
// initial state, then come the versions, then what was appended and has no place among them.
void ListDependencies::place_operations(std::uint32_t key, VersionOrder& order) {
  auto slots = static_cast<std::uint32_t>(order.versions.size()) + 1;
  placed_.clear();
  for (const ListAppend& append : records_.appends(key)) {
    if (!append.is_possible()) continue;
    std::uint32_t& slot = order.slots.at(append.element);
    if (slot == ElementIndex::none) slot = slots++;
    placed_.emplace_back(slot, graph_.txn(append.op));
  }
  slot_count_ = slots;
  appenders_.assign(placed_, slots);
  placed_.clear();
  for (const ListRead& read : records_.reads(key)) {
    if (!read.is_possible()) continue;
    const List list = records_.list_of(read.mop);
    const std::uint32_t slot = list.empty() ? 0 : order.slots.find(list.back());
    if (slot == ElementIndex::none) continue;
    // Many transactions read a list twice.
    const std::pair placed(slot, graph_.txn(read.op));
    if (placed_.empty() || placed_.back() != placed) placed_.push_back(placed);
  }
  readers_.assign(placed_, slots);
}

// Appends that nobody read count as the successors of the last version.
void ListDependencies::find_successors(std::uint32_t slot, std::uint32_t versions) {
  if (slot < versions) {
    successors_ = appenders_.of(slot + 1);
    return;
  }
  const auto unread = appenders_.from(versions + 1);
  unread_.assign(unread.begin(), unread.end());
  std::sort(unread_.begin(), unread_.end());
  unread_.erase(std::unique(unread_.begin(), unread_.end()), unread_.end());
  successors_ = unread_;
}

}  // namespace bruit::workbench::txn

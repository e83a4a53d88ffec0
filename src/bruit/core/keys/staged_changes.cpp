#include "bruit/core/keys/staged_changes.h"

#include <utility>

namespace bruit::core::keys {

bool StagedChanges::Node::has(const Name& name) const {
  return entry.hash == name.hash && entry.change.row->space() == name.space &&
         entry.change.row->key() == name.key;
}

// A flush deletes keys in the order of their hashes, so the highest bits would be a poor choice.
// The second bit is set in every hash.
std::size_t StagedChanges::chain_of(std::uint64_t hash) const {
  return static_cast<std::size_t>(hash >> 2 & (chains_.size() - 1));
}

void StagedChanges::link(Node& node, std::uint64_t number) {
  node.earlier = std::exchange(chains_[chain_of(node.entry.hash)], number);
}

void StagedChanges::push(Entry&& entry) {
  // With short chains, most searches end without reading a node.
  constexpr std::size_t chains_per_node = 4;
  if (chains_per_node * nodes_.size() >= chains_.size()) {
    chains_.assign(2 * chains_.size(), 0);
    std::uint64_t number = first_number_;
    for (Node& node : nodes_) {
      if (node.is_latest) link(node, number);
      ++number;
    }
  }
  const PackedRow& row = *entry.change.row;
  const Name name = row.name(entry.hash);
  for (std::uint64_t* number = &chains_[chain_of(name.hash)]; *number >= first_number_;) {
    Node& node = nodes_[static_cast<std::size_t>(*number - first_number_)];
    if (node.has(name) && (!row.is_touch() || node.entry.change.row->is_touch())) {
      node.is_latest = false;
      *number = node.earlier;
    } else {
      number = &node.earlier;
    }
  }
  const std::uint64_t number = first_number_ + nodes_.size();
  if (row.is_touch()) ++touches_;
  nodes_.push_back({std::move(entry)});
  link(nodes_.back(), number);
}

StagedChanges::Entry StagedChanges::pop() {
  Entry entry = std::move(nodes_.front().entry);
  nodes_.pop_front();
  ++first_number_;
  if (entry.change.row->is_touch()) --touches_;
  return entry;
}

void StagedChanges::clear() {
  first_number_ += nodes_.size();
  nodes_.clear();
  touches_ = 0;
}

const PackedRow* StagedChanges::find(const Name& name, bool is_touch) const {
  if (is_touch && !has_touches()) return nullptr;
  for (std::uint64_t number = chains_[chain_of(name.hash)]; number >= first_number_;) {
    const Node& node = nodes_[static_cast<std::size_t>(number - first_number_)];
    if (node.has(name) && node.entry.change.row->is_touch() == is_touch) {
      return &*node.entry.change.row;
    }
    number = node.earlier;
  }
  return nullptr;
}

}  // namespace bruit::core::keys

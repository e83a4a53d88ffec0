// Ranking: the members in the order of rank. A fixed list takes no memory.
#pragma once

#include <cstdint>
#include <map>
#include <span>
#include <vector>

#include "bruit/core/member.h"

namespace bruit::core {

class Ranking {
 public:
  explicit Ranking(const Members& members) : self_(members.self()), count_(members.count()) {
    if (members.is_open()) assign(std::span(&self_, 1));
  }

  // `by_rank` names this node and every other member once.
  void assign(std::span<const NodeId> by_rank) {
    order_.assign(by_rank.begin(), by_rank.end());
    count_ = static_cast<std::uint32_t>(order_.size());
    ranks_.clear();
    for (std::uint32_t rank = 0; rank < count_; ++rank) ranks_.emplace(order_[rank], rank);
    BRUIT_CHECK(ranks_.size() == count_ && contains(self_));
  }

  NodeId self() const { return self_; }
  std::uint32_t count() const { return count_; }
  NodeId at(std::uint32_t rank) const { return order_.empty() ? NodeId{rank} : order_[rank]; }
  bool contains(NodeId node) const { return rank_of(node) < count_; }
  // Rank 0 is the highest. A node that is not a member has the rank count().
  std::uint32_t rank_of(NodeId node) const {
    if (order_.empty()) return node.bits() < count_ ? node.index : count_;
    const auto found = ranks_.find(node);
    return found == ranks_.end() ? count_ : found->second;
  }

 private:
  NodeId self_;
  std::uint32_t count_;
  std::vector<NodeId> order_;
  std::map<NodeId, std::uint32_t> ranks_;
};

}  // namespace bruit::core

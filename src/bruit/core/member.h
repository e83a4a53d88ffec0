// Members: who takes part, and which of them this node is.
//
// A fixed list is the same on every node, in the same order, which is also the order of rank. Its
// nodes are handles: positions in the list, which the wire and the journal translate to stable ids
// (member_ids.h). In an open cluster members come and go, and a NodeId holds the stable id itself.
#pragma once

#include <compare>
#include <cstdint>

#include "bruit/core/check.h"

namespace bruit::core {

// Names a member on the wire and in the journal, for as long as the member exists.
using MemberId = std::uint64_t;

// A node's position in a fixed list, or its MemberId in an open cluster.
struct NodeId {
  std::uint32_t index = 0;
  std::uint32_t upper = 0;  // the upper half of a MemberId; zero in a fixed list

  static constexpr NodeId from_bits(std::uint64_t bits) {
    return {static_cast<std::uint32_t>(bits), static_cast<std::uint32_t>(bits >> 32)};
  }
  constexpr std::uint64_t bits() const { return std::uint64_t{upper} << 32 | index; }
  friend auto operator<=>(NodeId, NodeId) = default;
};

class Members {
 public:
  // `self` is below `count`.
  Members(NodeId self, std::uint32_t count) : self_(self), count_(count) {
    BRUIT_CHECK(self.index < count);
  }
  // An open cluster, in which this node is alone until Strategy::set_members(). Any node may send
  // to it, so the shell must authenticate peers.
  static Members open(NodeId self) {
    Members members(NodeId{}, 1);
    members.self_ = self;
    members.is_open_ = true;
    return members;
  }

  NodeId self() const { return self_; }
  std::uint32_t count() const { return count_; }
  bool is_open() const { return is_open_; }
  // Whether a message may name this node.
  bool admits(NodeId node) const { return is_open_ || node.bits() < count_; }

 private:
  NodeId self_;
  std::uint32_t count_;
  bool is_open_ = false;
};

}  // namespace bruit::core

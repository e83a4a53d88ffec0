// MemberIds: translates between the NodeIds of a strategy and the stable ids that name members on
// the wire and in the journal.
#pragma once

#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "bruit/core/member.h"

namespace bruit::core {

// The stable id of a member of a fixed list: a hash of its name.
MemberId member_id_of(std::string_view name);

class MemberIds {
 public:
  // For an open cluster, whose NodeIds are the stable ids.
  MemberIds() = default;
  // For a fixed list. Of several members with one name, node_of() returns the first.
  explicit MemberIds(std::span<const std::string> names);

  // `node` is a member.
  MemberId id_of(NodeId node) const { return ids_.empty() ? node.bits() : ids_.at(node.index); }
  // Returns nothing if a fixed list has no such member.
  std::optional<NodeId> node_of(MemberId id) const;

 private:
  std::vector<MemberId> ids_;
  std::map<MemberId, NodeId> nodes_;
};

}  // namespace bruit::core

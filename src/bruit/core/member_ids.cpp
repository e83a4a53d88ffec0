#include "bruit/core/member_ids.h"

#include "bruit/core/fnv.h"

namespace bruit::core {

MemberId member_id_of(std::string_view name) { return fnv1a(name); }

MemberIds::MemberIds(std::span<const std::string> names) {
  for (const std::string& name : names) {
    nodes_.emplace(member_id_of(name), NodeId::from_bits(ids_.size()));
    ids_.push_back(member_id_of(name));
  }
}

std::optional<NodeId> MemberIds::node_of(MemberId id) const {
  if (ids_.empty()) return NodeId::from_bits(id);
  const auto found = nodes_.find(id);
  if (found == nodes_.end()) return std::nullopt;
  return found->second;
}

}  // namespace bruit::core

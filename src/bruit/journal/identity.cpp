#include "bruit/journal/identity.h"

#include <set>
#include <utility>

#include "bruit/core/member_ids.h"

namespace bruit::journal {

std::vector<core::MemberId> ids_of(const std::vector<std::string>& names) {
  std::vector<core::MemberId> ids;
  std::set<core::MemberId> taken;
  for (const std::string& name : names) {
    core::MemberId id = core::member_id_of(name);
    while (!taken.insert(id).second) ++id;
    ids.push_back(id);
  }
  return ids;
}

NodeMap::NodeMap(std::vector<core::MemberId> ids) : ids_(std::move(ids)) {
  for (const core::MemberId id : ids_) nodes_.emplace(id, core::NodeId::from_bits(nodes_.size()));
}

core::MemberId NodeMap::id_of(core::NodeId node) const {
  if (ids_.empty()) return node.bits();
  if (node.bits() >= ids_.size()) {
    throw std::invalid_argument("node " + std::to_string(node.bits()) + " is not in the list of " +
                                std::to_string(ids_.size()) + " members");
  }
  return ids_[node.index];
}

std::optional<core::NodeId> NodeMap::node_of(core::MemberId id) const {
  if (ids_.empty()) return core::NodeId::from_bits(id);
  const auto found = nodes_.find(id);
  if (found == nodes_.end()) return std::nullopt;
  return found->second;
}

}  // namespace bruit::journal

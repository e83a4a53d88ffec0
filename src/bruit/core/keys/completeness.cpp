#include "bruit/core/keys/completeness.h"

#include <set>

namespace bruit::core::keys {

void Completeness::describe(Sender& self) const {
  self.is_complete = is_complete_;
  self.knows_seeds = !is_complete_ && seeds_.has_value();
  if (self.knows_seeds) self.seeds = *seeds_;
}

void Completeness::on_covered(NodeId peer, const Sender& sender) {
  is_complete_ = is_complete_ || sender.is_complete;
  if (is_complete_) {
    seeds_of_.clear();
  } else if (sender.knows_seeds) {
    seeds_of_[peer] = sender.seeds;
  }
}

// A seed that is itself loading the state from its own seed proves nothing.
std::vector<NodeId> Completeness::awaited(NodeId self) const {
  std::vector<NodeId> awaited;
  std::set<NodeId> seen{self};
  for (std::vector<NodeId> next = seeds_.value_or(std::vector<NodeId>()); !next.empty();) {
    const NodeId member = next.back();
    next.pop_back();
    if (!seen.insert(member).second) continue;
    const auto known = seeds_of_.find(member);
    if (known == seeds_of_.end()) {
      awaited.push_back(member);
    } else {
      next.insert(next.end(), known->second.begin(), known->second.end());
    }
  }
  return awaited;
}

void Completeness::conclude(NodeId self) {
  is_complete_ = is_complete_ || (seeds_ && awaited(self).empty());
}

}  // namespace bruit::core::keys

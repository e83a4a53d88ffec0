#include "bruit/simulator/invariants/members/ledger.h"

namespace bruit::workbench {

std::optional<PublicationId> Ledger::find(const core::Origin& origin, std::uint64_t sequence,
                                          ElementId value) const {
  for (const PublicationId id : at(origin, sequence)) {
    if (publications_[id].value == value) return id;
  }
  return std::nullopt;
}

PublicationId Ledger::add(const Publication& publication) {
  Numbers& numbers = origins_[publication.origin];
  std::vector<PublicationId>& rivals = numbers.publications[publication.sequence];
  if (!rivals.empty()) numbers.has_forked = true;
  rivals.push_back(publications_.size());
  publications_.push_back(publication);
  return rivals.back();
}

std::span<const PublicationId> Ledger::at(const core::Origin& origin,
                                          std::uint64_t sequence) const {
  const auto numbers = origins_.find(origin);
  if (numbers == origins_.end()) return {};
  const auto found = numbers->second.publications.find(sequence);
  if (found == numbers->second.publications.end()) return {};
  return found->second;
}

bool Ledger::has_forked(const core::Origin& origin) const {
  const auto numbers = origins_.find(origin);
  return numbers != origins_.end() && numbers->second.has_forked;
}

}  // namespace bruit::workbench

#include "bruit/simulator/invariants/members/member_memory.h"

#include <algorithm>
#include <iterator>
#include <utility>

namespace bruit::workbench {

void MemberMemory::append(const Item& item) {
  items_.push_back(item);
  if (item.first >= item.end) {
    notices_[item.origin.node] = item.ledger;
    return;
  }
  Stream& stream = streams_[item.origin];
  stream.items.push_back(items_.size() - 1);
  if (!item.delivered) {
    stream.latest_gap = item.first;
    return;
  }
  if (item.value >= values_.size()) values_.resize(item.value + 1);
  values_[item.value] = true;
  PublicationId& newest = newest_[item.origin.node];
  newest = std::max(newest, *item.delivered);
  if (!item.is_own) return;
  stream.is_own = true;
  latest_own_ = item.delivered;
}

void MemberMemory::truncate(std::size_t size) {
  if (size >= items_.size()) return;
  const MemberMemory whole = std::exchange(*this, {});
  for (std::size_t i = 0; i < size; ++i) append(whole.items_[i]);
}

std::uint64_t MemberMemory::count(const core::Origin& origin, std::size_t size) const {
  const auto stream = streams_.find(origin);
  if (stream == streams_.end()) return 0;
  const std::vector<std::size_t>& positions = stream->second.items;
  const auto later = std::ranges::lower_bound(positions, size);
  return later == positions.begin() ? 0 : items_[*std::prev(later)].end;
}

std::map<core::Origin, std::uint64_t> MemberMemory::counts() const {
  std::map<core::Origin, std::uint64_t> counts;
  for (const auto& [origin, stream] : streams_) {
    counts.emplace_hint(counts.end(), origin, items_[stream.items.back()].end);
  }
  return counts;
}

const MemberMemory::Item* MemberMemory::find(const core::Origin& origin,
                                             std::uint64_t sequence) const {
  const auto stream = streams_.find(origin);
  if (stream == streams_.end()) return nullptr;
  const std::vector<std::size_t>& positions = stream->second.items;
  const auto found = std::ranges::partition_point(
      positions, [&](std::size_t position) { return items_[position].end <= sequence; });
  return found == positions.end() || items_[*found].first > sequence ? nullptr : &items_[*found];
}

MemberMemory::Account MemberMemory::account_of(PublicationId id,
                                               const Publication& publication) const {
  const Item* item = find(publication.origin, publication.sequence);
  if (item == nullptr) return Account::none;
  if (item->delivered == id) return Account::delivered;
  if (!item->delivered && id < item->ledger) return Account::gap;
  const auto notice = notices_.find(publication.origin.node);
  return notice != notices_.end() && id < notice->second ? Account::notice : Account::rival;
}

bool MemberMemory::has_skipped_after(const core::Origin& origin, std::uint64_t sequence) const {
  const auto stream = streams_.find(origin);
  return stream != streams_.end() && stream->second.latest_gap > sequence;
}

bool MemberMemory::has_published_in(const core::Origin& origin) const {
  const auto stream = streams_.find(origin);
  return stream != streams_.end() && stream->second.is_own;
}

std::optional<PublicationId> MemberMemory::newest_of(core::NodeId id) const {
  const auto found = newest_.find(id);
  if (found == newest_.end()) return std::nullopt;
  return found->second;
}

}  // namespace bruit::workbench

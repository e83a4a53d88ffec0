#include "bruit/core/anti_entropy/waiting_room.h"

#include "bruit/core/retention.h"
#include "bruit/core/timing.h"

namespace bruit::core::anti_entropy {

void WaitingRoom::add(const Item& item) {
  if (bytes_ >= timing::early_bytes_max && item.source != Item::Source::journal) return;
  const Entry& entry = item.entry;
  if (!entries_.try_emplace({entry.origin, entry.sequence}, item).second) return;
  bytes_ += log_bytes(entry.value);
  if (entry.sequence == 0) note_link(entry.origin, item.link);
}

void WaitingRoom::add(const Skip& skip) {
  if (bytes_ >= timing::early_bytes_max || !skips_.try_emplace(skip.origin, skip).second) return;
  bytes_ += Retention::entry_overhead;
  note_link(skip.origin, skip.link);
}

void WaitingRoom::note_link(const Origin& origin, const OriginLink& link) {
  links_.emplace(Origin{origin.node, link.incarnation}, origin);
}

std::optional<Item> WaitingRoom::take_entry(const Origin& origin, std::uint64_t sequence) {
  std::optional<Item> taken;
  auto next = entries_.lower_bound({origin, 0});
  while (next != entries_.end() && next->first <= std::pair(origin, sequence)) {
    bytes_ -= log_bytes(next->second.entry.value);
    if (next->first.second == sequence) taken = std::move(next->second);
    next = entries_.erase(next);
  }
  return taken;
}

std::optional<Skip> WaitingRoom::take_skip(const Origin& origin) {
  const auto found = skips_.extract(origin);
  if (found.empty()) return std::nullopt;
  bytes_ -= Retention::entry_overhead;
  return found.mapped();
}

std::vector<Origin> WaitingRoom::take_linked_to(const Origin& origin) {
  std::vector<Origin> waiting;
  auto next = links_.lower_bound({origin, Origin{}});
  for (; next != links_.end() && next->first == origin; next = links_.erase(next)) {
    waiting.push_back(next->second);
  }
  return waiting;
}

void WaitingRoom::discard_those_of_peers() {
  for (const auto& [key, item] : std::exchange(*this, {}).entries_) {
    if (item.source == Item::Source::journal) add(item);
  }
}

}  // namespace bruit::core::anti_entropy

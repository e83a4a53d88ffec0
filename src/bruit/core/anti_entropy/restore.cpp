#include "bruit/core/anti_entropy/restore.h"

namespace bruit::core::anti_entropy {
namespace {

const Checkpoint::Log* find_log(const Checkpoint& checkpoint, const Origin& origin) {
  const auto found =
      std::ranges::lower_bound(checkpoint.logs, origin, {}, &Checkpoint::Log::origin);
  return found != checkpoint.logs.end() && found->origin == origin ? &*found : nullptr;
}

// Returns the entries that the checkpoint retains. The origins interleave as in the journal, and
// the entries of each ascend, which a journal of format 1 does not guarantee.
std::vector<Item> retained_items(std::span<const Entry> entries, const JournalState& state,
                                 Time now) {
  std::map<Origin, std::vector<std::size_t>> places;
  std::vector<Item> items;
  for (std::size_t i = 0; i < entries.size(); ++i) {
    const Checkpoint::Log* log = find_log(state.checkpoint, entries[i].origin);
    if (log != nullptr && entries[i].sequence < log->first) continue;
    places[entries[i].origin].push_back(items.size());
    const Duration age = i < state.ages.size() ? clamp_age(state.ages[i]) : Duration::zero();
    items.push_back({entries[i], now - age, Item::Source::journal});
  }
  std::vector<Item> ordered = items;
  for (const auto& [origin, own] : places) {
    std::vector<std::size_t> sorted = own;
    std::ranges::sort(sorted, {}, [&](std::size_t i) { return items[i].entry.sequence; });
    for (std::size_t i = 0; i < own.size(); ++i) ordered[own[i]] = items[sorted[i]];
  }
  return ordered;
}

// An older journal does not say who published an entry, so every entry of `self` counts as own.
std::uint64_t published_of(const Checkpoint::Log& log, NodeId self) {
  const bool is_older = log.published == 0 && log.checksum == unknown_checksum;
  return is_older && log.origin.node == self ? log.count : std::min(log.published, log.count);
}

// An own entry is written before it is counted, so the checkpoint of its transaction has neither
// its count nor its link. The publisher's rules give both again.
void restore_uncounted(Item item, Time now, Store& store, Publisher& publisher) {
  const Entry& entry = item.entry;
  const bool is_own = entry.origin.node == publisher.current().node;
  if (is_own && entry.sequence == 0) item.link = publisher.link_for(entry.origin.node);
  store.add(item, now);
  if (!is_own || store.count_of(entry.origin) <= entry.sequence) return;
  store.keep(entry.origin, entry.sequence + 1);
  publisher.set_latest(entry.origin);
}

}  // namespace

Origin latest_own(const Checkpoint& checkpoint, NodeId self) {
  if (checkpoint.latest_own != Origin{}) return checkpoint.latest_own;
  const Checkpoint::Log* youngest = nullptr;
  for (const Checkpoint::Log& log : checkpoint.logs) {
    if (log.origin.node != self || published_of(log, self) == 0) continue;
    if (youngest == nullptr || log.age < youngest->age) youngest = &log;
  }
  return youngest != nullptr ? youngest->origin : Origin{};
}

std::vector<Item> restore(std::span<const Entry> entries, const JournalState& state, Time now,
                          Store& store, Publisher& publisher) {
  const Checkpoint& checkpoint = state.checkpoint;
  const NodeId self = publisher.current().node;
  std::vector<Item> items = retained_items(entries, state, now);
  store.restore_rows(checkpoint, now);
  publisher.set_latest(latest_own(checkpoint, self));
  for (const Item& item : items) {
    const Checkpoint::Log* log = find_log(checkpoint, item.entry.origin);
    if (log != nullptr && item.entry.sequence < log->count) {
      store.restore_counted(item, log->anchors);
    } else {
      restore_uncounted(item, now, store, publisher);
    }
  }
  for (const Checkpoint::Log& log : checkpoint.logs) {
    if (log.count > 0) store.keep(log.origin, published_of(log, self));
  }
  store.end_restore();
  return items;
}

}  // namespace bruit::core::anti_entropy

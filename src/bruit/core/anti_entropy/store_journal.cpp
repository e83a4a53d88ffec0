// The part of store.h that writes checkpoints and restores them.
#include "bruit/core/anti_entropy/store.h"

namespace bruit::core::anti_entropy {
namespace {

Checkpoint::Log log_of(const Store::Slot& slot, Time now) {
  const auto& [origin, row] = slot;
  return {.origin = origin,
          .first = row.held.empty() ? row.count : row.held[0].sequence,
          .count = row.count,
          .replicated = row.confirmed,
          .age = clamp_age(now - row.newest),
          .published = row.published,
          .checksum = row.checksum,
          .link = row.link,
          .anchors = row.held.anchors()};
}

}  // namespace

void Store::restore_rows(const Checkpoint& checkpoint, Time now) {
  for (const Checkpoint::Log& log : checkpoint.logs) {
    if (log.count == 0) continue;
    Slot& slot = slot_for(log.origin, log.link);
    advance(slot, log.count, log.checksum, now - clamp_age(log.age));
    slot.second.confirmed = slot.second.published = std::min(log.replicated, log.count);
    slot.second.is_unstored = false;
  }
  unstored_.clear();
}

void Store::restore_counted(const Item& item, std::span<const Checkpoint::Anchor> anchors) {
  Slot& slot = *rows_.find(item.entry.origin);
  const HeldEntries& held = slot.second.held;
  const std::uint64_t sequence = item.entry.sequence;
  if (held.index_of(sequence) < held.size()) return;  // the journal has it twice
  const auto anchor =
      std::ranges::lower_bound(anchors, sequence, {}, &Checkpoint::Anchor::sequence);
  const bool has_anchor = anchor != anchors.end() && anchor->sequence == sequence;
  const bool continues = held.run_before(sequence) > 0;
  hold(slot, item, has_anchor ? anchor->checksum : continues ? held.checksum() : unknown_checksum);
}

void Store::end_restore() {
  for (auto& [origin, row] : rows_) row.durable = row.count;
  effects_.accepted.clear();
}

std::vector<Checkpoint::Log> Store::begin_checkpoint(bool is_partial, Time now) {
  // The previous checkpoint was not confirmed, so this one repeats its rows.
  for (Slot* slot : syncing_) mark_unstored(*slot);
  syncing_ = std::exchange(unstored_, {});
  for (Slot* slot : syncing_) {
    slot->second.is_unstored = false;
    slot->second.syncing = slot->second.count;
  }
  std::vector<Checkpoint::Log> logs;
  if (is_partial) {
    for (const Slot* slot : syncing_) logs.push_back(log_of(*slot, now));
    std::ranges::sort(logs, {}, &Checkpoint::Log::origin);
  } else {
    for (const Slot& slot : rows_) logs.push_back(log_of(slot, now));
  }
  return logs;
}

void Store::confirm_checkpoint() {
  for (Slot* slot : std::exchange(syncing_, {})) slot->second.durable = slot->second.syncing;
}

std::vector<const Store::Slot*> Store::unsynced_rows() const {
  std::vector<const Slot*> slots(unstored_.begin(), unstored_.end());
  for (const Slot* slot : syncing_) {
    if (!slot->second.is_unstored) slots.push_back(slot);
  }
  std::erase_if(slots, [this](const Slot* slot) { return unsynced(slot->second) == 0; });
  return slots;
}

}  // namespace bruit::core::anti_entropy

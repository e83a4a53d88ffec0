#include "bruit/core/strategies/deliveries.h"

namespace bruit::core {

using anti_entropy::Item;

Deliveries::Deliveries(const StrategyOptions& options)
    : equal_are_one_(options.rounds.equal_values_are_one),
      has_journal_(options.journal.has_value()),
      writes_checkpoints_(has_journal_ && options.journal_state != nullptr) {}

// A journal of format 1 can have entries beyond a hole that no peer fills, and the kernel does not
// pass those on. The node repeats their values under its own origin, where they cause no duplicate.
// With a limited retention, it would make old values young again.
void Deliveries::restore(const StrategyOptions& options, anti_entropy::Replica& replica, Time now) {
  if (!options.journal) return;
  const JournalState none;
  const std::vector<Item> items =
      replica.restore(*options.journal, writes_checkpoints_ ? *options.journal_state : none, now);
  if (!equal_are_one_) return;
  std::vector<Value> beyond_holes;
  for (const Item& item : items) {
    if (item.entry.sequence < replica.store().count_of(item.entry.origin)) {
      known_.insert(item.entry.value);
    } else {
      beyond_holes.push_back(item.entry.value);
    }
  }
  for (const Value& value : beyond_holes) {
    if (!known_.insert(value) || options.rounds.retention != Retention{}) continue;
    replica.publisher().prepare(value);
    replica.publisher().commit(Item::Source::peer, now);  // the journal stores it as learned
  }
}

void Deliveries::carry_out(anti_entropy::Effects& effects, Time now, Outbox& outbox) {
  // A driver that clears only the lists that it knows must not make the others grow.
  outbox.delivered_ages.resize(outbox.delivered.size());
  outbox.learned_ages.resize(outbox.learned.size());
  outbox.gap_ages.resize(outbox.gaps.size());
  std::size_t next = 0;
  for (std::size_t i = 0; i < effects.gaps.size(); ++i) {
    const Gap& gap = effects.gaps[i];
    for (; next < gap.position; ++next) deliver(effects.accepted[next], now, outbox);
    outbox.gaps.push_back({gap.origin, gap.first, gap.end, outbox.delivered.size()});
    outbox.gap_ages.push_back(effects.gap_ages[i]);
  }
  for (; next < effects.accepted.size(); ++next) deliver(effects.accepted[next], now, outbox);
  if (equal_are_one_) {
    for (const Value& value : effects.dropped) known_.erase_copy(value);
  }
  if (effects.checkpoint_due && writes_checkpoints_) outbox.checkpoint_due = true;
  effects.accepted.clear();
  effects.gaps.clear();
  effects.gap_ages.clear();
  effects.dropped.clear();
  effects.checkpoint_due = false;
}

void Deliveries::deliver(Item& item, Time now, Outbox& outbox) {
  if (item.source == Item::Source::journal) return;
  if (has_journal_ && item.source == Item::Source::peer) {
    outbox.learned.push_back(item.entry);
    outbox.learned_ages.push_back(now - item.born);
  }
  if (equal_are_one_ && !known_.insert(item.entry.value)) return;
  outbox.deliver(std::move(item.entry));
  outbox.delivered_ages.push_back(now - item.born);
}

}  // namespace bruit::core

#include "bruit/mesh/key_value/key_watch.h"

#include <algorithm>

#include "bruit/mesh/member_clock.h"

namespace bruit::mesh::detail {
namespace {

// A watch with more changed keys starts again, unless the state is even larger.
constexpr std::size_t changed_keys_max = 65536;

}  // namespace

KeyEntry entry_of(const core::keys::Row& row, core::Time now) {
  KeyEntry entry{row.key, row.value};
  if (row.expires()) entry.ttl = std::max(row.deadline - now, Duration(1));
  return entry;
}

bool KeyWatch::selects(const core::keys::Row& row) const {
  return row.space == options_.space && (!options_.filter || options_.filter(row.key));
}

void KeyWatch::note_changes(std::span<const core::keys::RowRef> rows) {
  if (phase_ == Phase::starting) return;
  for (const core::keys::RowRef& row : rows) {
    if (!selects(*row) || known_.contains(row->key)) continue;
    known_.insert(changed_.emplace_back(row->key));
  }
  if (changed_.size() <= std::max(changed_keys_max, keys_.state().table().rows())) return;
  phase_ = Phase::starting;
  snapshot_.clear();
  forget_changes();
}

void KeyWatch::forget_changes() {
  known_.clear();
  changed_.clear();
}

void KeyWatch::take_snapshot(core::Time now) {
  const core::keys::Table& table = keys_.state().table();
  table.for_each_from(0, [&](const core::keys::Table::Slot& slot) {
    const core::keys::Row& row = *slot.row;
    if (selects(row) && table.find(row.name(), now) == &row) snapshot_.push_back(slot.row);
    return true;
  });
}

bool KeyWatch::next(const OnKeyEvent& on_event) {
  using Kind = KeyEvent::Kind;
  if (phase_ == Phase::following ? changed_.empty() : !keys_.is_readable()) return false;
  if (options_.has_room && !options_.has_room()) return false;
  const core::Time now = member_now();
  // The callback may change the keys, so the event's views point into objects of this call.
  if (phase_ == Phase::starting) {
    take_snapshot(now);
    phase_ = Phase::listing;
    on_event({Kind::reset});
  } else if (!snapshot_.empty()) {
    const core::keys::RowRef row = std::move(snapshot_.front());
    snapshot_.pop_front();
    on_event({Kind::set, entry_of(*row, now)});
  } else if (phase_ == Phase::listing) {
    phase_ = Phase::following;
    on_event({Kind::synced});
  } else {
    known_.erase(changed_.front());
    const std::string key = std::move(changed_.front());
    changed_.pop_front();
    const core::keys::Row* held = keys_.view(false, now).find(options_.space, key);
    const std::optional row = held != nullptr ? std::optional(*held) : std::nullopt;
    on_event(row ? KeyEvent{Kind::set, entry_of(*row, now)} : KeyEvent{Kind::erase, {key}});
  }
  return true;
}

}  // namespace bruit::mesh::detail

#include "bruit/mesh/key_value/key_watch.h"

#include <algorithm>

#include "bruit/mesh/member_clock.h"

namespace bruit::mesh::detail {
namespace {

// A watch with more changed keys starts again, unless the state is even larger.
constexpr std::size_t changed_keys_max = 65536;
// What a remembered name costs in addition to its bytes.
constexpr std::size_t name_overhead = 96;
// One step of a listing skips up to this many rows that the watch does not select.
constexpr std::size_t skipped_rows_max = 32;

}  // namespace

KeyWatch::KeyWatch(const core::Member& member, ChangeQueue& queue, RecentKeys& recent,
                   WatchOptions options)
    : member_(member),
      queue_(queue),
      recent_(recent),
      options_(std::move(options)),
      phase_(options_.skips_state ? Phase::following : Phase::starting) {
  if (!skips_state() || options_.recent == RecentChanges::none) return;
  if (recent.has_gap() && !is_recall_only()) {
    recent.note_gap_sent();
    phase_ = Phase::starting;
    return;
  }
  const auto changes = recent.sorted_changes();
  recall_ = Recall{changes, changes->lower_bound({options_.space, options_.prefix}),
                   recent.latest_number(), recent.has_gap()};
}

const RecentKeys::Change* KeyWatch::take_recalled() {
  if (!recall_ || recall_->next == recall_->changes->end()) return nullptr;
  const RecentKeys::Change* const change = recall_->next->second;
  if (change->space != options_.space || !change->key.starts_with(options_.prefix)) return nullptr;
  ++recall_->next;
  return change;
}

bool KeyWatch::selects(const core::keys::PackedRow& row) const {
  return row.space() == options_.space && row.key().starts_with(options_.prefix) &&
         (!options_.filter || options_.filter(row.key()));
}

bool KeyWatch::has_passed(const core::keys::PackedRow& row) const {
  if (phase_ > Phase::listing) return true;
  return cursor_ && row.name() <= core::keys::Name{cursor_->hash, cursor_->space, cursor_->key};
}

bool KeyWatch::note_change(const core::keys::Changed& change) {
  const auto& [row, is_expiry] = change;
  if (is_recall_only() || !has_passed(*row) || !selects(*row)) return false;
  if (const auto known = known_.find(row->key()); known != known_.end()) {
    known->second = is_expiry;
    return true;
  }
  known_.emplace(changed_.emplace_back(row->key()), is_expiry);
  bytes_ += row->key().size() + name_overhead;
  const std::size_t rows = member_.keys().state().table().rows();
  if (changed_.size() > std::max(changed_keys_max, rows)) start_again();
  return true;
}

void KeyWatch::start_again() {
  phase_ = Phase::starting;
  recall_.reset();
  cursor_.reset();
  known_ = std::unordered_map<std::string_view, bool>();  // clear() would keep the buckets
  changed_.clear();
  bytes_ = 0;
}

bool KeyWatch::next(const OnKeyEvent& on_event) {
  if (phase_ == Phase::following ? is_idle() : !member_.keys().is_readable()) return false;
  if (options_.has_room && !options_.has_room()) return false;
  if (phase_ == Phase::starting) {
    phase_ = Phase::listing;
    on_event({KeyEvent::Kind::reset});
  } else if (phase_ == Phase::listing) {
    list_next(on_event);
  } else if (phase_ == Phase::refreshing) {
    refresh_next(on_event);
  } else if (recall_) {
    recall_next(on_event);
  } else {
    follow_next(on_event);
  }
  return true;
}

void KeyWatch::list_next(const OnKeyEvent& on_event) {
  const core::keys::Table& table = member_.keys().state().table();
  const core::keys::PackedRow* next = nullptr;
  bool is_selected = false;
  std::size_t rows = 0;
  table.for_each_from(cursor_ ? cursor_->hash : 0, [&](const core::keys::Table::Slot& slot) {
    if (next == nullptr && has_passed(*slot.row)) return true;
    next = &*slot.row;
    is_selected = selects(*next);
    return !is_selected && ++rows < skipped_rows_max;
  });
  if (next == nullptr) {
    phase_ = Phase::refreshing;
    cursor_.reset();
    refreshed_ = 0;
    refresh_end_ = changed_.size();
    return;
  }
  cursor_ = {next->hash(), next->space(), std::string(next->key())};
  if (is_selected) pass_value(next->key(), on_event);
}

// Passes the keys that were written behind the cursor, so that none is older than the end of the
// walk. Their names stay, and are passed again after `synced`. That brings the deletes, which may
// not precede `synced`, and corrects a client that takes only the first `set` of a key until then.
void KeyWatch::refresh_next(const OnKeyEvent& on_event) {
  if (refreshed_ < refresh_end_) {
    pass_value(changed_[refreshed_++], on_event);
    return;
  }
  phase_ = Phase::following;
  on_event({KeyEvent::Kind::synced});
}

void KeyWatch::follow_next(const OnKeyEvent& on_event) {
  const bool was_expiry = known_.extract(changed_.front()).mapped();
  const std::string key = std::move(changed_.front());
  changed_.pop_front();
  bytes_ -= key.size() + name_overhead;
  note_sent(key);
  if (pass_value(key, on_event)) return;
  // The change that removed the key is still queued. It will bring the event, and only it knows
  // whether the key was deleted or has expired.
  if (queue_.has_change_of(core::keys::Name::of(options_.space, key))) return;
  pass_removal(key, was_expiry, on_event);
}

void KeyWatch::recall_next(const OnKeyEvent& on_event) {
  if (std::exchange(recall_->has_gap, false)) {
    recent_.note_gap_sent();
    return on_event({KeyEvent::Kind::reset});
  }
  std::size_t skipped = 0;
  while (const RecentKeys::Change* const change = take_recalled()) {
    const std::string_view key = change->key;
    if (change->number > recall_->latest_number || (options_.filter && !options_.filter(key))) {
      if (++skipped == skipped_rows_max) return;
      continue;
    }
    note_sent(key);
    if (!pass_value(key, on_event)) pass_removal(key, change->is_expiry, on_event);
    return;
  }
  recall_.reset();
  if (is_recall_only()) on_event({KeyEvent::Kind::synced});
}

void KeyWatch::note_sent(std::string_view key) {
  if (skips_state() && options_.recent == RecentChanges::first) {
    recent_.note_sent(options_.space, key);
  }
}

void KeyWatch::note_owed(const KeyEvent& event) {
  if (event.kind == KeyEvent::Kind::reset) recent_.note_gap();
  if (event.kind != KeyEvent::Kind::set && event.kind != KeyEvent::Kind::erase) return;
  recent_.note_owed(options_.space, event.entry.key, event.has_expired);
}

void KeyWatch::note_rest_owed() {
  if (phase_ != Phase::following || (recall_ && recall_->has_gap)) recent_.note_gap();
  while (const RecentKeys::Change* const change = take_recalled()) {
    recent_.note_owed(options_.space, change->key, change->is_expiry);
  }
  for (const auto& [key, is_expiry] : known_) recent_.note_owed(options_.space, key, is_expiry);
}

// The key is absent.
void KeyWatch::pass_removal(std::string_view key, bool was_expiry,
                            const OnKeyEvent& on_event) const {
  const core::keys::Table& table = member_.keys().state().table();
  const core::keys::KeyRows rows = table.rows_of(core::keys::Name::of(options_.space, key));
  // The deadline has passed since the member's last tick. The next tick reports that as a change,
  // so an event now would come twice.
  if (table.lives().counts(rows)) return;
  // A delete leaves no row. Rows that remain are hidden by their deadline, also if the latest
  // change was a write or a touch that arrived after that deadline.
  on_event({KeyEvent::Kind::erase, {key}, was_expiry || !rows.empty()});
}

// Returns false, and passes nothing, if the key is absent.
bool KeyWatch::pass_value(std::string_view key, const OnKeyEvent& on_event) const {
  const core::keys::View view = member_.view_keys(false, member_now());
  const core::keys::PackedRow* held = view.find(options_.space, key);
  if (held == nullptr) return false;
  // The callback may change the keys, so the event's views point into a copy.
  const core::keys::Record row = record_of(*held, {});
  on_event({KeyEvent::Kind::set, {row.key, row.value, view.ttl(*held)}});
  return true;
}

void limit_watches(std::span<KeyWatch* const> watches, std::size_t bytes_max) {
  std::size_t bytes = 0;
  for (const KeyWatch* watch : watches) bytes += watch->bytes();
  while (bytes > bytes_max) {
    KeyWatch* const largest = std::ranges::max(watches, {}, &KeyWatch::bytes);
    bytes -= largest->bytes();
    largest->start_again();
  }
}

}  // namespace bruit::mesh::detail

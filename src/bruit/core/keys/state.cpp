#include "bruit/core/keys/state.h"

#include <algorithm>

#include "bruit/core/check.h"

namespace bruit::core::keys {
namespace {

constexpr std::size_t expiries_per_call = 10'000;

}  // namespace

void State::restore(Stored stored, Time now) {
  for (const Count& count : stored.counts) counts_.raise(count);
  for (Stored::Item& item : stored.rows) {
    BRUIT_CHECK(has_counted(item.record.id));
    next_serial_ = std::max(next_serial_, item.serial + 1);
    table_.insert(make_row(std::move(item.record), item.serial, now));
  }
}

bool State::is_ready(const Change& change) const {
  const WriteId& id = change.row->id;
  return id.number == count_in(counts_.all(), id.origin) &&
         std::ranges::all_of(change.replaces, [this](auto& each) { return has_counted(each); });
}

void State::apply(const Change& change, Journalled journalled) {
  const Row& row = *change.row;
  for (const WriteId& id : change.replaces) {
    const auto rows = table_.rows_of(row.name());
    const auto held = std::ranges::find(rows, id, [](const auto& slot) { return slot.row->id; });
    if (held != rows.end()) drop(held->row, journalled);
  }
  if (!row.is_delete()) add(change.row, journalled);
  raise({row.id.origin, row.id.number + 1}, journalled);
}

void State::drop(const RowRef& row, Journalled journalled) {
  const Row& dropped = *changed_.emplace_back(row);  // `row` may be the table's own reference
  if (has_journal_ && journalled == Journalled::no) unstored_.drop(dropped);
  table_.erase(dropped);
}

void State::add(const RowRef& row, Journalled journalled) {
  if (has_counted(row->id)) {
    if (has_journal_ && journalled == Journalled::yes) unstored_.drop(*row);
    return;
  }
  if (has_journal_ && journalled == Journalled::no) unstored_.add(row);
  changed_.push_back(row);
  table_.insert(row);
}

void State::raise(const Count& count, Journalled journalled) {
  if (counts_.raise(count) && has_journal_ && journalled == Journalled::no) {
    unstored_.raise(count.origin);
  }
}

void State::expire(Time now) {
  for (std::size_t left = expiries_per_call; left > 0 && next_expiry() <= now; --left) {
    const Row* row = table_.next_to_expire();
    const auto rows = table_.rows_of(row->name());
    drop(std::ranges::find(rows, row, [](const auto& slot) { return &*slot.row; })->row);
  }
}

Time State::next_expiry() const {
  const Row* row = table_.next_to_expire();
  return row != nullptr ? row->deadline : Time::max();
}

}  // namespace bruit::core::keys

#include "bruit/core/keys/state.h"

#include <algorithm>

#include "bruit/core/check.h"
#include "bruit/core/coverage_mark.h"

namespace bruit::core::keys {
namespace {

constexpr std::size_t expiries_per_call = 10'000;

}  // namespace

void State::restore(Stored stored, Time now) {
  CountMap counts;
  for (const auto& [origin, count] : stored.counts) counts[origin] = Steps(count);
  for (const Step& step : stored.steps) counts[step.origin].append(step.from, step.count);
  for (const auto& [origin, steps] : counts) counts_.raise(origin, steps);
  if (!stored.steps.empty()) BRUIT_MARK("keys.M5.restarts-during-a-lap");
  for (Stored::Item& item : stored.rows) {
    next_serial_ = std::max(next_serial_, item.serial + 1);
    RowRef row = make_row(std::move(item.record), item.serial, now);
    BRUIT_CHECK(has_counted(*row));
    table_.insert(std::move(row));
  }
}

// A row that arrived after the change that replaces it would stay forever, hence the wait.
bool State::offer(const Change& change) {
  const Row& row = *change.row;
  if (counts_.of(row.id.origin).at(row.hash) != row.id.number) {
    const bool has_advanced = advance(row.id, Journalled::no);
    if (has_advanced) BRUIT_MARK("keys.M3.raises-only-other-spans");
    return has_advanced;
  }
  const auto is_counted = [&](const WriteId& id) { return includes(counts_.all(), id, row.hash); };
  if (!std::ranges::all_of(change.replaces, is_counted)) {
    BRUIT_MARK("keys.M3.waits-for-what-it-replaces");
    return false;
  }
  apply(change, Journalled::no);
  return true;
}

void State::apply(const Change& change, Journalled journalled) {
  const Row& row = *change.row;
  for (const WriteId& id : change.replaces) {
    const auto rows = table_.rows_of(row.name());
    const auto held = std::ranges::find(rows, id, [](const auto& slot) { return slot.row->id; });
    if (held != rows.end()) drop(held->row, journalled);
  }
  if (!row.is_delete()) add(change.row, journalled);
  advance(row.id, journalled);
}

void State::drop(const RowRef& row, Journalled journalled) {
  const Row& dropped = *changed_.emplace_back(row);  // `row` may be the table's own reference
  if (has_journal_ && journalled == Journalled::no) unstored_.drop(dropped.serial);
  table_.erase(dropped);
}

void State::add(const RowRef& row, Journalled journalled) {
  if (has_counted(*row)) {
    if (has_journal_ && journalled == Journalled::yes) unstored_.drop(row->serial);
    return;
  }
  if (has_journal_ && journalled == Journalled::no) unstored_.add(row);
  changed_.push_back(row);
  table_.insert(row);
}

void State::raise(std::uint64_t origin, const Steps& steps, Span span) {
  if (counts_.raise(origin, steps, span) && has_journal_) unstored_.raise(origin);
}

bool State::advance(const WriteId& id, Journalled journalled) {
  if (!counts_.advance(id)) return false;
  if (has_journal_ && journalled == Journalled::no) unstored_.raise(id.origin);
  return true;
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

void State::check_invariants() const {
  table_.check_invariants();
  counts_.check_invariants();
  unstored_.check_invariants();
  table_.for_each_from(0, [this](const Table::Slot& slot) {
    BRUIT_CHECK(has_counted(*slot.row) && slot.row->serial < next_serial_);
    return true;
  });
}

}  // namespace bruit::core::keys

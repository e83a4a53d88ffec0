#include "bruit/core/keys/state.h"

#include <algorithm>
#include <iterator>

#include "bruit/core/check.h"
#include "bruit/core/coverage_mark.h"

namespace bruit::core::keys {
namespace {

constexpr std::size_t drops_per_call = 4000;
// The address sanitizer finds the use of a replaced row only if that is released.
#ifdef __SANITIZE_ADDRESS__
constexpr std::size_t spare_rows_max = 0;
#else
constexpr std::size_t spare_rows_max = 1024;
#endif
constexpr std::size_t spare_row_bytes_max = 512;  // counted as in Options::bytes_max

void keep_as_spare(PackedRef row, std::vector<PackedRef>& spares) {
  if (spares.size() + 1 <= spare_rows_max && row->bytes() <= spare_row_bytes_max) {
    spares.push_back(std::move(row));
  }
}

// `rows` are those of its key.
bool is_orphan(const PackedRow& row, KeyRows rows) {
  const auto is_target = [&](const Slot& slot) { return slot.row->id() == row.target(); };
  return row.is_touch() && std::ranges::none_of(rows, is_target);
}

}  // namespace

void State::restore(Stored stored, Time now) {
  CountMap counts;
  for (const auto& [origin, count] : stored.counts) counts[origin] = Steps(count);
  for (const Step& step : stored.steps) counts[step.origin].append(step.from, step.count);
  for (const auto& [origin, steps] : counts) counts_.raise(origin, steps);
  if (!stored.steps.empty()) BRUIT_MARK("keys.M5.restarts-during-a-lap");
  std::vector<PackedRef> touches;
  std::vector<PackedRef> rows = std::move(make_rows_in(stored.packed));
  for (std::size_t i = 0; i < rows.size(); ++i) {
    table_.prefetch(rows, i, [](const PackedRef& row) { return row->hash(); });
    PackedRef& row = rows[i];
    next_serial_ = std::max(next_serial_, row->serial() + 1);
    if (row->expires()) row = pack(keys::record_of(*row, {}), row->serial(), now);
    BRUIT_CHECK(has_counted(*row));
    if (row->is_touch()) touches.push_back(row);
    table_.insert(std::exchange(row, nullptr));
  }
  // A staged change is stored before it is applied, so its orphans leave one transaction later.
  for (const PackedRef& touch : touches) drop_orphans(*touch);
}

// The wall deadline moves later by as much as this member's clock is ahead of the sender's. With
// the sender's deadline as it is, no member would ever show the keys of a clock that is slow.
PackedRef State::make(const Record& record, Time now) {
  const bool expires = record.wall_deadline != Duration::zero();
  const Duration ahead = expires ? wall(now) - record.wall_sent : Duration::zero();
  PackedRef spare;
  if (!spare_rows_.empty()) {
    spare = std::move(spare_rows_.back());
    spare_rows_.pop_back();
  }
  if (ahead <= Duration::zero()) return {record, next_serial_++, now, std::move(spare)};
  Record shifted = record;
  shifted.wall_deadline += std::min(ahead, wall_max + ttl_max - record.wall_deadline);
  return {shifted, next_serial_++, now, std::move(spare)};
}

// A row that arrived after the change that replaces it would stay forever, and a touch that arrived
// before its value would be dropped as an orphan. Hence the wait.
bool State::offer(const PackedChange& change) {
  const PackedRow& row = *change.row;
  const std::uint64_t hash = row.hash();
  if (counts_.of(row.id().origin).at(hash) != row.id().number) {
    const bool has_advanced = advance(row.id(), Journalled::no);
    if (has_advanced) BRUIT_MARK("keys.M3.raises-only-other-spans");
    return has_advanced;
  }
  const auto is_counted = [&](const WriteId& id) { return includes(counts_.all(), id, hash); };
  if (!std::ranges::all_of(change.replaces, is_counted) ||
      (row.is_touch() && !is_counted(row.target()))) {
    BRUIT_MARK("keys.M3.waits-for-what-it-replaces");
    return false;
  }
  apply(change, hash, Journalled::no);
  return true;
}

// The usual write replaces the only row of its key, which needs only one lookup.
bool State::try_to_exchange(const PackedChange& change, std::uint64_t hash, Journalled journalled) {
  const PackedRow& row = *change.row;
  if (change.replaces.size() != 1 || row.is_delete() || row.is_touch() || has_counted(row))
    return false;
  PackedRef former = change.row;
  const std::optional<bool> shows = table_.exchange(change.replaces[0], former, hash);
  if (!shows) return false;
  if (has_journal_ && journalled == Journalled::no) {
    unstored_.drop(former->serial());
    unstored_.add(change.row);
  }
  if (*shows) changed_.push_back({change.row});
  advance(row.id(), journalled);
  keep_as_spare(std::move(former), spare_rows_);
  return true;
}

void State::apply(const PackedChange& change, std::uint64_t hash, Journalled journalled) {
  if (try_to_exchange(change, hash, journalled)) return;
  const PackedRow& row = *change.row;
  for (const WriteId& id : change.replaces) {
    if (const PackedRef* held = table_.held(row.name(hash), id)) drop(*held, hash, journalled);
  }
  if (!row.is_delete()) add(change.row, hash, journalled);
  advance(row.id(), journalled);
  if (table_.has_touches()) drop_orphans(row.name(hash));
}

void State::drop(const PackedRef& row, std::uint64_t hash, Journalled journalled) {
  PackedRef dropped = row;  // `row` may be the table's own reference
  if (has_journal_ && journalled == Journalled::no) unstored_.drop(dropped->serial());
  if (table_.erase(*dropped, hash)) changed_.push_back({dropped});
  keep_as_spare(std::move(dropped), spare_rows_);
}

void State::add(const PackedRef& row, std::uint64_t hash, Journalled journalled) {
  if (has_counted(*row)) {
    if (has_journal_ && journalled == Journalled::yes) unstored_.drop(row->serial());
    return;
  }
  if (has_journal_ && journalled == Journalled::no) unstored_.add(row);
  if (table_.insert(row, hash)) changed_.push_back({row});
}

void State::drop_orphans(const Name& name) {
  std::vector<PackedRef> orphans;
  const KeyRows rows = table_.rows_of(name);
  for (const Slot& slot : rows) {
    if (is_orphan(*slot.row, rows)) orphans.push_back(slot.row);
  }
  if (!orphans.empty()) BRUIT_MARK("keys.M10.drops-a-touch-with-its-value");
  for (const PackedRef& orphan : orphans) drop(orphan);
}

void State::raise(std::uint64_t origin, const Steps& steps, Span span) {
  if (counts_.raise(origin, steps, span) && has_journal_) unstored_.raise(origin);
}

bool State::advance(const WriteId& id, Journalled journalled) {
  if (!counts_.advance(id)) return false;
  if (has_journal_ && journalled == Journalled::no) unstored_.raise(id.origin);
  return true;
}

void State::move_changed_to(std::vector<Changed>& changes) {
  changes.insert(changes.end(), std::move_iterator(changed_.begin()),
                 std::move_iterator(changed_.end()));
  // The memory of a usual batch is kept for the next.
  changed_.clear();
  if (changed_.capacity() > drops_per_call) changed_.shrink_to_fit();
}

bool State::set_wall(Duration wall, Time now) { return table_.set_wall(wall, now, note_expiry()); }

Time State::expire(Time now, Time horizon, std::size_t expired_bytes_max,
                   std::size_t all_bytes_max) {
  table_.advance(now, note_expiry());
  const Lives& lives = table_.lives();
  for (std::size_t done = 0; lives.first_expired() != nullptr; ++done) {
    const bool is_early = lives.first_expired_at() > horizon;
    const bool needs_room =
        lives.expired_bytes() > expired_bytes_max && lives.all_bytes() > all_bytes_max;
    if (is_early && !needs_room) break;
    if (done == drops_per_call) return now;
    if (is_early) {
      BRUIT_MARK("keys.M6.drops-a-value-early");
      ++dropped_early_;
    } else {
      BRUIT_MARK("keys.M6.drops-a-value-behind-the-horizon");
    }
    const PackedRow& first = *lives.first_expired();
    const PackedRef value = *table_.held(first.name(), first.id());
    drop(value);
    drop_orphans(*value);
  }
  return std::max(lives.next_change(), now);
}

void State::check_invariants() const {
  table_.check_invariants();
  counts_.check_invariants();
  unstored_.check_invariants();
  table_.for_each_from(0, [this](const Table::Slot& slot) {
    BRUIT_CHECK(has_counted(*slot.row) && slot.row->serial() < next_serial_);
    BRUIT_CHECK(!is_orphan(*slot.row, table_.rows_of(slot.row->name())));
    return true;
  });
}

}  // namespace bruit::core::keys

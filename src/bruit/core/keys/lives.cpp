#include "bruit/core/keys/lives.h"

#include <algorithm>
#include <chrono>
#include <vector>

#include "bruit/core/keys/timing.h"

namespace bruit::core::keys {
namespace {

constexpr std::size_t changes_per_call = 10'000;

}  // namespace

Duration Lives::offset_of(Duration wall, Time now) {
  return std::clamp(wall, Duration::zero(), wall_max) - now.time_since_epoch();
}

Duration Lives::wall(Time now) const {
  return std::clamp(now.time_since_epoch() + wall_offset_, Duration::zero(), wall_max);
}

Lives Lives::emptied() const {
  Lives empty(time_, {});
  empty.wall_offset_ = wall_offset_;
  return empty;
}

Time Lives::hides_at(const Row& row) const {
  if (row.wall_deadline == Duration::zero()) return row.deadline;
  return std::min(row.deadline, Time(row.wall_deadline - wall_offset_));
}

Lives::Life Lives::life_of(const Row& value, KeyRows rows) const {
  Life touched{Time::min(), Time::min(), value.bytes()};
  for (const Slot& slot : rows) {
    const Row& touch = *slot.row;
    if (!touch.is_touch() || touch.target != value.id) continue;
    touched.hides_at = std::max(touched.hides_at, hides_at(touch));
    touched.expires_at = std::max(touched.expires_at, touch.deadline);
    touched.bytes += touch.bytes();
  }
  const bool is_touched = touched.bytes > value.bytes();
  return is_touched ? touched : Life{hides_at(value), value.deadline, value.bytes()};
}

const Row* Lives::shown(KeyRows rows, Time now) const {
  const Row* best = nullptr;
  for (const Slot& slot : rows) {
    const Row& row = *slot.row;
    if (row.is_touch() || hides_at(row, rows) <= now) continue;
    if (best == nullptr || ranks_below(*best, row)) best = &row;
  }
  return best;
}

std::size_t Lives::largest(KeyRows rows, Time Life::*end) const {
  std::size_t bytes = 0;
  for (const Slot& slot : rows) {
    const Row& row = *slot.row;
    if (!row.is_touch() && life_of(row, rows).*end > time_) bytes = std::max(bytes, row.bytes());
  }
  return bytes;
}

std::size_t Lives::all_bytes_of(KeyRows rows) const {
  std::size_t bytes = largest(rows, &Life::expires_at);
  for (const Slot& slot : rows) {
    if (slot.row->is_touch()) continue;
    if (const Life life = life_of(*slot.row, rows); life.expires_at <= time_) bytes += life.bytes;
  }
  return bytes;
}

bool Lives::tally(KeyRows rows, Direction direction) {
  const auto count = [direction](std::size_t& sum, std::size_t amount) {
    sum = direction == Direction::in ? sum + amount : sum - amount;
  };
  const auto list = [direction](Index& index, Time time, const Row& row) {
    if (time == Time::max()) return;
    if (direction == Direction::in) index.emplace(std::pair(time, row.serial), &row);
    if (direction == Direction::out) index.erase({time, row.serial});
  };
  std::size_t shown_bytes = 0;
  std::size_t unexpired_bytes = 0;
  for (const Slot& slot : rows) {
    const Row& row = *slot.row;
    if (row.is_touch()) continue;
    const Life life = life_of(row, rows);
    if (life.expires_at <= time_) {
      list(expired_, life.expires_at, row);
      count(expired_bytes_, life.bytes);
    } else {
      list(changes_, life.hides_at > time_ ? life.hides_at : life.expires_at, row);
      unexpired_bytes = std::max(unexpired_bytes, row.bytes());
      if (life.hides_at > time_) shown_bytes = std::max(shown_bytes, row.bytes());
    }
  }
  count(bytes_, shown_bytes);
  count(unexpired_bytes_, unexpired_bytes);
  const bool shows = shown_bytes > 0;
  if (shows) count(keys_[rows.front().row->space], 1);
  return shows;
}

// Changes the time and the offset, which affect only the keys that have a change up to `until`.
// Returns the number of those.
std::size_t Lives::recount(Time until, Time time, Duration wall_offset, const FindRows& find_rows,
                           const OnChange& on_change) {
  std::vector<std::pair<KeyRows, const Row*>> affected;
  while (!changes_.empty() && next_change() <= until) {
    const KeyRows rows = find_rows(*changes_.begin()->second);
    affected.emplace_back(rows, shown(rows, time_));
    leave(rows);
  }
  time_ = time;
  wall_offset_ = wall_offset;
  for (const auto& [rows, before] : affected) {
    enter(rows);
    if (shown(rows, time_) != before) on_change(rows.front().row);
  }
  return affected.size();
}

void Lives::advance(Time now, const FindRows& find_rows, const OnChange& on_change) {
  for (std::size_t done = 0; next_change() <= now;) {
    if (done >= changes_per_call) return;
    done += recount(next_change(), next_change(), wall_offset_, find_rows, on_change);
  }
  time_ = std::max(time_, now);
}

bool Lives::set_wall(Duration wall, Time now, const FindRows& find_rows,
                     const OnChange& on_change) {
  const Duration offset = offset_of(wall, now);
  if (std::chrono::abs(offset - wall_offset_) < timing::wall_tolerance) return false;
  // A read may have found a key hidden since the last advance(). If the step shows it again, both
  // changes must be reported, or a watch would take the key for absent.
  advance(now, find_rows, on_change);
  recount(Time::max(), time_, offset, find_rows, on_change);
  return true;
}

}  // namespace bruit::core::keys

#include "bruit/core/keys/lives.h"

#include <algorithm>
#include <chrono>
#include <vector>

#include "bruit/core/keys/timing.h"

namespace bruit::core::keys {
namespace {

// With State's drops, it bounds the time that expiry takes in one turn of a driver.
constexpr std::size_t changes_per_call = 4000;

Time own_end_of(const PackedRow& row, Duration wall_offset) {
  if (row.wall_deadline() == Duration::zero()) return row.deadline();
  return std::min(row.deadline(), Time(row.wall_deadline() - wall_offset));
}

// The usual key has one value, which never expires.
bool is_plain(KeyRows rows) {
  if (rows.size() != 1) return false;
  const PackedRow& row = *rows[0].row;
  return !row.is_touch() && !row.expires() && row.wall_deadline() == Duration::zero();
}

}  // namespace

Duration Lives::offset_of(Duration wall, Time now) {
  return std::clamp(wall, Duration::zero(), wall_max) - now.time_since_epoch();
}

Duration Lives::wall(Time now) const {
  return std::clamp(now.time_since_epoch() + wall_offset_, Duration::zero(), wall_max);
}

Lives Lives::emptied() const {
  Lives empty({}, {});
  empty.wall_offset_ = wall_offset_;
  empty.counted_ = counted_;
  empty.steps_ = steps_;
  return empty;
}

Time Lives::hides_at(const PackedRow& row) const { return own_end_of(row, wall_offset_); }

Lives::Life Lives::life_of(const PackedRow& value, KeyRows rows, Duration wall_offset) {
  Life touched{Time::min(), Time::min(), value.bytes()};
  for (const Slot& slot : rows) {
    const PackedRow& touch = *slot.row;
    if (!touch.is_touch() || touch.target() != value.id()) continue;
    touched.hides_at = std::max(touched.hides_at, own_end_of(touch, wall_offset));
    touched.expires_at = std::max(touched.expires_at, touch.deadline());
    touched.bytes += touch.bytes();
  }
  const bool is_touched = touched.bytes > value.bytes();
  return is_touched ? touched
                    : Life{own_end_of(value, wall_offset), value.deadline(), value.bytes()};
}

const PackedRow* Lives::shown(KeyRows rows, Time now, Duration wall_offset) {
  const PackedRow* best = nullptr;
  for (const Slot& slot : rows) {
    const PackedRow& row = *slot.row;
    if (row.is_touch() || life_of(row, rows, wall_offset).hides_at <= now) continue;
    if (best == nullptr || ranks_below(*best, row)) best = &row;
  }
  return best;
}

std::size_t Lives::largest(KeyRows rows, Time Life::* end) const {
  if (is_plain(rows)) return rows[0].row->bytes();
  std::size_t bytes = 0;
  for (const Slot& slot : rows) {
    const PackedRow& row = *slot.row;
    if (!row.is_touch() && life_of(row, rows, counted_.wall_offset()).*end > counted_.running) {
      bytes = std::max(bytes, row.bytes());
    }
  }
  return bytes;
}

std::size_t Lives::all_bytes_of(KeyRows rows) const {
  std::size_t bytes = largest(rows, &Life::expires_at);
  for (const Slot& slot : rows) {
    if (slot.row->is_touch()) continue;
    const Life life = life_of(*slot.row, rows, counted_.wall_offset());
    if (life.expires_at <= counted_.running) bytes += life.bytes;
  }
  return bytes;
}

void Lives::list_deadlines(const PackedRow& row, Direction direction) {
  if (row.deadline() <= counted_.running) return;
  const auto list = direction == Direction::in ? &Deadlines::insert : &Deadlines::erase;
  if (row.expires()) (running_.*list)(row.deadline(), row);
  if (row.wall_deadline() != Duration::zero()) (wall_.*list)(Time(row.wall_deadline()), row);
}

bool Lives::tally(KeyRows rows, Direction direction) {
  const auto count = [direction](std::size_t& sum, std::size_t amount) {
    sum = direction == Direction::in ? sum + amount : sum - amount;
  };
  if (is_plain(rows)) {
    count(bytes_, rows[0].row->bytes());
    count(unexpired_bytes_, rows[0].row->bytes());
    count(keys_[rows[0].row->space()], 1);
    return true;
  }
  const auto list = direction == Direction::in ? &Deadlines::insert : &Deadlines::erase;
  std::size_t shown_bytes = 0;
  std::size_t unexpired_bytes = 0;
  for (const Slot& slot : rows) {
    const PackedRow& row = *slot.row;
    if (row.is_touch()) {
      list_deadlines(row, direction);
      continue;
    }
    const Life life = life_of(row, rows, counted_.wall_offset());
    if (life.expires_at <= counted_.running) {
      (expired_.*list)(life.expires_at, row);
      count(expired_bytes_, life.bytes);
      continue;
    }
    const bool is_touched = life.bytes > row.bytes();
    if (!is_touched) list_deadlines(row, direction);
    unexpired_bytes = std::max(unexpired_bytes, row.bytes());
    if (life.hides_at > counted_.running) shown_bytes = std::max(shown_bytes, row.bytes());
  }
  count(bytes_, shown_bytes);
  count(unexpired_bytes_, unexpired_bytes);
  const bool shows = shown_bytes > 0;
  if (shows) count(keys_[rows.front().row->space()], 1);
  return shows;
}

// --- Time ---

Time Lives::next_change() const {
  if (!steps_.empty()) return counted_.running;
  const Deadlines::Entry by_wall = wall_.first_after(counted_.wall);
  return std::min(running_.first().time,
                  by_wall.row != nullptr ? by_wall.time - wall_offset_ : Time::max());
}

Lives::Moment Lives::moment_at(Time now) const {
  const Time running = std::max(now, steps_.empty() ? counted_.running : steps_.back().running);
  return {running, running + wall_offset_};
}

// Returns the first moment on the way to `goal` that is past a deadline, or else the goal. The
// running clock moves first.
Lives::Moment Lives::next_stop(const Moment& goal) const {
  if (const Time due = running_.first().time; due <= goal.running) return {due, counted_.wall};
  if (goal.wall >= counted_.wall) {
    return {goal.running, std::min(goal.wall, wall_.first_after(counted_.wall).time)};
  }
  const Deadlines::Entry passed = wall_.last_until(counted_.wall);
  return {goal.running,
          passed.row != nullptr ? std::max(goal.wall, passed.time - Duration(1)) : goal.wall};
}

// Returns a row that has a deadline between the moment of the sums and `stop`, or null.
const PackedRow* Lives::any_deadline_before(const Moment& stop) const {
  if (running_.first().time <= stop.running) return running_.first().row;
  const Deadlines::Entry by_wall = wall_.first_after(std::min(counted_.wall, stop.wall));
  return by_wall.time <= std::max(counted_.wall, stop.wall) ? by_wall.row : nullptr;
}

// Moves the sums, and returns the number of keys that this affects.
std::size_t Lives::recount(const Moment& stop, const FindRows& find_rows,
                           const OnChange& on_change) {
  std::vector<std::pair<KeyRows, const PackedRow*>> affected;
  while (const PackedRow* row = any_deadline_before(stop)) {
    const KeyRows rows = find_rows(*row);
    affected.emplace_back(rows, counted_as_shown(rows));
    leave(rows);
  }
  counted_ = stop;
  for (const auto& [rows, before] : affected) {
    enter(rows);
    if (counted_as_shown(rows) != before) on_change(rows.front().row);
  }
  return affected.size();
}

void Lives::advance(Time now, const FindRows& find_rows, const OnChange& on_change) {
  const Moment present = moment_at(now);
  for (std::size_t done = 0; done < changes_per_call && (!steps_.empty() || counted_ != present);) {
    done += recount(next_stop(steps_.empty() ? present : steps_.front()), find_rows, on_change);
    if (!steps_.empty() && counted_ == steps_.front()) steps_.pop_front();
  }
}

bool Lives::set_wall(Duration wall, Time now, const FindRows& find_rows,
                     const OnChange& on_change) {
  const Duration offset = offset_of(wall, now);
  if (std::chrono::abs(offset - wall_offset_) < timing::wall_tolerance) return false;
  steps_.push_back(moment_at(now));
  wall_offset_ = offset;
  steps_.push_back(moment_at(now));
  advance(now, find_rows, on_change);
  return true;
}

}  // namespace bruit::core::keys

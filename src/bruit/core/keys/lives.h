// Lives: which values of a table show, which have expired, and what they add up to (M6 and M10).
//
// A value *shows* until either of its deadlines has passed, and is *hidden* afterwards. It has
// *expired* when its deadline in running time has passed. Only that is final: a wall clock can be
// corrected, and the value then shows again. The deadlines of a touched value are the latest of its
// touches.
//
// The sums are those at one reading of both clocks, which advance() moves on. Reads use the present
// instead. Each clock has its own index of deadlines, so a step of the wall clock costs time only
// for the keys whose deadlines it passes.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <span>
#include <utility>

#include "bruit/core/keys/deadlines.h"

namespace bruit::core::keys {

struct Slot {
  // The row's space and some bits of its hash, by which a Table finds it without reading the
  // others.
  std::uint16_t mark;
  PackedRef row;
};
// All rows of one key.
using KeyRows = std::span<const Slot>;

// M2: of two concurrent values, a read prefers the higher one.
inline bool ranks_below(const PackedRow& row, const PackedRow& other) {
  return std::pair(row.stamp, row.id()) < std::pair(other.stamp, other.id());
}

class Lives {
 public:
  using FindRows = std::function<KeyRows(const PackedRow&)>;
  // Gets a row of a key for which a read now returns something else.
  using OnChange = std::function<void(const PackedRef&)>;

  Lives(Time now, Duration wall)
      : wall_offset_(offset_of(wall, now)), counted_{now, now + wall_offset_} {}

  // A key leaves the sums before each change of its rows, and enters them again afterwards. Both
  // return whether it has a value that shows.
  bool enter(KeyRows rows) { return tally(rows, Direction::in); }
  bool leave(KeyRows rows) { return tally(rows, Direction::out); }

  // Moves the sums towards `now`, but not over so many deadlines that it stalls the member.
  void advance(Time now, const FindRows& find_rows, const OnChange& on_change);
  // When the sums may change next.
  Time next_change() const;
  // Whether a value will expire.
  bool has_deadlines() const { return running_.first().row != nullptr; }
  // Returns whether the wall clock has stepped.
  bool set_wall(Duration wall, Time now, const FindRows& find_rows, const OnChange& on_change);
  Duration wall(Time now) const;

  // M2: the value that a read returns, or null.
  const PackedRow* shown(KeyRows rows, Time now) const { return shown(rows, now, wall_offset_); }
  // When a row is hidden by its own deadlines, and when a value is hidden among its key's rows.
  Time hides_at(const PackedRow& row) const;
  Time hides_at(const PackedRow& value, KeyRows rows) const {
    return life_of(value, rows, wall_offset_).hides_at;
  }
  // The value that expired first, or null, and when that was.
  const PackedRow* first_expired() const { return expired_.first().row; }
  Time first_expired_at() const { return expired_.first().time; }

  // The keys that have a value that shows.
  std::size_t keys(std::uint32_t space) const { return keys_[space]; }
  bool counts(KeyRows rows) const { return counted_as_shown(rows) != nullptr; }
  // The sum over the largest value of each key, of those that show. Hosts that wrote
  // the same keys before they met would otherwise fill the limit with rows that no client can see.
  std::size_t bytes() const { return bytes_; }
  std::size_t bytes_of(KeyRows rows) const { return largest(rows, &Life::hides_at); }
  // The same of the values that have not expired, plus expired_bytes().
  std::size_t all_bytes() const { return unexpired_bytes_ + expired_bytes_; }
  std::size_t all_bytes_of(KeyRows rows) const;
  // Of the expired values and their touches.
  std::size_t expired_bytes() const { return expired_bytes_; }

  // Returns empty sums for the same time and wall clock.
  Lives emptied() const;
  friend bool operator==(const Lives&, const Lives&) = default;

 private:
  enum class Direction : std::uint8_t { in, out };
  struct Life {
    Time hides_at, expires_at;
    std::size_t bytes;  // with its touches
  };
  // A reading of both clocks. The wall clock counts from 1970.
  struct Moment {
    Time running, wall;
    Duration wall_offset() const { return wall - running; }
    friend bool operator==(const Moment&, const Moment&) = default;
  };

  static Duration offset_of(Duration wall, Time now);
  static Life life_of(const PackedRow& value, KeyRows rows, Duration wall_offset);
  static const PackedRow* shown(KeyRows rows, Time now, Duration wall_offset);
  const PackedRow* counted_as_shown(KeyRows rows) const {
    return shown(rows, counted_.running, counted_.wall_offset());
  }
  // The size of the largest value whose `end` lies ahead.
  std::size_t largest(KeyRows rows, Time Life::* end) const;
  bool tally(KeyRows rows, Direction direction);
  void list_deadlines(const PackedRow& row, Direction direction);
  Moment moment_at(Time now) const;
  Moment next_stop(const Moment& goal) const;
  const PackedRow* any_deadline_before(const Moment& stop) const;
  std::size_t recount(const Moment& stop, const FindRows& find_rows, const OnChange& on_change);

  Duration wall_offset_;  // the wall clock, less the running clock
  Moment counted_;        // of the sums
  // The moments before and after each step that the sums have yet to pass. A read may have found a
  // key hidden that a later step shows again. Both changes must be reported, or a watch would take
  // the key for absent.
  std::deque<Moment> steps_;
  // The rows that set a value's deadlines, until the one in running time has passed.
  Deadlines running_, wall_;
  Deadlines expired_;  // values
  std::array<std::size_t, spaces> keys_{};
  std::size_t bytes_ = 0, unexpired_bytes_ = 0, expired_bytes_ = 0;
};

}  // namespace bruit::core::keys

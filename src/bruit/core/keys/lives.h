// Lives: which values of a table show, which have expired, and what they add up to (M6 and M10).
//
// A value *shows* until either of its deadlines has passed, and is *hidden* afterwards. It has
// *expired* when its deadline in running time has passed. Only that is final: a wall clock can be
// corrected, and the value then shows again. The deadlines of a touched value are the latest of its
// touches.
//
// The sums are those at one time, which advance() moves on. Reads use the present time instead.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <span>
#include <utility>

#include "bruit/core/keys/row.h"

namespace bruit::core::keys {

struct Slot {
  std::uint64_t hash;
  RowRef row;
};
// All rows of one key.
using KeyRows = std::span<const Slot>;

// M2: of two concurrent values, a read prefers the higher one.
inline bool ranks_below(const Row& row, const Row& other) {
  return std::pair(row.stamp, row.id) < std::pair(other.stamp, other.id);
}

class Lives {
 public:
  using FindRows = std::function<KeyRows(const Row&)>;
  // Gets a row of a key for which a read now returns something else.
  using OnChange = std::function<void(const RowRef&)>;

  Lives(Time now, Duration wall) : time_(now), wall_offset_(offset_of(wall, now)) {}

  // A key leaves the sums before each change of its rows, and enters them again afterwards. Both
  // return whether it has a value that shows.
  bool enter(KeyRows rows) { return tally(rows, Direction::in); }
  bool leave(KeyRows rows) { return tally(rows, Direction::out); }

  // Moves the sums towards `now`, but not over so many deadlines that it stalls the member.
  void advance(Time now, const FindRows& find_rows, const OnChange& on_change);
  // When the sums change next.
  Time next_change() const { return first_time(changes_); }
  // Returns whether the wall clock has stepped. That takes time linear in the values that expire.
  bool set_wall(Duration wall, Time now, const FindRows& find_rows, const OnChange& on_change);
  Duration wall(Time now) const;

  // M2: the value that a read returns, or null.
  const Row* shown(KeyRows rows, Time now) const;
  // When a row is hidden by its own deadlines, and when a value is hidden among its key's rows.
  Time hides_at(const Row& row) const;
  Time hides_at(const Row& value, KeyRows rows) const { return life_of(value, rows).hides_at; }
  // The value that expired first, or null, and when that was.
  const Row* first_expired() const { return expired_.empty() ? nullptr : expired_.begin()->second; }
  Time first_expired_at() const { return first_time(expired_); }

  // The keys that have a value that shows.
  std::size_t keys(std::uint32_t space) const { return keys_[space]; }
  bool counts(KeyRows rows) const { return shown(rows, time_) != nullptr; }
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
  using Index = std::map<std::pair<Time, std::uint64_t>, const Row*>;  // by time and serial

  static Duration offset_of(Duration wall, Time now);
  static Time first_time(const Index& index) {
    return index.empty() ? Time::max() : index.begin()->first.first;
  }
  Life life_of(const Row& value, KeyRows rows) const;
  // The size of the largest value whose `end` lies ahead.
  std::size_t largest(KeyRows rows, Time Life::*end) const;
  bool tally(KeyRows rows, Direction direction);
  std::size_t recount(Time until, Time time, Duration wall_offset, const FindRows& find_rows,
                      const OnChange& on_change);

  Time time_;
  Duration wall_offset_;  // the wall clock, less the running clock
  Index changes_;         // the values that will be hidden or will expire, by the first of these
  Index expired_;
  std::array<std::size_t, spaces> keys_{};
  std::size_t bytes_ = 0, unexpired_bytes_ = 0, expired_bytes_ = 0;
};

}  // namespace bruit::core::keys

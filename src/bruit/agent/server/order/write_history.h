// WriteHistory: which keys the requests have written while other requests were waiting.
//
// Requests are ordered by their *arrival*, which is a counter. The history keeps the latest arrival
// of each written key, for as long as a request with an earlier arrival waits.
#pragma once

#include <array>
#include <boost/unordered/unordered_flat_map.hpp>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <set>

#include "bruit/agent/server/order/footprint.h"

namespace bruit::agent {

using Arrival = std::uint64_t;

class WriteHistory {
 public:
  // It remembers at least `keys_max` different keys for each waiting request.
  explicit WriteHistory(std::size_t keys_max) : keys_max_(keys_max) {}

  // The result is above every result of take_arrival() so far, and above no later one.
  Arrival present() const { return next_arrival_; }
  Arrival take_arrival() { return next_arrival_++; }

  // From the first call to the second, the history keeps the writes that arrive after `arrival`.
  void retain(Arrival arrival) { waits_.insert(arrival); }
  void release(Arrival arrival);
  bool has_waits() const { return !waits_.empty(); }
  // Whether it has forgotten such writes, because they had too many keys.
  bool has_lost_track(Arrival arrival) const { return arrival < lost_until_; }

  void add(KeyHash key, Arrival arrival);
  // The latest arrival of a write of `key`, without the flushes. It can be too low if no retained
  // arrival is below it.
  Arrival latest_write(KeyHash key);
  Arrival latest_flush(mesh::Space database) const { return latest_flushes_[database]; }
  Arrival latest_change(mesh::Space database) const { return latest_changes_[database]; }

 private:
  struct Write {
    KeyHash key;
    Arrival arrival;
  };

  // Moves all but the latest `kept` writes from `recent_` to `indexed_`.
  void index(std::size_t kept);
  void make_room();
  Arrival oldest_wait() const;

  std::size_t keys_max_;
  Arrival next_arrival_ = 1;
  std::multiset<Arrival> waits_;
  // Most waits end before a write leaves this queue, so most writes need no hash table.
  std::deque<Write> recent_;
  boost::unordered_flat_map<KeyHash, Arrival> indexed_;  // at most 5/4 of `keys_max_`
  Arrival indexed_until_ = 0;                            // No arrival in `indexed_` is higher.
  Arrival lost_until_ = 0;                               // at most `indexed_until_`
  std::array<Arrival, database_count> latest_flushes_{}, latest_changes_{};
};

}  // namespace bruit::agent

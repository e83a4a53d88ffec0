// KeyWatch: the place of one watch in the keys. It belongs to the member's thread.
//
// It shares the rows of its snapshot with the member, and remembers only the names of changed keys.
#pragma once

#include <deque>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <unordered_set>
#include <utility>

#include "bruit/core/keys/replica.h"
#include "bruit/mesh/key_value.h"

namespace bruit::mesh::detail {

KeyEntry entry_of(const core::keys::Row& row, core::Time now);

class KeyWatch {
 public:
  // `keys` outlives the watch.
  KeyWatch(const core::keys::Replica& keys, WatchOptions options)
      : keys_(keys), options_(std::move(options)) {}

  void note_changes(std::span<const core::keys::RowRef> rows);
  // Passes the next event, or returns false if there is none. A `reset` is linear in the keys.
  bool next(const OnKeyEvent& on_event);

 private:
  enum class Phase : std::uint8_t { starting, listing, following };

  bool selects(const core::keys::Row& row) const;
  void take_snapshot(core::Time now);
  void forget_changes();

  const core::keys::Replica& keys_;
  WatchOptions options_;
  Phase phase_ = Phase::starting;
  std::deque<core::keys::RowRef> snapshot_;     // what remains of it
  std::deque<std::string> changed_;             // since the snapshot, oldest first
  std::unordered_set<std::string_view> known_;  // the same keys
};

}  // namespace bruit::mesh::detail

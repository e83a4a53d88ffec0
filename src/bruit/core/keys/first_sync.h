// FirstSync: decides which writes wait after a start, and for how long (M12).
//
// A write replaces only the rows that its member holds. A value that the member has yet to fetch
// would therefore survive it, and would show again once the write has expired or was deleted.
#pragma once

#include <algorithm>

#include "bruit/core/keys/timing.h"

namespace bruit::core::keys {

class FirstSync {
 public:
  // A permanent value hides the older ones, and whatever ends it later replaces those too.
  static constexpr bool concerns(bool has_value, bool expires) { return !has_value || expires; }

  // It changes only in tick(), and never becomes true again.
  bool is_awaited() const { return is_awaited_; }
  // When a tick() ends the wait, unless a lap starts before that.
  Time deadline() const { return deadline_; }

  // The member has all keys that a ready peer had.
  void on_synced() { has_synced_ = true; }
  // `is_needless`: the member is settled, or refuses all writes.
  void tick(bool is_needless, bool is_syncing, Time now) {
    if (!is_awaited_) return;
    began_ = std::min(began_, now);
    deadline_ = began_ + (is_syncing ? timing::first_sync_wait_max : timing::first_sync_wait);
    is_awaited_ = !has_synced_ && !is_needless && now < deadline_;
  }

 private:
  Time began_ = Time::max();  // the first tick, because restoring a journal could use up the wait
  Time deadline_{};           // at most first_sync_wait_max after `began_`
  bool has_synced_ = false;   // never reset
  bool is_awaited_ = true;    // implies that the latest tick preceded `deadline_`
};

}  // namespace bruit::core::keys

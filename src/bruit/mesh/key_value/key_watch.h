// KeyWatch: the place of one watch in the keys. It belongs to the member's thread.
//
// It walks the table in the order of the names, and remembers the names that change behind its
// cursor. It holds no row, so a stalled watch keeps no old value in memory.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>

#include "bruit/core/member/member.h"
#include "bruit/mesh/key_value.h"
#include "bruit/mesh/key_value/change_queue.h"
#include "bruit/mesh/restart/recent_keys.h"

namespace bruit::mesh::detail {

class KeyWatch {
 public:
  // The three references outlive the watch. `queue` has the changes that it has yet to note.
  KeyWatch(const core::Member& member, ChangeQueue& queue, RecentKeys& recent,
           WatchOptions options);

  const std::string& prefix() const { return options_.prefix; }
  // Returns whether the watch has to pass the change.
  bool note_change(const core::keys::Changed& change);
  // Whether it has nothing to pass before the next change.
  bool is_idle() const { return phase_ == Phase::following && changed_.empty() && !recall_; }
  // Whether it has passed `synced`, or skips the state.
  bool is_following() const { return phase_ == Phase::following; }
  // Looks at a few keys, and passes at most one event. Returns false if there is nothing to do.
  bool next(const OnKeyEvent& on_event);

  // About the memory of the remembered names.
  std::size_t bytes() const { return bytes_; }
  // Forgets them. The next event is `reset`.
  void start_again();

  bool skips_state() const { return options_.skips_state; }
  // At a stop, these two keep an event that was not delivered, and all further ones, for the
  // restart window of the next process.
  void note_owed(const KeyEvent& event);
  void note_rest_owed();

 private:
  enum class Phase : std::uint8_t { starting, listing, refreshing, following };
  // The latest name that the walk has passed.
  struct Cursor {
    std::uint64_t hash;
    std::uint32_t space;
    std::string key;
  };

  // The place of the watch in the changes that precede it.
  struct Recall {
    std::shared_ptr<const RecentKeys::Changes::Sorted> changes;
    RecentKeys::Changes::Sorted::const_iterator next;
    std::uint64_t latest_number;  // Later changes reach the watch in the usual way.
    bool has_gap;                 // that it has yet to report
  };

  bool is_recall_only() const { return skips_state() && options_.recent == RecentChanges::only; }
  // Returns null after the last change that has the watch's prefix.
  const RecentKeys::Change* take_recalled();
  bool selects(const core::keys::PackedRow& row) const;
  bool has_passed(const core::keys::PackedRow& row) const;
  void list_next(const OnKeyEvent& on_event);
  void refresh_next(const OnKeyEvent& on_event);
  void follow_next(const OnKeyEvent& on_event);
  void recall_next(const OnKeyEvent& on_event);
  void pass_removal(std::string_view key, bool was_expiry, const OnKeyEvent& on_event) const;
  void note_sent(std::string_view key);
  bool pass_value(std::string_view key, const OnKeyEvent& on_event) const;

  const core::Member& member_;
  ChangeQueue& queue_;
  RecentKeys& recent_;
  WatchOptions options_;
  Phase phase_;
  std::optional<Recall> recall_;     // set only while following; it precedes `changed_`
  std::optional<Cursor> cursor_;     // set only while listing
  std::deque<std::string> changed_;  // oldest first
  // The same keys, and whether the latest change of each was an expiry.
  std::unordered_map<std::string_view, bool> known_;
  std::size_t bytes_ = 0;
  std::size_t refreshed_ = 0, refresh_end_ = 0;  // indices into `changed_`, while refreshing
};

// Makes the watches with the most memory start again, until all together are within the limit.
void limit_watches(std::span<KeyWatch* const> watches, std::size_t bytes_max);

}  // namespace bruit::mesh::detail

// KeyWatch: the place of one watch in the keys. It belongs to the member's thread.
//
// It walks the table in the order of the names, and remembers the names that change behind its
// cursor. It holds no row, so a stalled watch keeps no old value in memory.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>

#include "bruit/core/member/member.h"
#include "bruit/mesh/key_value.h"
#include "bruit/mesh/key_value/change_queue.h"

namespace bruit::mesh::detail {

class KeyWatch {
 public:
  // `member` and `queue`, which has the changes that the watch has yet to note, outlive the watch.
  KeyWatch(const core::Member& member, ChangeQueue& queue, WatchOptions options)
      : member_(member),
        queue_(queue),
        options_(std::move(options)),
        phase_(options_.skips_state ? Phase::following : Phase::starting) {}

  const std::string& prefix() const { return options_.prefix; }
  // Returns whether the watch has to pass the change.
  bool note_change(const core::keys::Changed& change);
  // Whether it has nothing to pass before the next change.
  bool is_idle() const { return phase_ == Phase::following && changed_.empty(); }
  // Whether it has passed `synced`, or skips the state.
  bool is_following() const { return phase_ == Phase::following; }
  // Looks at a few keys, and passes at most one event. Returns false if there is nothing to do.
  bool next(const OnKeyEvent& on_event);

  // About the memory of the remembered names.
  std::size_t bytes() const { return bytes_; }
  // Forgets them. The next event is `reset`.
  void start_again();

 private:
  enum class Phase : std::uint8_t { starting, listing, refreshing, following };
  // The latest name that the walk has passed.
  struct Cursor {
    std::uint64_t hash;
    std::uint32_t space;
    std::string key;
  };

  bool selects(const core::keys::PackedRow& row) const;
  bool has_passed(const core::keys::PackedRow& row) const;
  void list_next(const OnKeyEvent& on_event);
  void refresh_next(const OnKeyEvent& on_event);
  void follow_next(const OnKeyEvent& on_event);
  bool pass_value(std::string_view key, const OnKeyEvent& on_event) const;

  const core::Member& member_;
  ChangeQueue& queue_;
  WatchOptions options_;
  Phase phase_;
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

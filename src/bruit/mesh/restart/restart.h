// Restart: drives the core::RestartWindow of one process. It tells the window what the readers
// "from now" were sent, and keeps the RestartRecord on disk. It belongs to the member's thread.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <future>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <system_error>
#include <utility>
#include <vector>

#include "bruit/core/feed/restart_window.h"
#include "bruit/core/member/member.h"
#include "bruit/mesh/restart/recent_keys.h"
#include "bruit/mesh/restart/restart_record.h"
#include "bruit/mesh/topic_feed.h"

namespace bruit::mesh::detail {

class Restart {
 public:
  // It precedes the member's first settle(), and stores the first record before it returns. A crash
  // could otherwise leave items in the journal that no record describes. The references outlive it.
  Restart(const Options& options, const core::Member& member, const TopicFeed& feed,
          core::RestartWindow window, const std::optional<RestartRecord>& inherited);

  void start(core::Time now) { window_.start(feed_.feed(), now); }
  bool is_open(core::Time now) const { return window_.is_open(now); }
  RecentKeys& keys() { return keys_; }
  // These two are the calls of Mesh.
  void set_due_changes(DueChanges due) { due_changes_ = due; }
  bool is_previous_run(std::uint64_t run) const {
    return std::ranges::contains(previous_runs_, run);
  }

  void note(Cursor cursor, core::Sending sending);
  // The member has reported the expiry of a key.
  void note_expiry(core::Time now);
  // A read() has returned `next`.
  void note_read(std::string_view topic, const ReadOptions& options, Cursor next);
  void begin_subscription(const TopicFeed::Place& place);
  // The subscription was passed what it selects from the position `first` to `rest`. It is owed
  // what it selects from there to the position `owed_end`.
  void end_subscription(std::uint64_t first, const TopicFeed::Place& rest, std::uint64_t owed_end,
                        core::Time now);

  // Ends each turn, and returns when it is due again. It never waits for the disk.
  core::Time advance(core::Time now);
  // Stores the record of an orderly stop. All subscriptions have ended at `now`, and no reader has
  // seen the positions from `unread` on.
  void stop(std::uint64_t unread, core::Time now);

 private:
  // A reader that has ended. Programs destroy their subscriptions before the Mesh, and a caller of
  // read() ends after each call, so what arrives until a stop would otherwise be lost.
  struct EndedReader {
    TopicFeed::Place rest;
    std::uint64_t owed_end;  // later items are only due if no other reader was sent them
    core::Time ended;
  };
  using Selection = std::pair<Space, std::string>;  // the `space` and `label` of a Place

  bool is_for_all_readers() const {
    return options_.restart_window_scope == WindowScope::all_readers;
  }
  bool tracks(const TopicFeed::Place& place) const {
    return place.skips_history && !file_.empty() && is_for_all_readers();
  }
  void inherit_keys(const std::optional<RestartRecord>& inherited);
  void note_passed(TopicFeed::Place place, std::uint64_t end);
  void note_owed(const EndedReader& reader);
  void forget_old_readers(core::Time now);
  RestartRecord make_record(core::DueItems items, DueChanges due, core::Time now) const;
  std::string encode_crash_record(core::Time now) const;
  void continue_writing(core::Time now);
  void end_write(std::error_code error);

  const Options& options_;
  const core::Member& member_;
  const TopicFeed& feed_;
  std::filesystem::path file_;  // absolute; empty in memory
  core::RestartWindow window_;
  RecentKeys keys_;
  DueChanges due_changes_ = DueChanges::unsent;
  std::vector<std::uint64_t> previous_runs_;  // after which no run has stored items or a record

  std::multimap<Selection, EndedReader> ended_;  // A later reader of a selection replaces them.
  std::size_t ended_kept_ = 0;                   // its size after forget_old_readers()

  std::future<std::error_code> writing_;  // valid until end_write() has its result
  core::Time write_at_{};                 // No write begins before this.
  bool is_stale_ = false;                 // The file and `writing_` lack a change of the record.
  bool has_write_failed_ = false;         // the latest one
  // When the record becomes stale because of an expiry: at most half a window after that.
  core::Time stale_at_ = core::Time::max();
};

}  // namespace bruit::mesh::detail

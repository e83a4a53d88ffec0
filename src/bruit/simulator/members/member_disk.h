// MemberDisk: what the journal of a simulated member holds.
//
// As in a data directory, a transaction is atomic, and ages are stored as times of the wall clock.
// A copy of the object is a backup.
#pragma once

#include <chrono>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <utility>
#include <variant>
#include <vector>

#include "bruit/core/member/member.h"
#include "bruit/simulator/members/key_disk.h"

namespace bruit::workbench {

using WallTime = std::chrono::sys_time<core::Duration>;

class MemberDisk {
 public:
  // The feed refers to the entries, so it loses a value that the log has dropped.
  using EntryId = std::pair<core::Origin, std::uint64_t>;
  struct FeedItem {
    std::variant<EntryId, core::Gap> content;
    WallTime born;
  };

  struct Transaction {
    WallTime began;
    core::JournalQueue::Batch batch;
    std::optional<std::vector<core::roster::Record>> roster;
    std::optional<core::NodeId> member;
    std::uint64_t feed_first = 0;  // the oldest position that the feed retains
    std::uint64_t items_first = 0;
    std::vector<FeedItem> items;
    core::keys::Transaction keys;
    std::vector<core::Gap> waiting{};
  };

  // What a process reads when it starts.
  struct Contents {
    std::vector<core::Entry> entries{};
    core::JournalState state{};
    std::vector<core::roster::Record> roster{};
    core::Feed::Stored feed{};
    // The member's own values that the checkpoint does not count. They follow the stored feed.
    std::vector<core::Feed::Item> uncounted{};
  };

  // Returns nothing for an empty disk.
  const std::optional<core::NodeId>& member() const { return member_; }
  // `wall` and `now` are one instant on the two clocks of the machine, here and below.
  Contents read(WallTime wall, core::Time now) const;
  // Stores the id and the run of a process that starts with `feed`, which Contents::feed gave it.
  void begin_run(core::NodeId member, const core::Feed& feed);

  Transaction prepare(const core::Member::Write& write, const core::Feed& feed, WallTime wall,
                      core::Time now) const;
  // `transaction` was prepared after the latest commit. Returns the entries that it deletes.
  std::vector<EntryId> commit(const Transaction& transaction);

  const KeyDisk& keys() const { return keys_; }

 private:
  struct StoredEntry {
    core::Value value;
    WallTime born;
    std::uint64_t number;  // in the order of writing
  };
  struct StoredLog {
    core::Checkpoint::Log log;
    WallTime newest;
  };

  std::vector<EntryId> store_checkpoint(const core::Checkpoint& checkpoint, WallTime wall);
  void drop_feed_before(std::uint64_t position);
  core::Feed::Stored read_feed(WallTime wall, core::Time now) const;

  std::optional<core::NodeId> member_;
  std::map<EntryId, StoredEntry> entries_;
  std::uint64_t entries_written_ = 0;
  std::map<core::Origin, StoredLog> logs_;
  core::Origin latest_own_;
  std::vector<core::roster::Record> roster_;
  WallTime roster_written_;
  std::vector<core::Feed::Run> runs_;
  std::uint64_t feed_first_ = 1;  // the position of feed_[0]
  std::deque<FeedItem> feed_;
  std::vector<core::Gap> waiting_;
  KeyDisk keys_;
};

}  // namespace bruit::workbench

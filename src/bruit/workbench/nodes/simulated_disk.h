// SimulatedDisk: the disk under one node's journal.
//
// What is written is durable when its sync is back, which takes time. A kill loses what was not
// synced, or leaves any prefix of it, whatever the writer meant to be one transaction: so it is
// never kinder than a real file system. A checkpoint comes last in its transaction, and deletes the
// entries that the log has dropped. The disk outlives its node.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "bruit/basics/disk_state.h"
#include "bruit/core/checkpoint.h"
#include "bruit/core/entry.h"
#include "bruit/core/journal_queue.h"

namespace bruit::workbench {

class SimulatedDisk {
 public:
  explicit SimulatedDisk(core::Duration sync) : sync_(sync) {}

  // What a node that begins finds, in the order of writing.
  std::span<const core::Entry> journal() const { return durable_; }
  // What it finds beside the entries, with ages as of `now`.
  core::JournalState state(core::Time now) const;
  bool is_empty() const { return durable_.empty() && !checkpoint_; }

  // Begins to write and sync. Only when nothing is being written.
  void write(const core::JournalQueue::Batch& batch, core::Time now);
  // When the sync is back; nothing if nothing is being written.
  std::optional<core::Time> done_at() const;
  struct Written {
    std::span<const core::Entry> entries;  // valid until the next call
    core::Time since;
    bool durable = false;  // else the disk is full or wiped, and holds nothing of it
  };
  // At done_at().
  Written finish();

  // The node is dead. Returns what of the unsynced was kept.
  std::span<const core::Entry> kill(std::uint32_t unsynced_kept, core::Time now);
  // A node that uses it can write nothing more to it; the next one begins with an empty one.
  void wipe(bool in_use);
  void set(DiskState state) { state_ = state; }

 private:
  struct Writing {
    core::JournalQueue::Batch batch;
    core::Time since;
    core::Time done_at;
    bool fails;
  };

  // Stores the first `count` entries of `written_`, and its checkpoint if `is_whole`.
  std::span<const core::Entry> store(std::size_t count, bool is_whole);
  void trim(const core::Checkpoint& next);
  void clear();

  core::Duration sync_;
  DiskState state_;
  std::vector<core::Entry> durable_;
  std::vector<core::Time> born_;  // of `durable_`, by index
  std::optional<core::Checkpoint> checkpoint_;
  core::Time checkpoint_at_{};
  std::optional<Writing> writing_;
  Writing written_{};     // the last one that ended
  bool deleted_ = false;  // by wipe(), while a node uses it
};

}  // namespace bruit::workbench

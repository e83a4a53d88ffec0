// SimulatedDisk: the disk under one node's journal.
//
// What is written is durable when its sync is back, which takes time. A kill loses what was not
// synced, or leaves any prefix of it, whatever the writer meant to be one transaction: so it is
// never kinder than a real file system. It outlives its node.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "bruit/core/entry.h"
#include "bruit/workbench/basics/disk_state.h"

namespace bruit::workbench {

class SimulatedDisk {
 public:
  explicit SimulatedDisk(core::Duration sync) : sync_(sync) {}

  // What a node that begins finds, in the order of writing.
  std::span<const core::Entry> journal() const { return durable_; }

  // Begins to write and sync. Only when nothing is being written.
  void write(std::span<const core::Entry> entries, core::Time now);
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
    std::vector<core::Entry> entries;
    core::Time since;
    core::Time done_at;
    bool fails;
  };

  core::Duration sync_;
  DiskState state_;
  std::vector<core::Entry> durable_;
  std::optional<Writing> writing_;
  bool deleted_ = false;  // by wipe(), while a node uses it
};

}  // namespace bruit::workbench

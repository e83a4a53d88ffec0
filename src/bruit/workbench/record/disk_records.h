// What a run of programs records about their disks. Times count from the start of the load, and
// paths from the node's directory.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "bruit/core/time.h"

namespace bruit::workbench {

struct SyncRecord {
  std::uint32_t node = 0;
  core::Duration began{};
  core::Duration took_effect{};
  bool has_writes = false;  // The file may have had unsynced contents.
  // When the first of those writes needed a new block, if any did.
  std::optional<core::Duration> grew{};
  std::string call{};             // "fdatasync()"
  std::string path{};             // one line that is fit to be shown
  bool follows_deletion = false;  // A name was deleted since the previous sync.
};

// A call that changes the contents, the length or the name of a file.
struct ChangeRecord {
  // record.json stores these numbers, so they never change. sandbox::DiskChange::Loss has the same.
  // The higher the number, the likelier a crash then loses data.
  enum class Loss : std::uint8_t { none = 0, name = 1, overwrite = 2, truncation = 3 };

  std::uint32_t node = 0;
  core::Duration at{};  // Computing takes no time, so several calls of a node can share it.
  std::uint64_t new_blocks = 0;
  std::string call{};  // "rename()"
  std::string path{};  // one line that is fit to be shown
  Loss loss = Loss::none;
};

// A file whose unsynced contents a power cut has lost, wholly or in part.
struct DamagedFile {
  std::uint32_t node = 0;
  std::string path;
  friend auto operator<=>(const DamagedFile&, const DamagedFile&) = default;
};

// A loss in a power cut, an error that a program has received, or its exit after one.
struct DiskEvent {
  enum class Kind : std::uint8_t {
    other,
    short_write,
    plain_loss,  // as sandbox::DiskLoss::is_plain
  };

  std::uint32_t node = 0;
  core::Duration at{};
  std::string text;    // a clause that is fit to be shown
  std::string file{};  // set if the event is the loss of that file's contents
  Kind kind = Kind::other;
};

struct DiskObservations {
  std::vector<SyncRecord> syncs{};  // in the order in which they took effect
  std::vector<ChangeRecord> changes{};
  std::vector<DamagedFile> damaged_files{};  // by node and path
  bool has_synced = false;                   // A program has synced a file, on a disk or not.
  bool has_idle_faults = false;              // They struck only disks without a file.
};

}  // namespace bruit::workbench

// DiskLog: the syncs and changes of a test's programs, and what the faults of their disks did to
// them.
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "bruit/core/time.h"
#include "bruit/sandbox/virtual_disk.h"
#include "bruit/workbench/options/secrets.h"
#include "bruit/workbench/record/disk_records.h"

namespace bruit::workbench {

class DiskLog {
 public:
  // No name of a file that it records has one of `secrets`, which outlives the log.
  explicit DiskLog(const Secrets& secrets) : secrets_(secrets) {}

  void on_sync(std::uint32_t node, const sandbox::DiskSync& sync, core::Time now);
  void on_change(std::uint32_t node, const sandbox::DiskChange& change, core::Time now);
  // These three return the text for the node's log. That of an error is empty if the node has had
  // the same one since its disk last changed, because a program may repeat a call without end.
  std::string on_loss(std::uint32_t node, const sandbox::DiskLoss& loss, core::Time now);
  std::string on_error(std::uint32_t node, const sandbox::DiskError& error, core::Time now);
  std::string on_exit(std::uint32_t node, std::string_view who_and_how, core::Time now);
  void on_disk_change(std::uint32_t node);
  void on_fault_with_files() { has_met_file_ = true; }

  std::vector<DiskEvent> events(core::Time load_began) const;
  // Without the two flags, which the log cannot know.
  DiskObservations observations(core::Time load_began) const;
  // Whether a fault has struck a disk that had a file.
  bool has_met_file() const { return has_met_file_; }

 private:
  std::string shown(std::string_view text) const;
  std::string add(std::uint32_t node, std::string_view text, core::Time now,
                  DiskEvent::Kind kind = {}, std::string_view file = {});

  const Secrets& secrets_;
  // The times of these three count from the start of the run.
  std::vector<SyncRecord> syncs_;
  std::vector<ChangeRecord> changes_;
  std::vector<DiskEvent> events_;
  std::set<DamagedFile> damaged_files_;
  bool has_met_file_ = false;
  std::set<std::pair<std::uint32_t, std::string>> recent_errors_;  // with their nodes
};

}  // namespace bruit::workbench

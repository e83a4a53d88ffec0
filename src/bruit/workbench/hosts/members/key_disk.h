// KeyDisk: the keys in the journal of a simulated member.
#pragma once

#include <cstdint>
#include <map>
#include <optional>

#include "bruit/core/keys/stored.h"
#include "bruit/workbench/history/member_event.h"

namespace bruit::workbench {

class KeyDisk {
 public:
  void commit(const core::keys::Transaction& transaction);
  core::keys::Stored read() const;
  member_event::KeyCopy copy() const;

 private:
  struct Row {
    core::keys::Record record;
    std::optional<core::Duration> deadline;  // in running time
  };

  std::map<std::uint64_t, Row> rows_;  // by serial
  std::map<std::uint64_t, std::uint64_t> counts_;
  core::Duration running_time_{};
  bool is_complete_ = false;
};

}  // namespace bruit::workbench

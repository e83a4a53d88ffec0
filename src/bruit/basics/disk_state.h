// DiskState: what is wrong with the disk of a program, or of a strategy's journal.
#pragma once

#include <cstdint>

#include "bruit/core/time.h"

namespace bruit::workbench {

struct DiskState {
  bool full = false;           // every write fails; of a program, those that need a new block
  core::Duration slower_by{};  // each sync takes so much longer
  bool failing = false;        // Syncs fail, and drop their pages. Only programs can have this.
  // The disk of a program becomes full only when writes have used up so many blocks of 4,096 bytes.
  std::uint32_t free_blocks = 0;
  bool is_usual() const { return *this == DiskState{}; }
  friend bool operator==(const DiskState&, const DiskState&) = default;
};

}  // namespace bruit::workbench

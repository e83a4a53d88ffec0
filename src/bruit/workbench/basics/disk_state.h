// DiskState: what is wrong with the disk of a program, or of a strategy's journal.
#pragma once

#include "bruit/core/time.h"

namespace bruit::workbench {

struct DiskState {
  bool full = false;           // every write fails; of a program, those that need a new block
  core::Duration slower_by{};  // each sync takes so much longer
  bool failing = false;        // Syncs fail, and drop their pages. Only programs can have this.
  bool is_usual() const { return *this == DiskState{}; }
  friend bool operator==(const DiskState&, const DiskState&) = default;
};

}  // namespace bruit::workbench

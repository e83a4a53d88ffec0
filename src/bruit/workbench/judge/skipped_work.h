// SkippedWork: the work that node programs can omit and still get a valid verdict from Maelstrom.
// docs/workbench/compatibility.md lists the warnings.
#pragma once

#include <vector>

#include "bruit/workbench/engine/engine.h"
#include "bruit/workbench/warnings/conduct_log.h"
#include "bruit/workbench/warnings/programs/commit_sharing.h"
#include "bruit/workbench/warnings/programs/message_flow.h"

namespace bruit::workbench {

class SkippedWork {
 public:
  // Adds its observers to `logs`, which must receive no event after this object is destroyed.
  SkippedWork(const LoadOptions& load, EventLogs& logs);
  SkippedWork(const SkippedWork&) = delete;
  SkippedWork& operator=(const SkippedWork&) = delete;

  // Returns `known`, the other findings of a finished run with a valid history, and those about
  // skipped work. Sorted by kind and node.
  std::vector<Finding> added_to(const std::vector<Finding>& known, const Engine& engine,
                                const ConductLog& conduct) const;

 private:
  MessageFlow flow_;
  CommitSharing commits_;
};

}  // namespace bruit::workbench

// Failure: where a run went wrong. The report, `explain` and `hunt` all show this interval.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "bruit/workbench/engine/verdict.h"
#include "bruit/workbench/report/run_record.h"

namespace bruit::workbench::report {

// Times count from the start of the load.
struct Failure {
  // A finding that concerns a moment instead of operations, such as a crash.
  struct Moment {
    Duration at{};
    std::string node;  // may be empty
    std::string text;  // one line
  };

  // The interval has the operations of the first violation, and the messages that led to them. It
  // ends at a crash.
  Duration from{};
  Duration to{};
  std::vector<NamedOperation> operations{};  // of all violations
  std::vector<Moment> moments{};
};

// Nothing if the stored verdict names no operation and no moment, as for a valid run.
std::optional<Failure> find_failure(const RunRecord& record);

}  // namespace bruit::workbench::report

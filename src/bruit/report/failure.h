// Failure: where a run went wrong. The report, `explain` and `hunt` all show this interval.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "bruit/report/run_record.h"
#include "bruit/workbench/record/verdict.h"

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
  // What a reader should see first. In an application that is the traffic around the first fault,
  // since its check fails much later. Otherwise it is the interval above.
  Duration focus_from{};
  Duration focus_to{};

  // Of the interval, or of the last operation, which may lie beyond it.
  Duration end() const;
};

// The last entry of the operation in the record's history, or null if the record lacks it. The
// operation's index does not lead there, because history.edn also counts the faults.
const Op* last_entry_of(const NamedOperation& operation, const RunRecord& record);

// Nothing if the stored verdict names no operation and no moment, as for a valid run.
std::optional<Failure> find_failure(const RunRecord& record);

}  // namespace bruit::workbench::report

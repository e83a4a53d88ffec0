// The rules by which judge.h judges the test of an application.
//
// The load may fail under faults, because a correct application can be unavailable. The check and
// the assertions state what must hold whichever requests failed.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "bruit/checkers/history/edn.h"
#include "bruit/workbench/judge/fault_story.h"
#include "bruit/workbench/judge/judge.h"
#include "bruit/workbench/record/application_records.h"
#include "bruit/workbench/record/test_record.h"

namespace bruit::workbench {

struct ApplicationEvidence {
  const ApplicationRecord& record;
  const FaultStory& story;
  const Observations& seen;  // Only its packets and its segments are needed.
};

// `evidence.application` is set. `early_end` is the finding for the early end of the test, if it
// had one, and is part of the result.
Verdict judge_application(const Evidence& evidence, const Policy& policy,
                          std::optional<Verdict::Finding> early_end);

// `sometimes "a payment is repeated"`
std::string name_of(const AssertionRecord& assertion);

// Without its files and its log.
ApplicationObservations observations_of(const ApplicationRecord& record);

// The section :application of the results.
Edn to_edn(const ApplicationRecord& record, const TestOptions& options);

}  // namespace bruit::workbench

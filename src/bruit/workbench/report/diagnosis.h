// Diagnosis: what a check of a run's history found, for the report to state and to draw.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "bruit/workbench/checkers/bank_totals.h"
#include "bruit/workbench/checkers/lin_kv.h"
#include "bruit/workbench/history/edn.h"
#include "bruit/workbench/history/history.h"
#include "bruit/workbench/report/run_record.h"

namespace bruit::workbench::report {

struct Diagnosis {
  // What `bruit check` prints. The results are nil if the run's stored verdict stands alone.
  Edn results{};
  std::string words{};
  std::vector<std::string> notes{};

  // The evidence. Its positions refer to `history`, or to the record's history if that is null.
  std::shared_ptr<const History> history{};
  std::vector<std::string> process_names{};  // as in ReadSummary::named_processes
  std::optional<LinKvResult> registers{};
  std::vector<BankTotals> banks{};
};

// The evidence for a run of bruit, whose results have the reasons but not the operations around
// them. Checks the history again if the run is one of lin-kv that failed; otherwise empty.
Diagnosis diagnose(const RunRecord& record);

// A sentence that states both verdicts if the stored results and those of the check differ in
// :valid?; otherwise empty.
std::string describe_disagreement(const Edn& stored, const Edn& checked);

// "INVALID, because of :workload": the verdict of results that have a :valid?, with the sections
// that are not valid.
std::string describe_validity(const Edn& results);

}  // namespace bruit::workbench::report

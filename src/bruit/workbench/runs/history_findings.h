// Runs the checker of a workload without transactions on a recorded history, key by key.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "bruit/workbench/checkers/bank_totals.h"
#include "bruit/workbench/checkers/coverage.h"
#include "bruit/workbench/checkers/lin_kv.h"
#include "bruit/workbench/history/history.h"
#include "bruit/workbench/history/shape/any_workload.h"
#include "bruit/workbench/runs/checker_choice.h"
#include "bruit/workbench/runs/recorded_history.h"

namespace bruit::workbench {

struct HistoryFindings {
  Edn map;                           // the section :workload
  std::vector<std::string> reasons;  // sentences
  std::string paragraphs;            // of logs, instead of `reasons`
  std::vector<std::string> notes;
  Coverage coverage;
  std::optional<LinKvResult> registers;
  std::vector<BankTotals> banks;
};

// Throws std::invalid_argument for a value that the workload does not have.
HistoryFindings check_elements(const CheckerChoice& checker, const History& history,
                               const JudgeOptions& options);

}  // namespace bruit::workbench

// CheckerChoice: whose rules apply to a recorded history, and how the history names its keys.
//
// Maelstrom's sets and counters are eventually consistent, and its checkers are weak for that
// reason. They apply to Maelstrom's runs, and to histories with its final reads. Other sets and
// counters get Jepsen's checkers.
#pragma once

#include <optional>

#include "bruit/workbench/history/history.h"
#include "bruit/workbench/history/shape/any_workload.h"
#include "bruit/workbench/history/shape/keying.h"
#include "bruit/workbench/runs/recorded_history.h"

namespace bruit::workbench {

struct CheckerChoice {
  AnyWorkload workload;
  // The workload of Maelstrom that `workload` stands in for. The results have its keys too.
  std::optional<Workload> replaced{};
  Keying keying{};
};

// `named` is the workload of -w or of the run, or else the inferred one. Throws
// std::invalid_argument for :key fields that contradict each other.
CheckerChoice choose_checker(AnyWorkload named, const History& history,
                             const JudgeOptions& options);

}  // namespace bruit::workbench

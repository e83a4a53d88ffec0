// A recorded history judged: one of Maelstrom, of Jepsen or our own, from its file.
//
// The verdict is the part of Maelstrom's results.edn that a history alone decides: :stats,
// :availability, :workload and the :valid? that they come to. :coverage accounts for every
// operation. What is wrong is also told in words.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "bruit/checkers/checker.h"

namespace bruit::workbench {

// The check of a whole history: the workload's checker and those that every workload has.
struct Judgement {
  Edn results{};        // nil if nothing was checked
  std::string words{};  // empty if there is nothing to say
  // What the reader should know even if the history is valid, one sentence each.
  std::vector<std::string> notes{};
  std::string workload{};  // the name of the workload whose checker ran
  Edn stored_results{};    // of a run's directory; nil if there are none

  // Positions in the pictures refer to `history`, which is null for transactions.
  std::shared_ptr<const History> history{};
  Pictures pictures{};
  std::vector<std::string> process_names{};  // as in ReadSummary::named_processes
};

// The checker that options.workload names, or else the inferred one. Throws as the next function.
const Checker& choose_checker(const std::string& path, const JudgeOptions& options);

// Throws std::invalid_argument for options that do not fit, and HistoryError (history_io.h) for a
// file that cannot be read, is damaged, or is not a history of that workload.
Judgement judge_history_file(const std::string& path, const JudgeOptions& options);
// The same, with the result of choose_checker().
Judgement judge_history_file(const std::string& path, const JudgeOptions& options,
                             const Checker& checker);

}  // namespace bruit::workbench

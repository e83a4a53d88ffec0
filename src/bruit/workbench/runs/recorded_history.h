// A recorded history judged: one of Maelstrom, of Jepsen or our own, from its file.
//
// The verdict is the part of Maelstrom's results.edn that a history alone decides: :stats,
// :availability, :workload and the :valid? that they come to. :coverage accounts for every
// operation. What is wrong is also told in words.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "bruit/workbench/checkers/bank_totals.h"
#include "bruit/workbench/checkers/coverage.h"
#include "bruit/workbench/checkers/lin_kv.h"
#include "bruit/workbench/history/edn.h"
#include "bruit/workbench/history/history.h"
#include "bruit/workbench/options/options.h"

namespace bruit::workbench {

struct JudgeOptions {
  std::string workload;  // inferred from the operations if empty
  // Of transactions: names of consistency models with commas between them; strict-serializable
  // unless given.
  std::optional<std::string> models{};
  // Also check what Maelstrom's checkers ignore (checkers/coverage.h), and search for every kind of
  // cycle. A check that compared nothing is then unknown.
  bool complete = false;
  AvailabilityGoal availability = NoAvailabilityGoal{};
  // :stats and :availability do not affect the verdict.
  bool workload_only = false;
  // The history is that of a run of Maelstrom or bruit, whose sets and counters keep Maelstrom's
  // rules (checker_choice.h).
  bool is_of_maelstrom = false;

  std::optional<Edn> initial_value{};          // of each register; empty unless given
  std::optional<std::int64_t> total_amount{};  // of each bank; that of its first read unless given
  bool negative_balances = false;

  Rigor rigor() const { return complete ? Rigor::complete : Rigor::as_maelstrom; }
};

struct Judgement {
  Edn results;
  std::string words;  // empty if there is nothing to say
  // What the reader should know even if the history is valid, one sentence each.
  std::vector<std::string> notes{};
  std::string workload{};  // the name of the workload whose checker ran

  // The evidence for pictures. Positions in it refer to `history`, which is null for transactions.
  std::shared_ptr<const History> history{};
  std::optional<LinKvResult> registers{};    // of lin-kv and mutex
  std::vector<BankTotals> banks{};           // one for each key
  std::vector<std::string> process_names{};  // as in ReadSummary::named_processes
};

// The error for a name that parse_any_workload() rejects.
std::string describe_missing_workload(std::string_view name);

// Throws std::invalid_argument for options that do not fit, and HistoryError (history_io.h) for a
// file that cannot be read, is damaged, or is not a history of that workload.
Judgement judge_history_file(const std::string& path, const JudgeOptions& options);

}  // namespace bruit::workbench

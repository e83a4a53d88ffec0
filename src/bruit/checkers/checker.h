// Checker: one row of the table (table.h), and the options and facts that its functions receive.
#pragma once

#include <algorithm>
#include <cstdint>
#include <functional>
#include <initializer_list>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "bruit/basics/workload.h"
#include "bruit/checkers/check_result.h"
#include "bruit/checkers/coverage.h"
#include "bruit/checkers/history/speakers.h"
#include "bruit/checkers/history/txn_history.h"
#include "bruit/checkers/keying.h"

namespace bruit::workbench {

struct JudgeOptions {
  std::string workload;  // inferred from the operations if empty
  // Of transactions: names of consistency models with commas between them; strict-serializable
  // unless given.
  std::optional<std::string> models{};
  // Also check what Maelstrom's checkers ignore (coverage.h), and search for every kind of
  // cycle. A check that compared nothing is then unknown.
  bool complete = false;
  AvailabilityGoal availability = NoAvailabilityGoal{};
  // :stats and :availability do not affect the verdict.
  bool workload_only = false;
  // The history is that of a run of Maelstrom or bruit, whose sets and counters keep Maelstrom's
  // rules (Checker::choose_jepsen_rules).
  bool is_of_maelstrom = false;

  std::optional<Edn> initial_value{};          // of each register; empty unless given
  std::optional<std::int64_t> total_amount{};  // of each bank; that of its first read unless given
  bool negative_balances = false;
  bool linearizable = false;  // a stale read of a set is an error
  Renaming renamed{};
  Pairs pairs = Pairs::may_have_keys;

  Rigor rigor() const { return complete ? Rigor::complete : Rigor::as_maelstrom; }
};

// What one pass over a history shows before its workload is known.
struct Survey {
  using Names = std::set<std::string, std::less<>>;

  Names operations;
  Names micro_ops;
  bool reads_collection = false;
  bool reads_number = false;
  bool reads_anything = false;  // other than nil
  bool adds_negative = false;

  // Whether the history has any of these.
  bool has(std::initializer_list<std::string_view> names) const { return has(operations, names); }
  bool has_micro_op(std::initializer_list<std::string_view> names) const {
    return has(micro_ops, names);
  }

 private:
  static bool has(const Names& found, std::initializer_list<std::string_view> names) {
    return std::ranges::any_of(names, [&](std::string_view name) { return found.contains(name); });
  }
};

// How strongly a survey points to a checker. The inference considers only the strongest that
// occurs.
enum class Fit : std::uint8_t { none, possible, likely, clear };

// The history of one object, without its key.
struct Subject {
  const History& history;
  const JudgeOptions& options;
  // The user did not choose this checker: it stands in for one of Maelstrom's.
  bool is_substitute = false;
};

// Only `name`, `operations` and `check` are required. The functions throw std::invalid_argument for
// a value that the workload does not have.
struct Checker {
  // Maelstrom's workloads can also be run. The verdict of the others is unknown if nothing was
  // compared.
  enum class Origin : std::uint8_t { other, maelstrom };

  std::string_view name;
  std::vector<std::string_view> aliases{};
  Origin origin = Origin::other;
  OperationNames operations;
  // Other names of its operations. The user's own renaming takes precedence.
  Renaming synonyms{};
  Keys keys = Keys::none;
  // Those flags that it accepts among the ones that only some checkers have.
  std::vector<std::string_view> flags{};
  // Files are read into a TxnHistory with these values, which takes a tenth of the memory.
  std::optional<txn::Values> transactions{};
  // Unless one of these operations succeeded, `idle` is the reason why nothing was compared.
  OperationNames compared{};
  std::string_view idle{};
  bool needs_final_reads = false;  // it compares only reads with :final? true

  // Null if the checker is never inferred.
  Fit (*fit)(const Survey&) = nullptr;
  // Corrects an inference with the whole history at hand. Returns the name of a checker.
  std::string_view (*reconsider)(const History&) = nullptr;
  // Maelstrom's sets and counters are eventually consistent, and its checkers are weak for that
  // reason. They apply to its runs and to histories with its final reads. This function names the
  // checker of all other histories, and of all under --linearizable.
  std::string_view (*choose_jepsen_rules)(const KeyedHistory&, const JudgeOptions&) = nullptr;
  // Called if an inferred checker does not accept the history. Returns why the history seems to be
  // of another workload, or nothing (lookalikes.h).
  std::string (*describe_lookalike)(const KeyedHistory&) = nullptr;

  CheckResult (*check)(const Subject&);
  // The part of `check` that no later operation could undo, and that no missing reply causes. Null
  // if there is none, as with a set, whose lost values may still arrive.
  CheckResult (*prove)(const Subject&) = nullptr;
  // Accounts for the results that `check` ignored, and checks them under --complete.
  void (*cover)(const Subject&, const CheckResult&, Coverage&) = nullptr;
  // Null if `check` sets CheckResult::reasons.
  Sentences (*explain)(const CheckResult&, const History&, const Speakers&) = nullptr;
  bool has_pictures = false;  // `check` sets CheckResult::pictures
};

}  // namespace bruit::workbench

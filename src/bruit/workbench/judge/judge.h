// The one judge of a run: a pure function from its evidence and a policy to its verdict.
//
// The policy consists of flags of `bruit test`. `bruit hunt` has no rule of its own for one run. It
// prints the flags of the policy that it has chosen, so its command gives its verdict. Simulations
// have the same judge.
#pragma once

#include <functional>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "bruit/checkers/history/speakers.h"
#include "bruit/workbench/engine/engine.h"
#include "bruit/workbench/judge/results.h"
#include "bruit/workbench/record/verdict.h"
#include "bruit/workbench/trace/violation.h"
#include "bruit/workbench/warnings/conduct.h"
#include "bruit/workbench/warnings/outages.h"

namespace bruit::workbench {

// The default gives Maelstrom's verdict.
struct Policy {
  bool is_strict = false;               // --strict: each warning is a violation
  std::vector<std::string> fails_on{};  // --fail-on: the warnings of these kinds are
  bool allows_failures = false;         // --allow-failures: one successful operation is enough
  bool requires_proof = false;          // --require-proof: missing evidence is no violation
  // --complete: proof of wrong data is a violation, and so is a final read that lacks an
  // acknowledged value. A run without a successful final read is inconclusive.
  bool is_complete = false;
  // Only simulations have the next two, which no flag sets.
  // A value of Evidence::is_unavoidable_loss does not count as lost.
  bool excuses_unavoidable_losses = false;
  // A run is inconclusive instead of invalid if its transactions have no dependency, or if chance
  // or its own faults explain each kind of operation that never succeeded.
  bool excuses_bad_luck = false;

  bool fails(Conduct conduct) const;
};

// Without `is_complete`, because the built-in strategies have their invariants instead.
Policy policy_of(const PolicyOptions& options);

inline Speakers speakers_of(const LoadOptions& load) { return {cluster_of(load), load.nodes}; }

struct ApplicationEvidence;

struct Evidence {
  const TestOptions& options;
  const History& history;
  const CheckerResults& checked;
  std::optional<EarlyEnd> early_end{};
  Time load_began{};
  const RecoveryCheck* recovery = nullptr;        // null unless the options expect a recovery
  const ReadBack* read_back = nullptr;            // null unless they expect reads
  std::optional<std::size_t> final_reads_from{};  // as in Engine
  std::span<const Finding> conduct{};
  std::span<const Violation> broken_invariants{};
  Outages outages{};
  bool has_faults = false;
  bool is_repeatable = false;  // so a timeout is not due to a busy machine
  Sentences stale_cause{};     // as in stale_cause.h
  // The doubts and notes of the program that drove the test.
  std::vector<Verdict::Finding> observations{};
  // Whether no node could have saved the value: it died with its only holder, or lies in a gap
  // that the retention allows. Set if the policy excuses such losses.
  std::function<bool(ElementId)> is_unavoidable_loss{};
  const ApplicationEvidence* application = nullptr;  // set exactly if the options have one
};

// Runs the checkers that the options of the finished engine ask for.
CheckerResults check_run(const Engine& engine);
// Replaces the workload's result by that of its complete check, if only that one finds a violation.
void complete_check(const Engine& engine, std::span<const Finding> conduct, CheckResult& result);
// The evidence that every run has. The caller adds what its own observers have seen.
Evidence evidence_of(const Engine& engine, const CheckerResults& checked);

// Every kind that a violation in a test of programs can have. Some are given twice.
std::vector<std::string> violation_kind_names();
// Those that Policy::fails_on can have.
std::vector<std::string> warning_kind_names();

// If the test ended early, only the violations that no later operation could undo count.
Verdict judge(const Evidence& evidence, const Policy& policy);

}  // namespace bruit::workbench

// The table of checkers, which `test`, `sim`, `check`, `explain`, `report` and `serve` all use.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "bruit/checkers/checker.h"

namespace bruit::workbench {

// Maelstrom's workloads come first, in the order of the enum Workload.
std::span<const Checker> all_checkers();
std::vector<std::string> all_checker_names();

// By its name or an alias; null if there is none.
const Checker* find_checker(std::string_view name);
// The same, but throws std::invalid_argument, which lists the names.
const Checker& checker_named(std::string_view name);

// Checks the history of a test, by default as Maelstrom does. `models` are the consistency models
// of transactions, with commas between them. Throws std::invalid_argument for values that the
// workload does not have, and for unknown models.
CheckResult check_history(Workload workload, const History& history,
                          std::string_view models = "strict-serializable",
                          Rigor rigor = Rigor::as_maelstrom);

// The same, but the result is invalid only for what Checker::prove finds.
CheckResult find_proofs(Workload workload, const History& history, std::string_view models);

// What the workload's own checker has against the history; empty if it is valid.
Sentences reasons_of(Workload workload, const CheckResult& result, const History& history,
                     const Speakers& speakers);

}  // namespace bruit::workbench

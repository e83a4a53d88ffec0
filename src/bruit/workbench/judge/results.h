// Results: everything that the checkers found, as the one map that Maelstrom prints at the end.
// history/results_text.h writes it.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "bruit/checkers/availability.h"
#include "bruit/checkers/check_result.h"
#include "bruit/checkers/history/edn.h"
#include "bruit/checkers/history/history.h"
#include "bruit/checkers/stats.h"
#include "bruit/checkers/validity.h"
#include "bruit/workbench/judge/net.h"
#include "bruit/workbench/network/net_stats.h"
#include "bruit/workbench/options/test_options.h"

namespace bruit::workbench {

// What each checker found.
struct CheckerResults {
  StatsResult stats;
  AvailabilityResult availability;
  NetResult net;
  CheckResult workload;  // of the workload's own
};

// Runs the checkers of a workload. Milliseconds for thousands of operations. `models`: what
// transactions are held against.
CheckerResults check_workload(Workload workload, const History& history, const NetStats& net_stats,
                              const AvailabilityGoal& availability_goal,
                              std::string_view models = "strict-serializable");

// The whole map, keys in Maelstrom's order: :perf :timeline :exceptions (constants, as there is
// nothing in them that could be invalid) :stats :availability :net :workload, then the entries of
// `extra`, then :valid?, the merged verdict of all. An extra section that is a map with :valid?
// takes part in the verdict. Throws std::invalid_argument if `extra` has a key of Maelstrom's.
Edn compose_results(const CheckerResults& checked, const EdnMap& extra = {});

}  // namespace bruit::workbench

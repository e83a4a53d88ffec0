// Reasons: what a checker found against a run, in one to five sentences that name the values, the
// nodes and the times, so that the mistake can be told without opening a file.
//
// The first sentence says what is wrong, the others give an example, and where the history shows a
// usual mistake, its name.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "bruit/basics/workload.h"
#include "bruit/checkers/availability.h"
#include "bruit/checkers/check_result.h"
#include "bruit/checkers/history/history.h"
#include "bruit/checkers/history/speakers.h"
#include "bruit/checkers/stats.h"

namespace bruit::workbench {

// At most so many for each checker.
inline constexpr std::size_t reasons_max = 5;

// Of echo and unique-ids; empty for a valid history.
Sentences echo_reasons(const CheckResult& checked, const History& history,
                       const Speakers& speakers);
Sentences unique_ids_reasons(const CheckResult& checked, const History& history,
                             const Speakers& speakers);
// Of transactions and logs: the summary of CheckResult::paragraphs.
Sentences abridged_reasons(const CheckResult& checked, const History& history,
                           const Speakers& speakers);

// The checker of counters looks at nothing but the last reads: whether there is none that
// succeeded.
bool was_nothing_compared(Workload workload, const History& history);

// A kind of operation that never succeeded.
struct Futility {
  std::string f;
  std::string text;            // with the answer to one of them
  std::uint64_t example = 0;   // the index of that answer
  bool may_be_chance = false;  // so few attempts can all fail on a correct node
};
inline constexpr std::string_view advice_on_chance =
    "So few attempts can all fail on a correct node; use a longer test or more operations.";
std::vector<Futility> futile_operations(const StatsResult& result, const History& history,
                                        const Speakers& speakers);
// Their texts, with that advice where it applies.
Sentences reasons_of(const StatsResult& result, const History& history, const Speakers& speakers);

Sentences reasons_of(const AvailabilityResult& result, const AvailabilityGoal& goal);

}  // namespace bruit::workbench

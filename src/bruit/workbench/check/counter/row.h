// The functions of the rows g-counter, pn-counter and counter.
#pragma once

#include <string_view>

#include "bruit/workbench/check/checker.h"

namespace bruit::workbench::rows {

std::string_view choose_counter_rules(const KeyedHistory& history, const JudgeOptions& options);

// Maelstrom's g-counter and pn-counter.
CheckResult check_final_sums(const Subject& subject);
void cover_final_sums(const Subject& subject, const CheckResult& result, Coverage& coverage);
Sentences explain_final_sums(const CheckResult& result, const History& history,
                             const Speakers& speakers);

// Jepsen's counter.
CheckResult check_sums(const Subject& subject);
void cover_sums(const Subject& subject, const CheckResult& result, Coverage& coverage);

}  // namespace bruit::workbench::rows

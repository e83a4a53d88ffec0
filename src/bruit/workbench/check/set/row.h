// The functions of the rows broadcast, g-set, set and set-full.
#pragma once

#include <string_view>

#include "bruit/workbench/check/checker.h"

namespace bruit::workbench::rows {

Fit fit_of_set(const Survey& survey);
// A read of a counter with keys, such as [3 10], looks like the read of a set at first.
std::string_view tell_set_from_counters(const History& history);
std::string_view choose_set_rules(const KeyedHistory& history, const JudgeOptions& options);

// Maelstrom's broadcast and g-set.
CheckResult check_values(const Subject& subject);
void cover_values(const Subject& subject, const CheckResult& result, Coverage& coverage);
Sentences explain_values(const CheckResult& result, const History& history,
                         const Speakers& speakers);

// Jepsen's set.
CheckResult check_last_read(const Subject& subject);
void cover_last_read(const Subject& subject, const CheckResult& result, Coverage& coverage);

// Jepsen's set-full. Unless the user chose it, a value that `set` rejects is an error too.
CheckResult check_every_read(const Subject& subject);
void cover_every_read(const Subject& subject, const CheckResult& result, Coverage& coverage);

}  // namespace bruit::workbench::rows

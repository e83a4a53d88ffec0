// The SearchSummary of a search, a replay or a merge, for people.
#pragma once

#include <string>
#include <vector>

#include "bruit/search/summary/search_summary.h"

namespace bruit::cli {

// The line that begins with "Tried:".
std::string describe_tests_by_fault(const workbench::SearchSummary& summary);

// The violations that --ignore passed over, as one line; empty if there was none.
std::string describe_ignored(const workbench::SearchSummary& summary);

// Whole lines; empty if there is no remark. `is_strict`: --strict was given.
std::string describe_remarks(const workbench::Remarks& remarks, bool is_strict = false);

std::vector<std::string> never_held_in(const workbench::Remarks& remarks);

}  // namespace bruit::cli

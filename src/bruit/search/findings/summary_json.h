// A SearchSummary as keys of the JSON that `hunt`, `replay` and `hunt merge` write.
#pragma once

#include <boost/json/object.hpp>
#include <string>
#include <vector>

#include "bruit/search/summary/search_summary.h"

namespace bruit::workbench {

// Adds the keys "warnings", "notes", "never_held" and "held".
void add_remarks(const Remarks& remarks, boost::json::object& whole);
// Adds those, and one key for each count.
void add_summary(const SearchSummary& summary, boost::json::object& whole);
// The inverse, also for the JSON of release 0.7. It skips what it cannot read.
SearchSummary summary_in(const boost::json::object& whole);

// The strings of an array, fit to be shown. `value` may be null.
std::vector<std::string> texts_in(const boost::json::value* value);

}  // namespace bruit::workbench

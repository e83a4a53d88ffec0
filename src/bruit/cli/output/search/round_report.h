// What a search in an application has tried.
#pragma once

#include <boost/json/object.hpp>
#include <string>

#include "bruit/search/hunt.h"

namespace bruit::cli {

// What follows the number of runs in the line of progress, as in " of 202, about 9 min left".
// `seconds_per_test` is the time between the ends of two tests.
std::string describe_pace_of_round(const workbench::HuntProgress& progress, bool ends_after_round,
                                   double seconds_per_test);
// What that line adds once the search cannot end clean, so that its user need not wait for that.
std::string describe_doubts_of_round(const workbench::HuntProgress& progress);
// These two return whole lines. The first is for a search that has found a failure.
std::string describe_rest_of_round(const workbench::HuntProgress& progress);
std::string describe_rounds(const workbench::HuntProgress& progress,
                            const workbench::HuntPlan& plan);
boost::json::object rounds_json(const workbench::HuntProgress& progress,
                                const workbench::HuntPlan& plan);

// The next two also apply to nodes and servers. The first is empty until the opening has begun.
std::string describe_opening(const workbench::HuntProgress& progress);
void add_stages_and_passes(const workbench::HuntProgress& progress, boost::json::object& whole);

}  // namespace bruit::cli

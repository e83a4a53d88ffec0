// What `bruit explore` says in the end: a table, the smallest pattern that fails as a schedule, and
// all of it as JSON.
#pragma once

#include <boost/json/object.hpp>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "bruit/simulator/explore.h"
#include "bruit/terminal/screen.h"

namespace bruit::cli {

// "rounds on 3d: 3 nodes, latency 100 ms, ...". `challenge` may be empty.
std::string what_is_explored(const workbench::ExploreOptions& options, std::string_view challenge);

// What to add to a sentence about an exploration that was not complete; else nothing.
std::string in_words(workbench::Exploration::End end);

// A row for each placement, with a line break at the end.
std::string exploration_table(const workbench::Exploration& exploration, const terminal::Screen& screen);
// A row for each placement, a column for each number of deviations.
std::string pattern_count_table(const std::vector<workbench::PatternCount>& counts, const terminal::Screen& screen);

// In a cluster of so many nodes: "one: n0 is killed ...; ...".
std::string pattern_in_words(workbench::Placement placement, const workbench::Pattern& pattern,
                             std::uint32_t nodes);

// How many coverage marks whose names begin with `prefix` were reached so far, and which were not.
std::string marks_in_words(std::string_view prefix);

// What happens in the pattern, a line each: values and deviations.
std::vector<std::string> story_of(const workbench::FoundPattern& pattern);

// A schedule for `bruit sim`, with what went wrong, the story and the command as comments.
std::string schedule_of(const workbench::FoundPattern& pattern, const std::string& command);

boost::json::object exploration_json(const workbench::ExploreOptions& options,
                                     const workbench::Exploration& exploration,
                                     const std::string& command, double wall_seconds);
boost::json::object pattern_count_json(const std::vector<workbench::PatternCount>& counts,
                                       workbench::Exploration::End end);

}  // namespace bruit::cli

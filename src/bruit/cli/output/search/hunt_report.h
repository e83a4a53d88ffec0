// What `bruit hunt` says of a search: for people, for programs.
#pragma once

#include <boost/json/object.hpp>
#include <string>
#include <string_view>

#include "bruit/search/hunt.h"
#include "bruit/terminal/screen.h"

namespace bruit::cli {

// What the command line has chosen. Advice must not name a flag that is already given, that would
// have no effect, or that the command would refuse.
struct HuntFlagsGiven {
  bool is_strict = false;
  bool wants_shrinking = true;
  bool has_program = true;
  bool has_one_job = false;
  std::string_view shrinking_bounds = "--shrink-for";  // the flags that can end the shrinking
};

// "2 nodes, 3 operations, 1 fault"
std::string in_words(const workbench::HuntSize& size);
// The same, but only the faults of an application count.
std::string describe_size(const workbench::HuntCase& test);

// Names the conditions of a failing test, and those of them that Maelstrom or the challenges do not
// have. Each line ends with a line feed. The text does not claim that a condition is necessary,
// because shrinking tries only the neighbours of one test.
std::string describe_conditions(const workbench::HuntCase& test);

// Of a hunt that found nothing: how many tests had which faults, which messages these met, and what
// was left out. Sentences and a table, each line with its end.
std::string what_was_tried(const workbench::HuntResult& result, const workbench::HuntPlan& plan,
                           const HuntFlagsGiven& given, const terminal::Screen& screen);
// Why a search without a finding is inconclusive, for a report that has room for little.
std::string describe_doubt(const workbench::HuntResult& result);

// How often the test of a finding fails, and why not always: one or two sentences, without the full
// stop of the last.
std::string describe_repeatability(const workbench::HuntFind& find);

// How the tests of the search ran, if some ran in virtual time. Each line ends with a line feed.
std::string describe_time(const workbench::HuntProgress& progress);

// Everything that --json writes.
boost::json::object hunt_json(const workbench::HuntResult& result, const workbench::HuntPlan& plan);

}  // namespace bruit::cli

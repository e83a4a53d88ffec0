// Reads the results of a stored run, whether bruit or Maelstrom wrote them.
#pragma once

#include <boost/json/value.hpp>
#include <optional>
#include <string>
#include <string_view>

#include "bruit/serve/run_store.h"

namespace bruit::serve {

// Returns the results as a JSON object: results.json, or else results.edn converted. For a hunt it
// returns those of the failing test. If the results are too large or cannot be parsed, the object
// has only "valid". Returns nothing if the run has no results yet.
std::optional<boost::json::value> read_results(const RunStore& store, const RunName& run);

// A command that repeats a finding of `bruit hunt`; nothing for another run. `file_name` is one of
// the two names in run_record.h.
std::optional<std::string> read_replay_command(const RunStore& store, const RunName& run,
                                               std::string_view file_name);

}  // namespace bruit::serve

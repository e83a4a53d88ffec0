// The faults that the user of the live page has injected, which outlast a change of the scene.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "bruit/workbench/faults/scenario.h"
#include "bruit/workbench/options/test_options.h"

namespace bruit::serve {

// Merges `schedules` into `scenario`. Each is the text of a schedule, with or without its first
// line. Faults of the same time keep the order of the arguments.
//
// Returns the lines that it has left out, because they name a node or a client that `load` lacks,
// or a time after its end. Throws ScenarioError for a line that no scene of the page could have.
std::vector<std::string> add_own_faults(std::span<const std::string> schedules,
                                        const workbench::LoadOptions& load,
                                        workbench::Scenario& scenario);

}  // namespace bruit::serve

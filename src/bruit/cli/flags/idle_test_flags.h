// Which flags of a test are idle (idle_flag.h): those whose other half is missing, or whose place
// another flag takes.
#pragma once

#include <CLI/App.hpp>
#include <vector>

#include "bruit/cli/flags/fault_flags.h"
#include "bruit/terminal/flags/idle_flag.h"
#include "bruit/workbench/options/test_options.h"

namespace bruit::cli {

// Those of `app` that were given and are idle in `test`, which is what all flags came to. A sweep
// begins with one region, or with no latency between them: these two are not idle.
std::vector<IdleFlag> idle_test_flags(const CLI::App& app, const workbench::TestOptions& test,
                                      FaultFlags::Nodes nodes);

}  // namespace bruit::cli

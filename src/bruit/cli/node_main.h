// All that the programs broadcast-3a to broadcast-3e need. node_program.h is what they run.
#pragma once

#include <string>

#include "bruit/core/strategy_options.h"

namespace bruit::cli {

// main() of a program that is one node. Bad arguments are exit code 254.
int node_main(int argc, char** argv, const std::string& name, const std::string& description,
              const core::StrategyOptions& defaults);

}  // namespace bruit::cli

// All that the programs broadcast-3a to broadcast-3e need. node_program.h is what they run.
#pragma once

#include <chrono>
#include <string>

#include "bruit/core/strategy_options.h"

namespace bruit::cli {

// main() of a program that is one node. Bad arguments are exit code 254.
int node_main(int argc, char** argv, const std::string& name, const std::string& description,
              const core::StrategyOptions& defaults);

// The latency budget of challenge 3e. The other broadcast challenges use the default options.
inline core::StrategyOptions defaults_of_3e() {
  core::StrategyOptions defaults;
  defaults.rounds.budget = {.worst = std::chrono::seconds(2), .median = std::chrono::seconds(1)};
  defaults.flush_interval = std::chrono::milliseconds(200);
  return defaults;
}

}  // namespace bruit::cli

// Linked with a copy of one file of `member` in which one rule is broken: a simulation with keys
// must break one of the three guarantees that join the keys with the log. Prints the violation;
// ends with 1 if there is none.
#include <fmt/format.h>

#include <chrono>
#include <cstdlib>
#include <string>

#include "bruit/simulator/simulation.h"
#include "bruit/workbench/faults/fault_generator.h"
#include "bruit/workbench/faults/fault_kinds.h"

namespace bruit::workbench {
namespace {

bool finds_it() {
  SimulationOptions options;
  options.test.load.nodes = numbered_nodes(3);
  options.test.load.concurrency = 3;
  options.test.environment.latency = std::chrono::milliseconds(20);
  options.test.load.time_limit = std::chrono::seconds(20);
  options.test.faults.interval = std::chrono::seconds(4);
  options.test.faults.kinds.merge(all_faults());
  options.test.load.keys = true;
  select_fault(FaultKind::partition, options.test.faults);
  options.test.environment.random_options = true;
  for (options.test.seed = 0; options.test.seed < 1000; ++options.test.seed) {
    const SimulationResult result = simulate(options);
    for (const Violation& violation : result.invariants.told) {
      for (const char* words : {"published after it", "values of its peers", "confirmed copies"}) {
        if (!violation.what.contains(words)) continue;
        fmt::print("seed {}: {}\n", options.test.seed, describe(violation));
        return true;
      }
    }
  }
  fmt::print("no seed fails\n");
  return false;
}

}  // namespace
}  // namespace bruit::workbench

int main() { return bruit::workbench::finds_it() ? EXIT_SUCCESS : EXIT_FAILURE; }

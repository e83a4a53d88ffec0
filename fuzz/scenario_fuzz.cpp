// Scenarios: any bytes are a schedule of faults and operations, or an error with its line; what is
// accepted is written and read back equal, and small ones are carried out.
#include <cstdint>
#include <memory>
#include <string_view>

#include "bruit/simulator/simulation.h"
#include "bruit/workbench/faults/scenario_text.h"
#include "bruit/workbench/workloads/workloads.h"
#include "fuzz/require.h"

namespace {

using namespace bruit::workbench;

bool is_small(const Scenario& scenario) {
  return scenario.faults.size() <= 20 &&
         (!scenario.operations || scenario.operations->size() <= 20);
}

// Strategies only broadcast. Of the other workloads, the requests are made.
void make_requests(const Scenario& scenario, const TestOptions& test) {
  if (!scenario.operations) return;
  ElementTable elements;
  const auto rules = make_workload(test, elements);
  for (const auto& [at, client, what, is_for_node] : *scenario.operations) {
    Operation operation = rules->listed(what);
    require(operation.f == to_string(what.verb));
    if (!rules->begin(client, operation)) rules->request(operation, 1);
  }
}

void read_as(Workload workload, std::string_view text) {
  SimulationOptions options;
  options.test.load.workload = workload;
  options.test.load.concurrency = 10;
  options.test.load.nodes = numbered_nodes(5);
  options.test.load.time_limit = std::chrono::seconds(20);
  options.test.load.rate = 1;
  const ScenarioBounds bounds{.nodes = options.test.load.nodes,
                              .clients = options.test.load.concurrency,
                              .time_limit = options.test.load.time_limit,
                              .workload = workload};
  try {
    const Scenario scenario = parse_scenario(text, bounds);
    for (const auto& [at, fault] : scenario.faults) require(fits(fault, 5));
    require(parse_scenario(to_text(scenario, options.test.load.nodes), bounds) == scenario);
    make_requests(scenario, options.test);
    if (workload != Workload::broadcast || !is_small(scenario)) return;
    if (needs_open_cluster(scenario)) {
      options.test.environment.journal_sync = std::chrono::milliseconds(2);
    } else {
      options.strategy.kind = bruit::core::StrategyKind::flood;
    }
    options.test.faults.scenario = std::make_shared<const Scenario>(scenario);
    require(!simulate(options).early_end.has_value());
  } catch (const ScenarioError& error) {
    const std::string_view what = error.what();
    require(what.starts_with("line ") || what.starts_with("the file "));
  }
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  for (const auto& name : workload_list()) {
    read_as(*parse_workload(name), {reinterpret_cast<const char*>(data), size});
  }
  return 0;
}

#include "bruit/workbench/simulation/pattern_runner.h"

#include <algorithm>
#include <chrono>
#include <memory>
#include <utility>

namespace bruit::workbench {
namespace {

thread_local const SimulationOptions* running = nullptr;

}  // namespace

const SimulationOptions* run_in_progress() { return running; }

PatternRunner::PatternRunner(const ExploreOptions& options, const Deviations& deviations,
                             Placement placement)
    : all_(options),
      deviations_(deviations),
      options_(options.simulation),
      node_count_(static_cast<std::uint32_t>(options.simulation.test.nodes.size())),
      operations_(placement == Placement::listed ? *options.simulation.test.scenario->operations
                                                 : operations(placement, node_count_)) {
  options_.test.network = NetworkModel::ideal;
  options_.test.faults_in_history = false;
  options_.only_invariants = true;
  auto& progress = options_.expectations.component_progress;
  if (!progress) progress = std::max(progress_time, 4 * options.reach);
  options_.expectations.check_ups = fewest_check_ups;
  options_.test.concurrency = node_count_;
  options_.test.nodes = numbered_nodes(node_count_);
}

SimulationResult PatternRunner::run(const Pattern& pattern, EventLog* log) {
  running = &prepare(pattern);
  SimulationResult result = simulate(*running, log);
  running = nullptr;
  return result;
}

const SimulationOptions& PatternRunner::prepare(const Pattern& pattern) {
  auto scenario = std::make_shared<Scenario>(
      Scenario{.faults = deviations_.faults(pattern), .operations = operations_});
  auto& listed = *scenario->operations;
  Duration over{};
  for (const Deviation& deviation : pattern) {
    over = std::max(over, deviation.over());
    if (const auto* value = std::get_if<ValuePublished>(&deviation.what)) {
      listed.push_back({.at = deviation.at, .client = value->node});
    }
  }
  if (!listed.empty()) over = std::max(over, listed.back().at);
  // All that is within reach must come before the last reads.
  options_.test.time_limit =
      std::chrono::ceil<std::chrono::seconds>(over) + std::max(settling_time, all_.reach);
  options_.test.scenario = std::move(scenario);
  options_.expectations.messages =
      all_.messages_most ? *all_.messages_most : default_message_limit(node_count_, pattern);
  return options_;
}

}  // namespace bruit::workbench

#include "bruit/simulator/pattern_runner.h"

#include <algorithm>
#include <chrono>
#include <limits>
#include <memory>
#include <utility>

#include "bruit/simulator/time_needed.h"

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
      node_count_(static_cast<std::uint32_t>(options.simulation.test.load.nodes.size())),
      operations_(placement == Placement::listed
                      ? *options.simulation.test.faults.scenario->operations
                      : operations(placement, node_count_)) {
  initial_faults_ = deviations.initial_faults(options.all_kinds());
  options_.test.environment.network = NetworkModel::ideal;
  options_.test.faults.are_in_history = false;
  options_.only_invariants = true;
  Expectations& expected = options_.expectations;
  if (options_.has_sweep()) {
    options_.test.load.recovery = with_recovery(options_).load.recovery + sweep_bound(options_);
    const bool is_asked = expected.idle_rate || expected.silence != Expectations{}.silence;
    if (!is_asked) expected.idle_rate = std::numeric_limits<double>::max();
  } else {
    if (!expected.component_progress) {
      expected.component_progress = std::max(progress_time, 4 * options.reach);
    }
    expected.check_ups = fewest_check_ups;
  }
  options_.test.load.concurrency = node_count_;
  options_.test.load.nodes = numbered_nodes(node_count_);
}

SimulationResult PatternRunner::run(const Pattern& pattern, EventLog* log) {
  running = &prepare(pattern);
  SimulationResult result = simulate(*running, log);
  running = nullptr;
  return result;
}

bool PatternRunner::needed_sweep(const Pattern& pattern, const SimulationResult& result) {
  // The fast path repairs most runs sooner than this, which saves their second run.
  const Duration fast = longest_way(options_) + std::chrono::seconds(1);
  if (!all_.counts_sweeps() || result.invariants.settled_after <= fast) return false;
  SimulationOptions unswept = prepare(pattern);
  unswept.strategy.rounds.sweep_interval = core::longest_option;
  return simulate(unswept).recovery_extension > Duration::zero();
}

const SimulationOptions& PatternRunner::prepare(const Pattern& pattern) {
  auto scenario = std::make_shared<Scenario>(
      Scenario{.faults = deviations_.faults(pattern), .operations = operations_});
  scenario->faults.insert(scenario->faults.begin(), initial_faults_.begin(), initial_faults_.end());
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
  options_.test.load.time_limit =
      std::chrono::ceil<std::chrono::seconds>(over) + std::max(settling_time, all_.reach);
  options_.test.faults.scenario = std::move(scenario);
  options_.expectations.messages = all_.messages_most;
  if (!all_.messages_most && !options_.has_sweep()) {
    options_.expectations.messages = default_message_limit(node_count_, pattern);
  }
  return options_;
}

}  // namespace bruit::workbench

#include "bruit/workbench/simulator/simulation.h"

#include <fmt/format.h>

#include <algorithm>
#include <stdexcept>
#include <vector>

#include "bruit/workbench/basics/quantile.h"
#include "bruit/workbench/check/reasons.h"
#include "bruit/workbench/check/set/set_full.h"
#include "bruit/workbench/check/set/set_reasons.h"
#include "bruit/workbench/check/table.h"
#include "bruit/workbench/engine/findings.h"
#include "bruit/workbench/engine/results.h"
#include "bruit/workbench/engine/virtual_time.h"
#include "bruit/workbench/history/cluster.h"
#include "bruit/workbench/simulator/host_members.h"
#include "bruit/workbench/simulator/time_needed.h"
#include "bruit/workbench/trace/trace_hash.h"
#include "bruit/workbench/warnings/outages.h"
#include "bruit/workbench/workloads/workloads.h"

namespace bruit::workbench {
namespace {

std::optional<SimulationQuantiles> without_zero_point(
    const std::optional<LatencyQuantiles>& quantiles) {
  static_assert(latency_points.size() == simulation_points.size() + 1);
  if (!quantiles) return std::nullopt;
  SimulationQuantiles result{};
  std::copy(quantiles->begin() + 1, quantiles->end(), result.begin());
  return result;
}

std::uint64_t count_broadcasts(const History& history) {
  return static_cast<std::uint64_t>(
      std::count_if(history.ops.begin(), history.ops.end(), [](const Op& op) {
        return op.type == OpType::invoke && std::holds_alternative<ElementId>(op.value);
      }));
}

// A value that died with the only node that had it is no fault of the strategy, nor is one in a
// reported gap. If all lost values are such, the invariants have still seen whether the nodes
// agreed.
void drop_dead(SetFullResult& result, const Invariants& invariants) {
  if (result.lost.empty()) return;
  std::erase_if(result.lost, [&](ElementId element) {
    return invariants.has_died(element) || invariants.lies_in_gaps(element);
  });
  if (result.lost.empty()) result.validity = Validity::valid;
}

struct PartialVerdict {
  Validity validity{};
  Sentences reasons{};
};

// Of the workload's own checker.
PartialVerdict judge_workload(const History& history, const Invariants& invariants,
                              const TestOptions& test, const Speakers& speakers,
                              SimulationResult& result) {
  if (test.workload != Workload::broadcast && test.workload != Workload::g_set) {
    const CheckResult checked = check_history(test.workload, history, test.consistency_models);
    return {checked.lacks_dependencies ? Validity::unknown : checked.validity,
            reasons_of(test.workload, checked, history, speakers)};
  }
  SetFullResult set_full = check_set_full(history);
  drop_dead(set_full, invariants);
  result.lost = set_full.lost.size();
  result.stable = without_zero_point(set_full.stable_latencies);
  if (set_full.validity == Validity::valid) return {set_full.validity};
  return {set_full.validity, set_reasons(set_full, history, speakers)};
}

// The kinds of operations that never succeeded, if the faults explain each.
std::vector<std::string> never_possible(const StatsResult& stats, const Engine& engine) {
  const TestOptions& test = engine.options();
  std::vector<std::string> kinds;
  if (stats.validity() != Validity::invalid) return kinds;
  FaultStretches faults{FaultState(test)};
  for (const auto& [at, fault] : engine.scenario().faults) faults.on_fault(fault, Time{at});
  faults.on_faults_over(Time{test.time_limit});
  const Outages outages = outages_of(faults, Time{});
  for (const auto& [f, counts] : stats.by_f) {
    if (counts.ok > 0 || StatsResult::may_always_fail(f)) continue;
    if (!explain_failures(outages, f, engine.history(), cluster_of(test))) return {};
    kinds.push_back(f);
  }
  return kinds;
}

// Maelstrom's verdict and figures.
void judge(const Engine& engine, const Invariants& invariants, const TestOptions& test,
           SimulationResult& result) {
  const History& history = engine.history();
  const Speakers speakers(test);
  const StatsResult stats = check_stats(history);
  const AvailabilityResult availability = check_availability(history, test.availability);
  const auto [validity, reasons] = judge_workload(history, invariants, test, speakers, result);
  result.validity_of_answers = validity;
  const std::vector<std::string> impossible = never_possible(stats, engine);
  const std::vector<Futility> futile = futile_operations(stats, history, speakers);
  const bool by_chance = !futile.empty() && std::ranges::all_of(futile, &Futility::may_be_chance);
  const Validity of_stats = impossible.empty() && !by_chance ? stats.validity() : Validity::unknown;
  result.validity = merge(merge(of_stats, validity), availability.validity);
  if (result.validity == Validity::unknown && !impossible.empty()) {
    result.why = fmt::format(
        "No `{}` succeeded, because the nodes that received it were killed or paused{}.",
        impossible.front(), test.may_have_journals() ? ", or could not write to their disks" : "");
  } else if (result.validity != Validity::valid) {
    // Who cannot tell gives no reason for a failure.
    for (const auto& [part, why] :
         {PartialVerdict{validity, reasons},
          PartialVerdict{of_stats, reasons_of(stats, history, speakers)},
          PartialVerdict{availability.validity, reasons_of(availability, test.availability)}}) {
      if (part == result.validity && result.why.empty() && !why.empty()) result.why = why.front();
    }
  }
  result.operations = check_net(history, engine.net()).operation_count;
  result.broadcasts = count_broadcasts(history);
  result.propagation = quantiles(engine.propagation().sorted(), simulation_points);
}

// What `bruit test` only warns of.
void judge_strictly(const Engine& engine, const ConductLog& conduct, SimulationResult& result) {
  for (const Finding& finding : findings_of(engine, conduct)) {
    if (!is_breach(finding.conduct)) continue;
    result.has_breach = true;
    if (result.validity != Validity::invalid) {
      result.why = describe(finding, engine.options().nodes);
    }
    result.validity = Validity::invalid;
    return;
  }
}

}  // namespace

std::unique_ptr<SimulatedHost> make_host(const SimulationOptions& options, HostContext& context) {
  if (options.host) return options.host(options, context);
  if (is_open_cluster(options.test)) return host_members(options, context);
  const auto pending = options.only_invariants && !options.expectations.pending
                           ? InProcessHost::Pending::not_watched
                           : InProcessHost::Pending::watched;
  return std::make_unique<InProcessHost>(
      options.strategy, static_cast<std::uint32_t>(options.test.nodes.size()), context,
      options.test.seed, options.factory, options.test.start_spread, pending);
}

std::string_view to_string(SimulationOutcome outcome) {
  constexpr std::array<std::string_view, 4> names{"passed", "failed", "unknown", "ended early"};
  return names.at(static_cast<std::size_t>(outcome));
}

std::string describe_failure(const SimulationResult& result) {
  if (result.early_end) return result.early_end->reason;
  if (!result.invariants.told.empty()) {
    const std::string what = describe(result.invariants.told.front());
    const std::uint64_t count = result.invariants.total();
    return count == 1 ? what : fmt::format("{} (first of {} violations)", what, count);
  }
  return result.why;
}

SimulationResult simulate(const SimulationOptions& options, EventLog* log) {
  TraceHash hash;
  EventLogs logs;
  Engine engine(with_recovery(options), &logs);
  Invariants invariants(options.test, expectations_of(options), engine.scenario());
  logs.add(&hash);
  logs.add(&invariants);
  logs.add(log);
  std::optional<ConductLog> conduct;
  if (options.test.strict) logs.add(&conduct.emplace(options.test));
  const auto host = make_host(options, engine.host_context());
  if (host->tells_what_is_visible()) {
    wait_for_sweep(options, invariants, *host, engine);
  } else {
    invariants.rely_on_clients();
  }
  run_virtual(engine, *host);
  const NodeStatistics nodes = host->statistics();

  SimulationResult result;
  result.seed = options.test.seed;
  result.net = engine.net();
  result.invariants = invariants.finish(nodes, engine.history().elements, engine.now());
  result.counters = nodes.counters;
  result.trace_hash = hash.value();
  result.early_end = engine.early_end();
  result.recovery_extension = engine.recovery_extension();
  if (!options.only_invariants) judge(engine, invariants, options.test, result);
  if (conduct) judge_strictly(engine, *conduct, result);
  return result;
}

}  // namespace bruit::workbench

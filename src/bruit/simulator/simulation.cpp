#include "bruit/simulator/simulation.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <stdexcept>
#include <vector>

#include "bruit/basics/quantile.h"
#include "bruit/checkers/set/set_full.h"
#include "bruit/simulator/host_members.h"
#include "bruit/simulator/time_needed.h"
#include "bruit/workbench/engine/virtual_time.h"
#include "bruit/workbench/judge/findings.h"
#include "bruit/workbench/judge/judge.h"
#include "bruit/workbench/judge/results.h"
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

// They are needed only to explain a kind of operation that never succeeded.
Outages scheduled_outages(const Engine& engine) {
  const TestOptions& test = engine.options();
  FaultStretches faults{FaultState(test)};
  for (const auto& [at, fault] : engine.scenario().faults) faults.on_fault(fault, Time{at});
  faults.on_faults_over(Time{test.load.time_limit});
  return outages_of(faults, Time{});
}

bool is_beyond_help(ElementId element, const Invariants& invariants) {
  return invariants.has_died(element) || invariants.lies_in_gaps(element);
}

// `conduct` is null unless the policy fails a warning.
Verdict verdict_of(const Engine& engine, CheckerResults& checked, const Invariants& invariants,
                   const ConductLog* conduct, bool is_complete) {
  const std::vector<Finding> warnings =
      conduct == nullptr ? std::vector<Finding>() : findings_of(engine, *conduct);
  if (is_complete) complete_check(engine, warnings, checked.workload);
  Evidence evidence = evidence_of(engine, checked);
  evidence.conduct = warnings;
  if (checked.stats.validity() != Validity::valid) evidence.outages = scheduled_outages(engine);
  evidence.is_repeatable = true;
  evidence.is_unavoidable_loss = [&](ElementId lost) { return is_beyond_help(lost, invariants); };
  Policy policy = policy_of(engine.options().policy);
  policy.is_complete = is_complete;
  policy.excuses_unavoidable_losses = policy.excuses_bad_luck = true;
  return judge(evidence, policy);
}

// The findings are in the order of their severity. The advice on a doubt belongs to its reason.
std::string first_reason_of(const Verdict& verdict) {
  for (const Verdict::Finding& finding : verdict.findings) {
    if (finding.severity > Severity::doubt) break;
    if (const auto* warning = warning_behind(finding, verdict)) return warning->text.front();
    if (finding.text.empty()) continue;
    return finding.kind == finding_kinds::unchecked_history
               ? fmt::to_string(fmt::join(finding.text, " "))
               : finding.text.front();
  }
  return {};
}

void add_figures(const Engine& engine, const CheckerResults& checked, const Invariants& invariants,
                 SimulationResult& result) {
  if (const std::optional<SetFullResult>& values = checked.workload.set_full) {
    result.lost = static_cast<std::size_t>(std::ranges::count_if(
        values->lost, [&](ElementId lost) { return !is_beyond_help(lost, invariants); }));
    result.stable = without_zero_point(values->stable_latencies);
  }
  // Maelstrom's checker misses a loss unless the very last read lacks the value. The invariant
  // counts values too, except in an open cluster.
  if (!is_open_cluster(engine.options())) {
    const auto missing = result.invariants.counts[static_cast<std::size_t>(Invariant::no_loss)];
    result.lost = std::max(result.lost, static_cast<std::size_t>(missing));
  }
  result.operations = checked.net.operation_count;
  result.broadcasts = count_broadcasts(engine.history());
  result.propagation = quantiles(engine.propagation().sorted(), simulation_points);
}

}  // namespace

std::unique_ptr<SimulatedHost> make_host(const SimulationOptions& options, HostContext& context) {
  if (options.host) return options.host(options, context);
  if (is_open_cluster(options.test)) return host_members(options, context);
  const auto pending = options.only_invariants && !options.expectations.pending
                           ? InProcessHost::Pending::not_watched
                           : InProcessHost::Pending::watched;
  return std::make_unique<InProcessHost>(
      options.strategy, static_cast<std::uint32_t>(options.test.load.nodes.size()), context,
      options.test.seed, options.factory, options.test.environment.start_spread, pending);
}

std::unique_ptr<SimulatedHost> make_watched_host(const SimulationOptions& options, Engine& engine,
                                                 Invariants& invariants) {
  auto host = make_host(options, engine.host_context());
  if (host->tells_what_is_visible()) {
    wait_for_sweep(options, invariants, *host, engine);
  } else {
    invariants.rely_on_clients();
  }
  return host;
}

const Verdict::Finding* warning_behind(const Verdict::Finding& finding, const Verdict& verdict) {
  const auto warning = std::ranges::find_if(verdict.findings, [&](const Verdict::Finding& other) {
    return other.severity == Severity::warning && other.kind == finding.kind;
  });
  const bool is_behind =
      finding.severity == Severity::violation && warning != verdict.findings.end();
  return is_behind ? &*warning : nullptr;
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
  const bool is_complete = !options.runs_strategy && !options.only_invariants;
  if (is_complete || options.test.policy.strict || !options.test.policy.fails_on.empty()) {
    logs.add(&conduct.emplace(options.test));
  }
  const auto host = make_watched_host(options, engine, invariants);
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
  if (options.only_invariants && !conduct) return result;
  CheckerResults checked;
  checked.workload.validity = Validity::valid;  // so that only the warnings count
  if (!options.only_invariants) {
    checked = check_run(engine);
    add_figures(engine, checked, invariants, result);
  }
  result.verdict =
      verdict_of(engine, checked, invariants, conduct ? &*conduct : nullptr, is_complete);
  result.validity = result.verdict.validity();
  if (options.only_invariants) result.validity = merge(result.validity, Validity::unknown);
  result.why = first_reason_of(result.verdict);
  return result;
}

}  // namespace bruit::workbench

#include "bruit/simulator/simulation_batch.h"

#include <algorithm>
#include <utility>

#include "bruit/basics/figures.h"
#include "bruit/basics/parallel.h"
#include "bruit/basics/sort_by.h"
#include "bruit/workbench/trace/trace_hash.h"

namespace bruit::workbench {
namespace {

// The aggregate of one figure, which a run may lack.
template <typename Figure>
std::optional<Aggregate> over(const std::vector<SimulationResult>& results, Figure figure) {
  std::vector<double> samples;
  samples.reserve(results.size());
  for (const auto& result : results) {
    const std::optional<double> sample = figure(result);
    if (sample) samples.push_back(*sample);
  }
  return aggregate(std::move(samples));
}

AggregateQuantiles over_quantiles(const std::vector<SimulationResult>& results,
                                  std::optional<SimulationQuantiles> SimulationResult::*quantiles) {
  AggregateQuantiles aggregates;
  for (std::size_t point = 0; point < aggregates.size(); ++point) {
    aggregates[point] = over(results, [&](const SimulationResult& result) -> std::optional<double> {
      if (!(result.*quantiles)) return std::nullopt;
      return milliseconds_of((*(result.*quantiles))[point]);
    });
  }
  return aggregates;
}

void add(std::vector<Silence>& silences, const SimulationResult& result) {
  const auto known = std::find_if(silences.begin(), silences.end(),
                                  [&](const Silence& each) { return each.why == result.why; });
  if (known != silences.end()) {
    ++known->runs;
  } else {
    silences.push_back({.why = result.why, .runs = 1, .first_seed = result.seed});
  }
}

void add(std::optional<SimulationSummary::Exceptions>& sum, const ExceptionCounts& values) {
  if (!sum) sum = SimulationSummary::Exceptions{};
  for (std::size_t i = 0; i < values.size(); ++i) {
    sum->values[i] += values[i];
    if (values[i] > 0) ++sum->runs[i];
  }
}

}  // namespace

std::vector<SimulationResult> simulate_seeds(const SimulationOptions& options, SeedRange seeds,
                                             unsigned jobs,
                                             const std::function<void(std::uint64_t)>& on_done,
                                             const std::atomic<bool>* stop) {
  const auto work = [&](std::uint64_t index) {
    SimulationOptions own = options;
    own.test.seed = seeds.first + index;
    return simulate(own);
  };
  return collect(seeds.count(), jobs, work, on_done, stop);
}

SimulationSummary summarise(const std::vector<SimulationResult>& results) {
  SimulationSummary summary;
  summary.runs = results.size();
  std::vector<std::uint64_t> hashes;
  for (const auto& result : results) {
    switch (result.outcome()) {
      case SimulationOutcome::passed:
        ++summary.valid;
        break;
      case SimulationOutcome::unknown:
        ++summary.unknown;
        add(summary.silences, result);
        break;
      case SimulationOutcome::failed:
      case SimulationOutcome::ended_early:
        summary.failing_seeds.push_back(result.seed);
        break;
    }
    summary.lost += result.lost;
    summary.violations += result.invariants.total();
    summary.died += result.invariants.died;
    summary.gaps += result.invariants.gaps;
    if (result.invariants.exceptions) add(summary.exceptions, *result.invariants.exceptions);
    if (result.recovery_extension > Duration::zero()) ++summary.extended_runs;
    for (std::size_t i = 0; i < invariant_count; ++i) {
      summary.violations_of[i] += result.invariants.counts[i];
    }
    hashes.push_back(result.trace_hash);
  }
  summary.trace_hash = joint_hash(hashes);
  sort_by(summary.silences, &Silence::runs, std::greater());
  summary.server_messages_per_operation = over(results, [](const SimulationResult& result) {
    return ratio(result.net.servers.msg_count, result.operations);
  });
  summary.all_messages_per_operation = over(results, [](const SimulationResult& result) {
    return ratio(result.net.all().msg_count, result.operations);
  });
  summary.server_messages_per_broadcast = over(results, [](const SimulationResult& result) {
    return ratio(result.net.servers.msg_count, result.broadcasts);
  });
  summary.stable = over_quantiles(results, &SimulationResult::stable);
  summary.propagation = over_quantiles(results, &SimulationResult::propagation);
  summary.converged_after_last_heal = over(results, [](const SimulationResult& result) {
    return milliseconds_of(result.invariants.converged_after_last_heal);
  });
  summary.congested_after_last_heal = over(results, [](const SimulationResult& result) {
    return milliseconds_of(result.invariants.congested_after_last_heal);
  });
  summary.late_after_last_heal = over(results, [](const SimulationResult& result) {
    return milliseconds_of(result.invariants.late_after_last_heal);
  });
  summary.backlog_after_last_heal = over(results, [](const SimulationResult& result) {
    return milliseconds_of(result.invariants.backlog_after_last_heal);
  });
  summary.component_progress = over(results, [](const SimulationResult& result) {
    return milliseconds_of(result.invariants.component_progress);
  });
  summary.silent_after = over(results, [](const SimulationResult& result) {
    return milliseconds_of(std::optional(result.invariants.silent_after));
  });
  summary.gaps_per_run = over(results, [](const SimulationResult& result) {
    return std::optional(static_cast<double>(result.invariants.gaps));
  });
  return summary;
}

}  // namespace bruit::workbench

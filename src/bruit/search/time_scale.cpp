#include "bruit/search/time_scale.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <set>
#include <utility>

#include "bruit/workbench/faults/smaller_scenario.h"

namespace bruit::workbench {
namespace {

// Most clusters are ready at once, so a short probe comes first.
constexpr std::array probe_lengths{std::chrono::seconds(1), probe_time_max};
constexpr std::chrono::milliseconds first_probe_gap(10);
constexpr std::int64_t probe_gap_divisor = 6;  // Each gap is this share of the time so far.
constexpr std::uint32_t calm_rounds = 4;
constexpr int calm_warm_up_units = 3;

// Each request has a client of its own. A node may never answer a request that it has handed to an
// unreachable leader, and if the next one had to wait for that client, the probe would measure the
// client's timeout.
void give_clients(HuntCase& test, std::uint32_t rounds) {
  const std::uint32_t group = fewest_clients_per_node(test.workload);
  test.clients = (rounds + group - 1) / group * group * test.nodes;
}

void ask_for_change(HuntCase& test, Duration at, std::uint32_t node, std::uint32_t key) {
  const Invocation change = change_of(test.workload, static_cast<std::int32_t>(key));
  test.scenario.operations->push_back(
      {.at = at, .client = node, .what = change, .is_for_node = true});
}

void isolate(HuntCase& test, std::uint32_t isolated) {
  Links links{.sources = {isolated}, .destinations = {}, .both_ways = true};
  for (std::uint32_t node = 0; node < test.nodes; ++node) {
    if (node != isolated) links.destinations.push_back(node);
  }
  test.scenario.faults.push_back({{}, CutLinks{links}});
}

// Returns the number of nodes if the probe isolates none.
std::uint32_t isolated_in(const HuntCase& probe) {
  const auto& faults = probe.scenario.faults;
  return faults.empty() ? probe.nodes : std::get<CutLinks>(faults[0].fault).links.sources[0];
}

// Nodes need not forward requests to their leader, so each round asks all that are not isolated.
// A store may assign its keys to the nodes in turn, so the keys shift by one node in each round.
void add_requests(HuntCase& test, Duration length) {
  test.time_limit = length;
  const std::uint32_t isolated = isolated_in(test);
  test.scenario.operations.emplace();
  std::uint32_t rounds = 0;
  for (std::chrono::milliseconds at{}; at < length;
       at += std::max(first_probe_gap, at / probe_gap_divisor), ++rounds) {
    for (std::uint32_t node = 0; node < test.nodes; ++node) {
      if (node != isolated) ask_for_change(test, at, node, rounds * (test.nodes + 1) + node);
    }
  }
  give_clients(test, rounds);
}

}  // namespace

HuntCase TimeScaleProbe::blank_probe(std::uint32_t nodes) const {
  HuntCase test = blank_case(plan_, nodes);
  test.recovery = {};
  test.seed = plan_.seed;
  test.stage = SearchStage::probe;
  return test;
}

std::vector<TestOutcome> TimeScaleProbe::run(std::span<const HuntCase> probes) {
  const TestOutcome cancelled{.doubt = TestOutcome::Doubt::merely_stopped};
  std::vector<TestOutcome> outcomes(probes.size(), cancelled);
  std::size_t started = 0;
  while (started < probes.size() || trials_.pending() > 0) {
    if (trials_.must_stop(trials_.limits().last_tests)) break;
    const std::size_t width = trials_.jobs().width(HuntTime::virtual_time);
    for (; started < probes.size() && trials_.running() < width; ++started) {
      trials_.start({.test = probes[started], .tag = started});
    }
    if (auto trial = trials_.next()) outcomes[trial->tag] = std::move(trial->outcome);
  }
  for (Trial& trial : trials_.stop_running_tests()) {
    if (trial.outcome.is_runaway()) runaway_ = std::move(trial);
  }
  trials_.cancel();
  return outcomes;
}

TimeScaleProbe::Waits TimeScaleProbe::wait_for_successes(std::vector<HuntCase> probes) {
  Waits waits;
  for (const Duration length : probe_lengths) {
    for (HuntCase& probe : probes) add_requests(probe, length);
    const std::vector<TestOutcome> outcomes = run(probes);
    std::vector<HuntCase> unanswered;
    for (std::size_t i = 0; i < probes.size(); ++i) {
      if (!outcomes[i].record.seen.clients.successes.empty()) {
        const Duration wait = std::chrono::ceil<std::chrono::milliseconds>(
            outcomes[i].record.seen.clients.successes.front().completed);
        waits.longest = std::max(waits.longest, std::optional(wait));
      } else if (length < probe_time_max) {
        unanswered.push_back(std::move(probes[i]));
      } else if (!outcomes[i].has_ended_early() && !outcomes[i].was_merely_stopped()) {
        waits.in_vain.push_back(isolated_in(probes[i]));
      }
    }
    probes = std::move(unanswered);
  }
  return waits;
}

// The rounds have the keys of the check of recovery, and the nodes take turns, because simultaneous
// changes may conflict. The round with the fewest successes counts. A change of leader therefore
// does not count two nodes, and neither do two shards, which a failover may move to one node.
void TimeScaleProbe::count_serving_nodes(TimeScale& scale) {
  std::set<std::uint32_t> sizes;
  for (const std::uint32_t size : long_test_sizes) sizes.insert(plan_.long_test_nodes(size));
  const Duration round_length = scale.unit / 2;
  std::vector<HuntCase> probes;
  for (const std::uint32_t size : sizes) {
    HuntCase& probe = probes.emplace_back(blank_probe(size));
    probe.warm_up = calm_warm_up_units * scale.unit;
    probe.scenario.operations.emplace();
    for (std::uint32_t turn = 0; turn < calm_rounds * size; ++turn) {
      ask_for_change(probe, round_length * turn / size, turn % size,
                     first_recovery_key + turn / size);
    }
    give_clients(probe, calm_rounds);
    probe.time_limit = shortest_time_limit(probe.scenario);
  }
  const std::vector<TestOutcome> outcomes = run(probes);
  scale.do_all_nodes_read = true;
  for (std::size_t i = 0; i < probes.size(); ++i) {
    if (outcomes[i].record.seen.clients.reading_nodes < probes[i].nodes)
      scale.do_all_nodes_read = false;
    std::array<std::uint32_t, calm_rounds> accepted{};
    for (const Success& success : outcomes[i].record.seen.clients.successes) {
      const auto round = static_cast<std::size_t>(success.invoked / round_length);
      if (round < accepted.size()) ++accepted[round];
    }
    scale.serving_nodes[probes[i].nodes] = std::min(std::ranges::min(accepted), probes[i].nodes);
  }
}

std::optional<TimeScale> TimeScaleProbe::measure() {
  const HuntCase first = blank_probe(std::min(plan_.nodes_most, probe_nodes));
  const std::optional<Duration> start = wait_for_successes({first}).longest;
  if (!start) return std::nullopt;
  // The probes have one seed, so the same node leads in each, and one of them isolates it.
  std::vector<HuntCase> probes;
  for (std::uint32_t node = 0; node < first.nodes && first.nodes >= probe_nodes; ++node) {
    isolate(probes.emplace_back(first), node);
    probes.back().warm_up = 2 * *start;
  }
  const auto [failover, indispensable] = wait_for_successes(std::move(probes));
  TimeScale scale{.start = *start,
                  .unit = std::max({time_scale_min, *start, failover.value_or(Duration::zero())}),
                  .has_failover = failover ? *failover > first_probe_gap : first.nodes > 1,
                  .indispensable_nodes = indispensable};
  if (!plan_.faults.empty() && plan_.workload != Workload::echo) count_serving_nodes(scale);
  return scale;
}

}  // namespace bruit::workbench

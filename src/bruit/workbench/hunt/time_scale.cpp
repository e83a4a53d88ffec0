#include "bruit/workbench/hunt/time_scale.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <set>
#include <utility>

#include "bruit/workbench/faults/smaller_scenario.h"

namespace bruit::workbench {
namespace {

// Most clusters are ready at once, so a short probe comes first.
constexpr std::array probe_lengths{std::chrono::seconds(1), std::chrono::seconds(30)};
constexpr std::chrono::milliseconds first_probe_gap(10);
constexpr std::int64_t probe_gap_divisor = 6;  // Each gap is this share of the time so far.
constexpr std::uint32_t probe_nodes = 3;
constexpr std::uint32_t calm_rounds = 4;
constexpr int calm_warm_up_units = 3;

// Each request has a client of its own. A node may never answer a request that it has handed to an
// unreachable leader, and if the next one had to wait for that client, the probe would measure the
// client's timeout.
void give_clients(HuntCase& test, std::uint32_t rounds) {
  const std::uint32_t group = fewest_clients_per_node(test.workload);
  test.clients = (rounds + group - 1) / group * group * test.nodes;
}

void ask_for_change(HuntCase& test, Duration at, std::uint32_t node) {
  auto& operations = *test.scenario.operations;
  const auto number = static_cast<std::int32_t>(operations.size());
  operations.push_back(
      {.at = at, .client = node, .what = change_of(test.workload, number), .is_for_node = true});
}

void isolate(HuntCase& test, std::uint32_t isolated) {
  Links links{.sources = {isolated}, .destinations = {}, .both_ways = true};
  for (std::uint32_t node = 0; node < test.nodes; ++node) {
    if (node != isolated) links.destinations.push_back(node);
  }
  test.scenario.faults.push_back({{}, CutLinks{links}});
}

// Nodes need not forward requests to their leader, so each round asks all that are not isolated.
void add_requests(HuntCase& test, Duration length) {
  test.time_limit = length;
  const auto& faults = test.scenario.faults;
  const std::uint32_t isolated =
      faults.empty() ? test.nodes : std::get<CutLinks>(faults[0].fault).links.sources[0];
  test.scenario.operations.emplace();
  std::uint32_t rounds = 0;
  for (std::chrono::milliseconds at{}; at < length;
       at += std::max(first_probe_gap, at / probe_gap_divisor), ++rounds) {
    for (std::uint32_t node = 0; node < test.nodes; ++node) {
      if (node != isolated) ask_for_change(test, at, node);
    }
  }
  give_clients(test, rounds);
}

}  // namespace

HuntCase TimeScaleProbe::blank_probe(std::uint32_t nodes) const {
  HuntCase test = blank_case(plan_, nodes);
  test.recovery = {};
  test.seed = plan_.seed;
  test.is_probe = true;
  return test;
}

std::vector<std::vector<Success>> TimeScaleProbe::run(std::span<const HuntCase> probes) {
  std::vector<std::vector<Success>> successes(probes.size());
  std::size_t started = 0;
  while (started < probes.size() || trials_.pending() > 0) {
    if (trials_.must_stop(trials_.limits().last_tests)) break;
    const std::size_t width = trials_.jobs().width(HuntTime::virtual_time);
    for (; started < probes.size() && trials_.running() < width; ++started) {
      trials_.start({.test = probes[started], .tag = started});
    }
    if (auto trial = trials_.next()) successes[trial->tag] = std::move(trial->outcome.successes);
  }
  trials_.cancel();
  return successes;
}

// The longest time until a success, of the probes that have one.
std::optional<Duration> TimeScaleProbe::longest_wait(std::vector<HuntCase> probes) {
  std::optional<Duration> longest;
  for (const Duration length : probe_lengths) {
    for (HuntCase& probe : probes) add_requests(probe, length);
    const std::vector<std::vector<Success>> successes = run(probes);
    std::vector<HuntCase> unanswered;
    for (std::size_t i = 0; i < probes.size(); ++i) {
      if (successes[i].empty()) {
        unanswered.push_back(std::move(probes[i]));
      } else {
        longest = std::max(longest, std::optional(successes[i].front().completed));
      }
    }
    probes = std::move(unanswered);
  }
  if (!longest) return std::nullopt;
  return std::chrono::ceil<std::chrono::milliseconds>(*longest);
}

// The nodes take turns, because simultaneous changes may conflict. Only the nodes that accept a
// change in every round count, so that a change of leader does not count two.
void TimeScaleProbe::count_serving_nodes(TimeScale& scale) {
  std::set<std::uint32_t> sizes;
  for (const std::uint32_t size : long_test_sizes) sizes.insert(plan_.long_test_nodes(size));
  std::vector<HuntCase> probes;
  for (const std::uint32_t size : sizes) {
    HuntCase& probe = probes.emplace_back(blank_probe(size));
    probe.warm_up = calm_warm_up_units * scale.unit;
    probe.scenario.operations.emplace();
    for (std::uint32_t turn = 0; turn < calm_rounds * size; ++turn) {
      ask_for_change(probe, scale.unit * turn / (2 * size), turn % size);
    }
    give_clients(probe, calm_rounds);
    probe.time_limit = shortest_time_limit(probe.scenario);
  }
  const std::vector<std::vector<Success>> successes = run(probes);
  for (std::size_t i = 0; i < probes.size(); ++i) {
    std::vector<std::uint32_t> accepted(probes[i].nodes);
    for (const Success& success : successes[i]) ++accepted[success.node];
    scale.serving_nodes[probes[i].nodes] =
        static_cast<std::uint32_t>(std::ranges::count(accepted, calm_rounds));
  }
}

std::optional<TimeScale> TimeScaleProbe::measure() {
  const HuntCase first = blank_probe(std::min(plan_.nodes_most, probe_nodes));
  const std::optional<Duration> start = longest_wait({first});
  if (!start) return std::nullopt;
  // The probes have one seed, so the same node leads in each, and one of them isolates it.
  std::vector<HuntCase> probes;
  for (std::uint32_t node = 0; node < first.nodes && first.nodes >= probe_nodes; ++node) {
    isolate(probes.emplace_back(first), node);
    probes.back().warm_up = 2 * *start;
  }
  const std::optional<Duration> failover = longest_wait(std::move(probes));
  TimeScale scale{.start = *start,
                  .unit = std::max({time_scale_min, *start, failover.value_or(Duration::zero())}),
                  .has_failover = failover ? *failover > first_probe_gap : first.nodes > 1};
  if (!plan_.faults.empty() && plan_.workload != Workload::echo) count_serving_nodes(scale);
  return scale;
}

}  // namespace bruit::workbench

#include "bruit/workbench/hunt/time_scale.h"

#include <algorithm>
#include <array>
#include <chrono>

namespace bruit::workbench {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

// Most clusters are ready at once, so a short probe comes first.
constexpr std::array probe_lengths{seconds(1), seconds(30)};
constexpr milliseconds first_probe_gap(10);
constexpr std::int64_t probe_gap_divisor = 6;  // Each gap is this share of the time so far.
// Enough that requests without a reply do not hold up later ones.
constexpr std::uint32_t probe_clients_per_node = 12;
constexpr std::uint32_t probe_nodes = 3;
// A shorter phase would end before a restarted node has started.
constexpr milliseconds time_scale_min(200);

// An operation that a cluster with a leader cannot complete without one.
Invocation change_of(Workload workload, std::int32_t number) {
  switch (workload) {
    case Workload::broadcast:
      return {Verb::broadcast};
    case Workload::echo:
      return {Verb::echo, {number}};
    case Workload::unique_ids:
      return {Verb::generate};
    case Workload::g_set:
      return {Verb::add};
    case Workload::g_counter:
    case Workload::pn_counter:
      return {Verb::add, {1}};
    case Workload::lin_kv:
      return {Verb::write, {number, 1}};
    case Workload::kafka:
      return {Verb::send, {0}};
    case Workload::txn_list_append:
      return {.verb = Verb::txn, .steps = {{KeyAccess::Kind::append, number}}};
    case Workload::txn_rw_register:
      return {.verb = Verb::txn, .steps = {{KeyAccess::Kind::write, number}}};
  }
  return {};
}

HuntCase probe_of(const HuntPlan& plan, std::optional<std::uint32_t> isolated) {
  HuntCase test{
      .workload = plan.workload,
      .nodes = plan.has_fixed_node_count ? plan.nodes_most : std::min(plan.nodes_most, probe_nodes),
      .recovery = {},
      .seed = plan.seed,
      .time = HuntTime::virtual_time,
      .is_probe = true,
      .has_sockets = plan.sockets};
  test.clients = probe_clients_per_node * test.nodes;
  if (!isolated) return test;
  Links links{.sources = {*isolated}, .destinations = {}, .both_ways = true};
  for (std::uint32_t node = 0; node < test.nodes; ++node) {
    if (node != isolated) links.destinations.push_back(node);
  }
  test.scenario.faults.push_back({{}, CutLinks{links}});
  return test;
}

// Nodes need not forward requests to their leader, so each round asks all that are not isolated.
void add_requests(HuntCase& test, Duration length) {
  test.time_limit = length;
  const auto& faults = test.scenario.faults;
  const std::uint32_t isolated =
      faults.empty() ? test.nodes : std::get<CutLinks>(faults[0].fault).links.sources[0];
  auto& operations = test.scenario.operations.emplace();
  for (milliseconds at{}; at < length; at += std::max(first_probe_gap, at / probe_gap_divisor)) {
    for (std::uint32_t node = 0; node < test.nodes; ++node) {
      if (node == isolated) continue;
      const auto number = static_cast<std::int32_t>(operations.size());
      operations.push_back({.at = at,
                            .client = node,
                            .what = change_of(test.workload, number),
                            .is_for_node = true});
    }
  }
}

// The longest time until a success, of the probes that have one.
std::optional<Duration> longest_wait(std::vector<HuntCase> probes, const RunProbes& run) {
  std::optional<Duration> longest;
  for (const Duration length : probe_lengths) {
    for (HuntCase& probe : probes) add_requests(probe, length);
    const std::vector<std::optional<Duration>> successes = run(probes);
    std::vector<HuntCase> unanswered;
    for (std::size_t i = 0; i < probes.size(); ++i) {
      longest = std::max(longest, successes[i]);
      if (!successes[i]) unanswered.push_back(std::move(probes[i]));
    }
    probes = std::move(unanswered);
  }
  if (!longest) return std::nullopt;
  return std::chrono::ceil<milliseconds>(*longest);
}

}  // namespace

std::optional<TimeScale> measure_time_scale(const HuntPlan& plan, const RunProbes& run) {
  const HuntCase first = probe_of(plan, std::nullopt);
  const std::optional<Duration> start = longest_wait({first}, run);
  if (!start) return std::nullopt;
  // The probes have one seed, so the same node leads in each, and one of them isolates it.
  std::vector<HuntCase> probes;
  for (std::uint32_t node = 0; node < first.nodes && first.nodes >= probe_nodes; ++node) {
    probes.push_back(probe_of(plan, node));
    probes.back().warm_up = 2 * *start;
  }
  const Duration failover = longest_wait(std::move(probes), run).value_or(Duration::zero());
  return TimeScale{.start = *start, .unit = std::max<Duration>({time_scale_min, *start, failover})};
}

}  // namespace bruit::workbench

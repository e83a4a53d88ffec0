#include "bruit/workbench/hunt/aimed_cases.h"

#include <algorithm>
#include <chrono>
#include <numeric>
#include <optional>
#include <utility>

#include "bruit/workbench/basics/sort_by.h"
#include "bruit/workbench/faults/smaller_scenario.h"
#include "bruit/workbench/hunt/draw_faults.h"

namespace bruit::workbench {
namespace {

using std::chrono::microseconds;
using std::chrono::milliseconds;

// draw_case() uses the streams from zero up.
constexpr std::uint64_t first_aimed_stream = std::uint64_t{1} << 40U;
constexpr std::uint64_t aimed_seeds = 1'000'000;

constexpr std::int32_t burst_count = 2;
constexpr std::uint32_t burst_changes = 16;
constexpr microseconds burst_length(4000);
// From the crash to the reads. A server needs some seconds to start, even if it is quick otherwise.
constexpr int restart_units = 8;
constexpr Duration restart_wait_min = std::chrono::seconds(6);
constexpr milliseconds read_gap(10);

constexpr std::int32_t crossing_rounds = 200;
// A transaction of a node that is this far from its data lasts some round trips.
constexpr milliseconds crossing_latency(5);
constexpr microseconds transaction_length = 10 * crossing_latency;
constexpr Duration round_length = 4 * transaction_length;
constexpr milliseconds third_transaction_delay(2);

microseconds draw_below(Random& random, microseconds bound) {
  return microseconds(random.below(static_cast<std::uint64_t>(bound.count())));
}

// A node may store a `cas` in another way than a write.
Invocation change_in_burst(Workload workload, std::int32_t burst, std::int32_t key) {
  Invocation change = change_of(workload, key);
  if (workload != Workload::lin_kv || burst == 0) return change;
  const std::int32_t written = change.arguments[1];
  return {Verb::cas, {key, written + burst - 1, written + burst}};
}

// The operation that shows whether `change` was lost. The other workloads have final reads.
std::optional<Invocation> check_of(Workload workload, const Invocation& change) {
  if (workload == Workload::lin_kv) return Invocation{Verb::read, {change.arguments[0]}};
  if (workload == Workload::unique_ids) return change;
  if (!has_transactions(workload)) return std::nullopt;
  return Invocation{.verb = Verb::txn, .steps = {{KeyAccess::Kind::read, change.steps[0].key}}};
}

// Replaces everything after `at` by a crash of `nodes`, their restart, and reads on every node.
void crash_at(const HuntPlan& plan, HuntCase& test, Duration at,
              std::span<const std::uint32_t> nodes, bool cuts_power) {
  const Duration unit = time_unit(plan);
  auto& faults = test.scenario.faults;
  faults.clear();
  for (const std::uint32_t node : nodes) faults.push_back({at, Kill{node, 0, cuts_power}});
  for (const std::uint32_t node : nodes) faults.push_back({at + unit, Restart{node}});
  auto& operations = *test.scenario.operations;
  std::erase_if(operations, [at](const TimedOperation& operation) { return operation.at >= at; });
  Duration next =
      std::chrono::ceil<milliseconds>(at) + std::max(restart_wait_min, restart_units * unit);
  for (const TimedOperation& change : std::vector(operations)) {
    const std::optional<Invocation> check = check_of(test.workload, change.what);
    for (std::uint32_t node = 0; check && node < test.nodes; ++node, next += read_gap) {
      operations.push_back({.at = next, .client = node, .what = *check, .is_for_node = true});
    }
  }
  test.time_limit = std::chrono::ceil<std::chrono::seconds>(next);
}

std::vector<std::uint32_t> all_nodes_of(const HuntCase& test) {
  std::vector<std::uint32_t> nodes(test.nodes);
  std::iota(nodes.begin(), nodes.end(), 0U);
  return nodes;
}

bool can_aim(const HuntPlan& plan) { return plan.virtual_time && !plan.challenge; }

// Reads one key and changes the other.
Invocation crossing(Workload workload, std::int32_t read, std::int32_t changed, bool reads_first) {
  Invocation transaction = change_of(workload, changed);
  auto& steps = transaction.steps;
  steps.insert(reads_first ? steps.begin() : steps.end(), {KeyAccess::Kind::read, read});
  return transaction;
}

}  // namespace

bool has_aimed_crashes(const HuntPlan& plan) {
  return can_aim(plan) && plan.workload != Workload::echo &&
         (plan.allows(FaultKind::kill) || plan.allows(FaultKind::power_cut));
}

HuntCase draw_pilot(const HuntPlan& plan, std::uint64_t number) {
  Random random(plan.seed, first_aimed_stream + number);
  HuntCase test = blank_case(plan, std::min(plan.nodes_most, pick_from(random, {1U, 3U})));
  test.seed = random.below(aimed_seeds);
  test.aim = HuntCase::Aim::pilot;
  test.syncs_first = plan.syncs_first;  // It also makes the nodes' own syncs take time.
  test.clients = burst_changes * test.nodes;
  test.warm_up = 2 * time_unit(plan);
  test.request_timeout = client_patience(plan);
  auto& operations = test.scenario.operations.emplace();
  Duration begin{};
  for (std::int32_t burst = 0; burst < burst_count; ++burst, begin += *test.request_timeout) {
    for (std::int32_t key = 0; key < std::int32_t{burst_changes}; ++key) {
      operations.push_back({.at = begin + draw_below(random, burst_length),
                            .client = static_cast<std::uint32_t>(random.below(test.nodes)),
                            .what = change_in_burst(plan.workload, burst, key),
                            .is_for_node = true});
    }
  }
  sort_by(operations, &TimedOperation::at);
  // A power cut loses all that a kill loses.
  const bool cuts_power =
      plan.allows(FaultKind::power_cut) && (!plan.allows(FaultKind::kill) || random.chance(0.75));
  crash_at(plan, test, begin, all_nodes_of(test), cuts_power);
  expect_reads(plan, test);
  return test;
}

std::vector<HuntCase> aim_crashes(const HuntPlan& plan, const HuntCase& pilot,
                                  std::span<const Success> successes) {
  Random random(plan.seed, first_aimed_stream + pilot.seed);
  const TimedFault& pilot_crash = pilot.scenario.faults.front();
  std::vector<HuntCase> tests;
  std::optional<Duration> previous;
  for (const Success& success : successes) {
    if (success.completed >= pilot_crash.at) break;
    if (std::exchange(previous, success.completed) == success.completed) continue;
    HuntCase& test = tests.emplace_back(pilot);
    test.aim = HuntCase::Aim::crash;
    test.target = "reply";
    crash_at(plan, test, success.completed + microseconds(1),
             random.chance(0.5) ? all_nodes_of(pilot) : std::vector{success.node},
             is_power_cut(pilot_crash.fault));
  }
  random.shuffle(std::span(tests));
  return tests;
}

HuntCase draw_pilot_like(const HuntPlan& plan, const HuntCase& aimed, std::uint64_t number) {
  HuntPlan narrowed = plan;
  narrowed.nodes_most = aimed.nodes;
  narrowed.has_fixed_node_count = true;
  narrowed.faults = {has_power_cut(aimed.scenario) ? FaultKind::power_cut : FaultKind::kill};
  return draw_pilot(narrowed, number);
}

std::vector<HuntCase> aim_like(const HuntPlan& plan, const HuntCase& aimed, const HuntCase& pilot,
                               const TestOutcome& outcome) {
  std::vector<HuntCase> tests = aim_crashes(plan, pilot, outcome.successes);
  std::erase_if(tests, [&](const HuntCase& test) { return test.target != aimed.target; });
  return tests;
}

bool has_crossing_transactions(const HuntPlan& plan) {
  return can_aim(plan) && has_transactions(plan.workload);
}

// The three bits of a round's number choose the order of the steps in both transactions, and the
// key of the third. Each role has a client of its own, so that a session is open from round two on.
HuntCase draw_crossing_transactions(const HuntPlan& plan, std::uint64_t number) {
  Random random(plan.seed, first_aimed_stream + number);
  HuntCase test = blank_case(plan, std::min(plan.nodes_most, 2U));
  test.seed = random.below(aimed_seeds);
  test.aim = HuntCase::Aim::crossing;
  test.clients = 3 * test.nodes;
  test.latency = crossing_latency;
  test.warm_up = short_warm_up(plan);
  auto& operations = test.scenario.operations.emplace();
  std::vector<std::uint32_t> nodes = all_nodes_of(test);
  for (std::int32_t round = 0; round < crossing_rounds; ++round) {
    random.shuffle(std::span(nodes));
    const std::int32_t a = 2 * round;
    const std::int32_t b = a + 1;
    const Duration begin = round * round_length;
    const Duration later = begin + draw_below(random, transaction_length);
    operations.push_back({begin, nodes.front(), crossing(plan.workload, a, b, round % 2 == 0)});
    operations.push_back(
        {later, test.nodes + nodes.back(), crossing(plan.workload, b, a, round / 2 % 2 == 0)});
    operations.push_back({later + third_transaction_delay, 2 * test.nodes + nodes.back(),
                          change_of(plan.workload, round / 4 % 2 == 0 ? a : b)});
  }
  test.time_limit = shortest_time_limit(test.scenario);
  return test;
}

}  // namespace bruit::workbench

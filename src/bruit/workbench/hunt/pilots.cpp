#include "bruit/workbench/hunt/pilots.h"

#include <algorithm>
#include <chrono>
#include <numeric>
#include <optional>
#include <ranges>

#include "bruit/workbench/basics/sort_by.h"
#include "bruit/workbench/faults/disk_faults.h"
#include "bruit/workbench/faults/has_fault.h"
#include "bruit/workbench/hunt/draw_faults.h"

namespace bruit::workbench {
namespace {

constexpr std::int32_t burst_count = 2;
constexpr std::uint32_t burst_changes = young_changes / burst_count;
constexpr std::chrono::microseconds burst_length(4000);
constexpr Duration aged_rest_min = std::chrono::seconds(10);
// One change in so many of an aged pilot has an earlier key, so that a compaction has work to do.
constexpr std::uint32_t rewrite_every = 4;

// A server needs some seconds to start, even if it is quick otherwise.
constexpr int restart_units = 8;
constexpr Duration restart_wait_min = std::chrono::seconds(6);
constexpr std::chrono::milliseconds read_gap(10);
// Of more changes than this, about as many are checked, and each on one node only.
constexpr std::size_t checked_changes_max = 100;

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

// These two return when the rest after the changes ends.
Duration send_bursts(HuntCase& test, Duration begin, Random& random) {
  auto& operations = *test.scenario.operations;
  for (std::int32_t burst = 0; burst < burst_count; ++burst, begin += *test.request_timeout) {
    for (std::int32_t key = 0; key < std::int32_t{burst_changes}; ++key) {
      const std::chrono::microseconds delay(random.below(burst_length.count()));
      operations.push_back({.at = begin + delay,
                            .client = static_cast<std::uint32_t>(random.below(test.nodes)),
                            .what = change_in_burst(test.workload, burst, key),
                            .is_for_node = true});
    }
  }
  sort_by(operations, &TimedOperation::at);
  return begin;
}

// A key of kafka is a log, which must itself become long.
Duration send_stream(HuntCase& test, Duration at, std::uint32_t changes, Random& random) {
  for (std::uint32_t index = 0; index < changes; ++index, at += aged_change_gap) {
    std::uint64_t key = (index + 1) % rewrite_every == 0 ? random.below(index) : index;
    if (test.workload == Workload::kafka) key %= rewrite_every;
    Invocation change = change_of(test.workload, static_cast<std::int32_t>(key));
    if (test.workload == Workload::lin_kv) change.arguments[1] += static_cast<std::int32_t>(index);
    test.scenario.operations->push_back(
        {.at = at,
         .client = static_cast<std::uint32_t>(random.below(test.nodes)),
         .what = std::move(change),
         .is_for_node = true});
  }
  return at + std::max(aged_rest_min, *test.request_timeout);
}

// A power cut loses all that a kill loses. A plan with neither has states of disks, which need one.
Kill draw_pilot_crash(const HuntPlan& plan, Random& random) {
  const std::vector<FaultKind> kinds = crash_kinds_of(plan);
  if (std::ranges::any_of(kinds, is_disk_kind)) {
    return draw_crash(plan, pick_from(random, kinds), random);
  }
  return {.cuts_power = !plan.allows(FaultKind::kill) ||
                        (plan.allows(FaultKind::power_cut) && random.chance(0.75))};
}

}  // namespace

HuntCase draw_pilot(const HuntPlan& plan, std::uint64_t number, PilotShape shape) {
  Random random(plan.seed, first_aimed_stream + number);
  // Each node multiplies the cost of a change, and one node ages as several do.
  const std::uint32_t nodes = shape.changes < aged_changes.back() ? pick_from(random, {1U, 3U}) : 1;
  HuntCase test = blank_case(plan, std::min(plan.nodes_most, nodes));
  test.seed = random.below(aimed_seeds);
  test.aim = HuntCase::Aim::pilot;
  test.syncs_first = plan.syncs_first;  // It also makes the nodes' own syncs take time.
  test.clients = burst_changes * test.nodes;
  test.warm_up = 2 * time_unit(plan);
  test.request_timeout = client_patience(plan);
  test.scenario.operations.emplace();
  if (shape.starts_anew) {
    auto& faults = test.scenario.faults;
    for (const std::uint32_t node : all_nodes_of(test)) {
      faults.insert(faults.end(), {{{}, Kill{node}}, {{}, WipeDisk{node}}});
    }
    for (const std::uint32_t node : all_nodes_of(test)) faults.push_back({{}, Restart{node}});
  }
  const Duration begin = shape.starts_anew ? restart_wait(plan) : Duration();
  const Duration end = shape.changes == young_changes
                           ? send_bursts(test, begin, random)
                           : send_stream(test, begin, shape.changes, random);
  crash_at(plan, test, end, all_nodes_of(test), draw_pilot_crash(plan, random));
  expect_reads(plan, test);
  return test;
}

PilotShape shape_of(const HuntCase& pilot) {
  const auto& operations = *pilot.scenario.operations;
  const auto end =
      std::ranges::lower_bound(operations, crash_of(pilot).at, {}, &TimedOperation::at);
  return {.changes = static_cast<std::uint32_t>(end - operations.begin()),
          .starts_anew = has_fault<WipeDisk>(pilot.scenario)};
}

// Only the restarts follow it.
const TimedFault& crash_of(const HuntCase& pilot) {
  return pilot.scenario.faults.at(pilot.scenario.faults.size() - pilot.nodes - 1);
}

std::vector<FaultKind> crash_kinds_of(const HuntPlan& plan) {
  std::vector kinds{FaultKind::kill, FaultKind::power_cut, FaultKind::torn_write,
                    FaultKind::lost_name};
  std::erase_if(kinds, [&](FaultKind kind) { return !plan.allows(kind); });
  return kinds;
}

Kill draw_crash(const HuntPlan& plan, FaultKind kind, Random& random) {
  if (kind == FaultKind::kill) return {};
  Scenario scenario{.faults = {{{}, draw_power_cut(kind, 0, random)}}, .operations = {}};
  if (plan.allows(FaultKind::torn_write) && plan.allows(FaultKind::lost_name)) {
    combine_power_losses(scenario, random);
  }
  return std::get<Kill>(scenario.faults.front().fault);
}

std::vector<std::uint32_t> all_nodes_of(const HuntCase& test) {
  std::vector<std::uint32_t> nodes(test.nodes);
  std::iota(nodes.begin(), nodes.end(), 0U);
  return nodes;
}

Duration restart_wait(const HuntPlan& plan) {
  return std::max(restart_wait_min, restart_units * time_unit(plan));
}

void crash_at(const HuntPlan& plan, HuntCase& test, Duration at,
              std::span<const std::uint32_t> nodes, const Kill& crash) {
  const auto is_replaced = [at](const auto& timed) { return timed.at >= at; };
  auto& faults = test.scenario.faults;
  std::erase_if(faults, is_replaced);
  for (const std::uint32_t node : nodes) {
    faults.push_back({at, Kill{.node = node, .cuts_power = crash.cuts_power, .loss = crash.loss}});
  }
  for (const std::uint32_t node : nodes) faults.push_back({at + time_unit(plan), Restart{node}});
  auto& operations = *test.scenario.operations;
  std::erase_if(operations, is_replaced);
  Duration next = std::chrono::ceil<std::chrono::milliseconds>(at) + restart_wait(plan);
  const std::size_t changes = operations.size();
  const std::size_t stride = 1 + changes / checked_changes_max;
  for (std::size_t index = 0; index < changes; ++index) {
    // The last changes are those that a crash most likely loses.
    if (index % stride != 0 && index + burst_changes < changes) continue;
    const std::optional<Invocation> check = check_of(test.workload, operations[index].what);
    for (std::uint32_t node = 0; check && node < test.nodes; ++node) {
      if (stride > 1 && node != operations[index].client) continue;
      operations.push_back({.at = next, .client = node, .what = *check, .is_for_node = true});
      next += read_gap;
    }
  }
  test.time_limit = std::chrono::ceil<std::chrono::seconds>(next);
}

}  // namespace bruit::workbench

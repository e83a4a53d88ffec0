#include "bruit/search/draw_faults.h"

#include <algorithm>
#include <chrono>
#include <numeric>
#include <utility>

#include "bruit/basics/figures.h"
#include "bruit/core/check.h"
#include "bruit/workbench/faults/cutting_partitions.h"
#include "bruit/workbench/faults/disk_faults.h"
#include "bruit/workbench/faults/has_fault.h"

namespace bruit::workbench {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

// Times of schedules are read by people.
constexpr Duration time_step = milliseconds(10);
// The first messages of a link are those in which most is decided.
constexpr std::uint64_t message_number_max = 8;
// A client of a node that is down waits for five seconds. So the rate is low, and some clients are
// still idle when the node is back.
constexpr double rate_with_crash = 5;
constexpr double rate_with_broken_disk = 20;
constexpr Duration load_with_crash = seconds(3);
constexpr std::uint32_t clients_with_crash = 4;
constexpr double long_outage_share = 0.2;  // of the cuts
constexpr double long_outage_operations = 15;
// These last for a whole long test, whose elections must still succeed.
constexpr double long_message_fault_share = 0.2;
constexpr double long_preemption = 0.02;
constexpr std::uint32_t long_losses_per_node = 5;
constexpr std::int64_t restart_slots = 16;  // of a phase
// Below this time scale a node would be killed again before it has started.
constexpr Duration scale_for_restart_series = milliseconds(500);

bool can_affect(FaultKind kind, const HuntPlan& plan, const HuntCase& test) {
  const bool is_only_aimed = needs_sockets(kind) && row_of(kind).draw == nullptr;
  return !is_only_aimed && (plan.sockets || !needs_sockets(kind)) &&
         (test.time == HuntTime::virtual_time || !needs_virtual_time(kind)) &&
         (test.nodes > 1 || !plan.needs_peers(kind));
}

}  // namespace

Duration share_of(Duration whole, double share) {
  return std::chrono::round<milliseconds>(whole * share);
}

std::vector<FaultKind> applicable_faults(const HuntPlan& plan, const HuntCase& test) {
  std::vector<FaultKind> kinds = plan.faults;
  std::erase_if(kinds, [&](FaultKind kind) { return !can_affect(kind, plan, test); });
  return kinds;
}

bool strikes_disk(FaultKind kind) {
  return shape_of(kind) == FaultShape::crash || shape_of(kind) == FaultShape::disk;
}

std::vector<FaultKind> crash_kinds_of(const HuntPlan& plan) {
  std::vector<FaultKind> kinds = hunted_kinds();
  std::erase_if(kinds, [&](FaultKind kind) {
    return shape_of(kind) != FaultShape::crash || !plan.allows(kind);
  });
  return kinds;
}

Kill draw_crash(const HuntPlan& plan, FaultKind kind, Random& random) {
  if (const FaultRow& row = row_of(kind); row.hunted.keeps_writes) {
    return std::get<Kill>(row.draw({random, 1, [] { return 0U; }}).start);
  }
  Scenario scenario{.faults = {{{}, draw_power_cut(kind, 0, random)}}, .operations = {}};
  if (plan.allows(FaultKind::torn_write) && plan.allows(FaultKind::lost_name)) {
    combine_power_losses(scenario, random);
  }
  return std::get<Kill>(scenario.faults.front().fault);
}

void FaultGenerator::add(FaultKind kind, const FaultPhase* phase) {
  if (!can_affect(kind, plan_, test_)) return;
  const FaultRow& row = row_of(kind);
  if (is_outage(kind) || row.hunted.shape == FaultShape::disk) {
    test_.syncs_first = test_.syncs_first || (plan_.syncs_first && !row.hunted.keeps_writes);
    if (!is_outage(kind)) return break_disk(row, phase);
    return phase == nullptr ? crash_once(kind) : crash_often(kind, *phase);
  }
  switch (kind) {
    case FaultKind::loss:
      return lose();
    case FaultKind::duplicate:
      return duplicate();
    case FaultKind::hold:
      return hold(phase);
    case FaultKind::partition:
      return plan_.challenge ? partition() : cut(phase);
    case FaultKind::slow_host:
      // It would replace the reordering.
      if (!has_fault<SetReordering>(test_.scenario)) draw_from(row, phase);
      return;
    case FaultKind::reorder:
      return reorder();
    case FaultKind::clock_offset:
    case FaultKind::drift:
    case FaultKind::clock_step:
      return disturb_clock(kind, phase);
    case FaultKind::preempt:
      return put({}, SetPreemption{is_long() ? long_preemption : pick({0.01, 0.05, 0.2})});
    default:
      return draw_from(row, phase);
  }
}

// A long test gets its time limit from its faults.
void FaultGenerator::put(Duration at, Fault fault) {
  if (is_long() || at < test_.time_limit) test_.scenario.faults.push_back({at, std::move(fault)});
}

// A moment of the load.
Duration FaultGenerator::draw_time() {
  return time_step * random_.below(static_cast<std::uint64_t>(test_.time_limit / time_step));
}

Duration FaultGenerator::draw_later_time() { return std::max(draw_time(), time_step); }

std::uint32_t FaultGenerator::draw_node() {
  return static_cast<std::uint32_t>(random_.below(test_.nodes));
}

Links FaultGenerator::draw_link() {
  const std::uint32_t source = draw_node();
  const auto distance = 1 + static_cast<std::uint32_t>(random_.below(test_.nodes - 1));
  return {.sources = {source}, .destinations = {(source + distance) % test_.nodes}};
}

NthMessage FaultGenerator::draw_message() {
  const Links link = draw_link();
  return {link.sources[0], link.destinations[0], 1 + random_.below(message_number_max)};
}

// A rate of loss would also strike the messages of services, on which a correct node may rely. How
// many messages a long test has is unknown, so their numbers spread over several magnitudes.
void FaultGenerator::lose() {
  if (plan_.sockets) return put({}, SetLoss{pick({0.02, 0.1})});
  if (!is_long()) return put({}, LoseMessage{draw_message()});
  for (std::uint32_t i = 0; i < long_losses_per_node * test_.nodes; ++i) {
    NthMessage message = draw_message();
    message.number += random_.below(pick<std::uint64_t>({1, 30, 100, 300}));
    put({}, LoseMessage{message});
  }
}

void FaultGenerator::duplicate() {
  if (names_messages()) {
    return put({}, DoubleMessage{draw_message(), pick<Duration>({Duration::zero(), seconds(1)})});
  }
  put({}, SetDuplication{is_long() ? long_message_fault_share : pick({0.1, 0.5})});
}

void FaultGenerator::hold(const FaultPhase* phase) {
  if (phase != nullptr) return put(phase->begin, StallLinks{phase->division, phase->length});
  if (!names_messages()) {
    const StallLinks stall{draw_link(),
                           pick<Duration>({milliseconds(300), milliseconds(1200), seconds(3)})};
    return put(draw_time(), stall);
  }
  const NthMessage message = draw_message();
  put({}, HoldMessage{message});
  // Or until all faults are over.
  if (random_.chance(0.5)) put(draw_later_time(), ReleaseMessage{message});
}

// In a short test: a node from all others, both ways or one; or one link.
void FaultGenerator::cut(const FaultPhase* phase) {
  if (phase != nullptr) {
    put(phase->begin, CutLinks{phase->division});
    return put(phase->begin + phase->length, MendLinks{phase->division});
  }
  const std::uint32_t node = draw_node();
  std::vector<std::uint32_t> others(test_.nodes);
  std::iota(others.begin(), others.end(), 0U);
  others.erase(others.begin() + node);
  if (random_.chance(0.25)) others = {pick_from(random_, others)};
  const Links links{.sources = {node}, .destinations = others, .both_ways = random_.chance(0.75)};
  if (allows_long_outage_ && random_.chance(long_outage_share)) {
    test_.time_limit = pick<Duration>({seconds(30), seconds(30), seconds(75)});
    test_.rate = long_outage_operations / seconds_of(test_.time_limit);
    return put({}, CutLinks{links});
  }
  const Duration at = draw_time();
  put(at, CutLinks{links});
  if (random_.chance(0.5)) put(at + draw_later_time(), MendLinks{links});
}

// A new partition replaces the previous one.
void FaultGenerator::partition() {
  const PartitionShape shape = pick_from(random_, all_partition_shapes);
  const Duration at = random_.chance(0.5) ? Duration::zero() : draw_time();
  StartPartition start{shape, draw_grudge(shape, test_.nodes, random_)};
  make_partition_cut(start, random_);
  // One partition of a challenge can last for its whole load, which outlasts a limited retry.
  if (allows_long_outage_ && test_.scenario.faults.empty() && random_.chance(long_outage_share)) {
    test_.time_limit = plan_.challenge.value().load.time_limit;
    test_.rate = long_outage_operations / seconds_of(test_.time_limit);
    return put({}, std::move(start));
  }
  put(at, std::move(start));
  if (random_.chance(0.5)) put(at + draw_later_time(), StopPartition{});
}

// A phase is long enough for the other nodes to replace the one that is struck. In a short test,
// the fault is longer than a peer waits for a reply, or not.
void FaultGenerator::draw_from(const FaultRow& row, const FaultPhase* phase) {
  BRUIT_CHECK(row.draw != nullptr);
  const auto node = [&] { return phase != nullptr ? phase->order.front() : draw_node(); };
  DrawnFault drawn = row.draw({random_, test_.nodes, node});
  if (!drawn.end) return put({}, std::move(drawn.start));
  const Duration at = phase != nullptr ? phase->begin : draw_time();
  const Duration length = phase != nullptr
                              ? phase->length
                              : pick<Duration>({milliseconds(300), milliseconds(1200), seconds(2)});
  put(at, std::move(drawn.start));
  put(at + length, *std::move(drawn.end));
}

// Some messages, of services too, arrive after others that were sent later. Or one link is slower.
void FaultGenerator::reorder() {
  if (is_long()) {
    const Duration delay_max = share_of(*test_.time_scale, pick({0.2, 2.0}));
    return put({}, SetReordering{long_message_fault_share, delay_max});
  }
  if (test_.nodes == 1 || random_.chance(0.5)) {
    const auto delay_max = pick<Duration>({milliseconds(30), milliseconds(100), milliseconds(300)});
    return put({}, SetReordering{pick({0.1, 0.3}), delay_max, delay_max / 2});
  }
  const Links link = draw_link();
  const auto latency =
      pick<Duration>({milliseconds(10), milliseconds(30), milliseconds(100), milliseconds(300)});
  put(random_.chance(0.5) ? Duration::zero() : draw_time(),
      SetLatency{link, {LatencyDistribution::constant, latency}});
}

// A step back repeats times that the node has seen, which breaks more than a step forward. In a
// phase it strikes a node of the smaller side, whose lease the other side waits for.
void FaultGenerator::disturb_clock(FaultKind kind, const FaultPhase* phase) {
  const std::uint32_t node = phase != nullptr ? phase->order.front() : draw_node();
  const int sign = pick({-1, -1, 1});
  if (kind == FaultKind::drift) {
    return put(phase != nullptr ? phase->begin : Duration::zero(),
               SetClockRate{node, sign * pick<std::int64_t>({1'000, 100'000, 400'000})});
  }
  const Duration length =
      is_long() ? share_of(*test_.time_scale, pick({0.5, 2.0, 5.0, 300.0}))
                : pick<Duration>({milliseconds(10), milliseconds(100), milliseconds(500),
                                  seconds(2), seconds(60), std::chrono::hours(24)});
  Duration at{};  // of an offset
  if (kind == FaultKind::clock_step) {
    at = phase != nullptr ? phase->begin + time_step : draw_later_time();
  }
  put(at, StepClock{node, sign * length});
}

void FaultGenerator::put_crash(Duration at, FaultKind kind, std::uint32_t node) {
  Kill crash = draw_crash(plan_, kind, random_);
  crash.node = node;
  put(at, std::move(crash));
}

// The load goes on after the fault, until a power cut shows what the node has made of it.
void FaultGenerator::break_disk(const FaultRow& row, const FaultPhase* phase) {
  if (phase == nullptr) {
    test_.rate = std::min(test_.rate, rate_with_broken_disk);
    test_.time_limit = std::max(test_.time_limit, load_with_crash);
    test_.clients = clients_with_crash * test_.nodes;
  }
  const std::uint32_t node = phase != nullptr ? phase->order.front() : draw_node();
  const DrawnFault drawn = row.draw({random_, test_.nodes, [node] { return node; }});
  const Duration length = phase != nullptr ? phase->length : test_.time_limit;
  const Duration begin = phase != nullptr ? phase->begin : Duration::zero();
  const Duration at = begin + share_of(length, random_.unit() / 3);
  put(at, drawn.start);
  put(at + share_of(length, pick({0.05, 0.15, 0.33})), drawn.end.value());
  if (!drawn.needs_power_cut) return;
  put_crash(begin + length - time_step, FaultKind::power_cut, node);
  put(begin + length - time_step, Restart{node});
}

// One node, or two at once. A power cut often strikes all, so that no copy in memory survives.
void FaultGenerator::crash_once(FaultKind kind) {
  test_.rate = std::min(test_.rate, rate_with_crash);
  test_.time_limit = std::max(test_.time_limit, load_with_crash);
  test_.clients = clients_with_crash * test_.nodes;
  const Duration at = draw_time();
  const auto downtime = pick<Duration>({Duration::zero(), milliseconds(200), seconds(1)});
  const std::uint32_t first = draw_node();
  std::vector<std::uint32_t> nodes{first};
  if (test_.nodes > 1 && random_.chance(0.25)) nodes.push_back((first + 1) % test_.nodes);
  if (!row_of(kind).hunted.keeps_writes && random_.chance(0.5)) {
    nodes.resize(test_.nodes);
    std::iota(nodes.begin(), nodes.end(), 0U);
  }
  for (const std::uint32_t node : nodes) put_crash(at, kind, node);
  for (const std::uint32_t node : nodes) put(at + downtime, Restart{node});
}

// One node restarts several times, so that some restart falls into an election. Sometimes other
// nodes restart together.
void FaultGenerator::crash_often(FaultKind kind, const FaultPhase& phase) {
  const auto restart = [&](std::uint32_t node, Duration at) {
    put_crash(at, kind, node);
    put(at + milliseconds(1), Restart{node});
  };
  const std::span order(phase.order);
  std::vector<std::int64_t> slots(restart_slots - 1);
  std::iota(slots.begin(), slots.end(), 1);
  random_.shuffle(std::span(slots));
  const bool is_quick = *test_.time_scale < scale_for_restart_series;
  slots.resize(is_quick ? pick({0U, 0U, 1U}) : pick({0U, 4U, 8U}));
  for (const std::int64_t slot : slots) {
    restart(order[order.size() / 2],
            phase.begin + share_of(phase.length, static_cast<double>(slot) / restart_slots));
  }
  if (!random_.chance(0.3)) return;
  for (const std::uint32_t node : order.last(1 + random_.below(order.size()))) {
    restart(node, phase.begin);
  }
}

}  // namespace bruit::workbench

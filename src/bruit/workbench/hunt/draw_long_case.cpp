#include "bruit/workbench/hunt/draw_long_case.h"

#include <algorithm>
#include <chrono>
#include <cmath>
#include <map>
#include <numeric>
#include <span>

#include "bruit/workbench/basics/figures.h"
#include "bruit/workbench/basics/random.h"
#include "bruit/workbench/basics/sort_by.h"
#include "bruit/workbench/faults/smaller_scenario.h"

namespace bruit::workbench {
namespace {

constexpr int phase_count = 16;
// A second of a real server costs far more CPU time than one of a node.
constexpr int socket_phase_count = 6;
// In units of the time scale. A client that gives up early learns nothing of a late reply.
constexpr int client_patience = 6;
// A phase has at most three operations per node and lasts at least one unit, so a client is free.
constexpr std::uint32_t listed_clients_per_node = 24;
// Every client makes final reads, so a generated load has fewer.
constexpr std::uint32_t drawn_clients_per_node = 4;
constexpr double message_fault_share = 0.2;
constexpr double long_preemption = 0.02;
constexpr std::int64_t restart_slots = 16;  // of a phase
// Below this time scale a node would be killed again before it has started.
constexpr Duration scale_for_restart_series = std::chrono::milliseconds(500);

class LongDrawing {
 public:
  LongDrawing(const HuntPlan& plan, std::uint64_t number)
      : plan_(plan), unit_(plan.time_scale->unit), random_(plan.seed, number) {}

  HuntCase run() {
    choose_cluster();
    choose_faults();
    const std::uint32_t per_node = pick({1U, 3U, 3U});
    const std::int32_t keys = pick({2, 8, 8});
    for (int phase = 0; phase < (plan_.sockets ? socket_phase_count : phase_count); ++phase) {
      const Duration length = units(1 + 2 * random_.unit());
      std::vector<std::uint32_t> order(test_.nodes);
      std::iota(order.begin(), order.end(), 0U);
      random_.shuffle(std::span(order));
      separate(order, length);
      if (kills_) restart_some(order, length);
      if (test_.workload == Workload::lin_kv) ask_every_node(per_node, keys, length);
      now_ += length;
    }
    sort_by(test_.scenario.faults, &TimedFault::at);
    if (test_.workload == Workload::lin_kv) return with_listed_load(keys);
    // A phase lasts two units on average. The rate is rounded, because a flag states it.
    test_.rate = std::ceil(100 * per_node * test_.nodes / seconds_of(2 * unit_)) / 100;
    test_.time_limit = std::chrono::ceil<std::chrono::seconds>(now_ + unit_);
    if (has_keys(test_.workload)) test_.keys = keys;
    return std::move(test_);
  }

 private:
  template <typename Item>
  Item pick(std::initializer_list<Item> items) {
    return items.begin()[random_.below(items.size())];
  }
  bool allows(HuntFault kind) const {
    return std::find(plan_.faults.begin(), plan_.faults.end(), kind) != plan_.faults.end();
  }
  static Duration share_of(Duration whole, double share) {
    return std::chrono::round<std::chrono::milliseconds>(whole * share);
  }
  Duration units(double count) const { return share_of(unit_, count); }
  void add(Duration at, Fault fault) { test_.scenario.faults.push_back({at, std::move(fault)}); }

  void choose_cluster() {
    const std::uint32_t wanted = pick({3U, 3U, 5U});
    test_.workload = plan_.workload;
    test_.seed = random_.below(1'000'000);
    test_.time = HuntTime::virtual_time;
    test_.has_sockets = plan_.sockets;
    test_.time_scale = unit_;
    test_.warm_up = units(1.5);
    test_.request_timeout = std::max(client_timeout, client_patience * unit_);
    test_.has_fixed_node_count = plan_.has_fixed_node_count;
    test_.nodes =
        plan_.has_fixed_node_count ? plan_.nodes_most : std::min(wanted, plan_.long_test_nodes_max);
    test_.clients = test_.nodes * (plan_.workload == Workload::lin_kv ? listed_clients_per_node
                                                                      : drawn_clients_per_node);
  }

  void choose_faults() {
    hold_share_ = !allows(HuntFault::hold)  ? 0
                  : !allows(HuntFault::cut) ? 1
                                            : pick({0.0, 0.5, 1.0, 1.0});
    has_bridges_ = random_.chance(0.25) && test_.nodes >= 3;
    kills_ = (allows(HuntFault::kill) || allows(HuntFault::power_cut)) &&
             (random_.chance(1.0 / 3) || !can_separate());
    cuts_power_ = allows(HuntFault::power_cut) && (!allows(HuntFault::kill) || random_.chance(0.5));
    if (allows(HuntFault::preempt) && random_.chance(0.5)) add({}, SetPreemption{long_preemption});
    if (allows(HuntFault::doubled) && random_.chance(0.5)) {
      add({}, SetDuplication{message_fault_share});
    }
    if (allows(HuntFault::order) && random_.chance(0.5)) {
      add({}, SetReordering{message_fault_share, units(pick({0.2, 2.0}))});
    }
  }

  bool can_separate() const {
    return test_.nodes > 1 && (allows(HuntFault::cut) || allows(HuntFault::hold));
  }

  // Cuts off a minority, or leaves the middle node as the only bridge between two halves. Messages
  // across the cut are lost, or held until it ends.
  void separate(std::span<const std::uint32_t> order, Duration length) {
    if (!can_separate()) return;
    const std::size_t middle = order.size() / 2;
    const auto left = order.first(has_bridges_ ? middle : 1 + random_.below(middle));
    const auto right = order.subspan(left.size() + (has_bridges_ ? 1 : 0));
    Links links{{left.begin(), left.end()}, {right.begin(), right.end()}, true};
    std::sort(links.sources.begin(), links.sources.end());
    std::sort(links.destinations.begin(), links.destinations.end());
    if (random_.chance(hold_share_)) return add(now_, StallLinks{links, length});
    add(now_, CutLinks{links});
    add(now_ + length, MendLinks{links});
  }

  void restart(std::uint32_t node, Duration at) {
    add(at, Kill{node, 0, cuts_power_});
    add(at + std::chrono::milliseconds(1), Restart{node});
  }

  // One node restarts several times, so that some restart falls into an election. Sometimes other
  // nodes restart together.
  void restart_some(std::span<const std::uint32_t> order, Duration length) {
    std::vector<std::int64_t> slots(restart_slots - 1);
    std::iota(slots.begin(), slots.end(), 1);
    random_.shuffle(std::span(slots));
    slots.resize(unit_ < scale_for_restart_series ? pick({0U, 0U, 1U}) : pick({0U, 4U, 8U}));
    for (const std::int64_t slot : slots) {
      restart(order[order.size() / 2],
              now_ + share_of(length, static_cast<double>(slot) / restart_slots));
    }
    if (!random_.chance(0.3)) return;
    for (const std::uint32_t node : order.last(1 + random_.below(order.size())))
      restart(node, now_);
  }

  void ask(Duration at, std::uint32_t node, Verb verb, std::int32_t key) {
    operations_.push_back({.at = at, .client = node, .what = {verb, {key}}, .is_for_node = true});
  }

  void ask_every_node(std::uint32_t per_node, std::int32_t keys, Duration length) {
    for (std::uint32_t i = 0; i < per_node * test_.nodes; ++i) {
      const Verb verb = random_.chance(0.5)   ? Verb::read
                        : random_.chance(0.8) ? Verb::write
                                              : Verb::cas;
      const Duration at = now_ + share_of(length, random_.unit());
      ask(at, i % test_.nodes, verb, static_cast<std::int32_t>(random_.below(keys)));
    }
  }

  // Each value is written once, so that a read tells which write it saw. Every key is read last.
  HuntCase with_listed_load(std::int32_t keys) {
    for (std::int32_t key = 0; key < keys; ++key) {
      ask(now_ + 2 * unit_, key % test_.nodes, Verb::read, key);
    }
    sort_by(operations_, &TimedOperation::at);
    std::map<std::int32_t, std::int32_t> latest;
    std::int32_t value = 0;
    for (TimedOperation& operation : operations_) {
      auto& arguments = operation.what.arguments;
      if (operation.what.verb == Verb::read) continue;
      const std::int32_t previous = std::exchange(latest[arguments[0]], ++value);
      if (operation.what.verb == Verb::cas) arguments.push_back(previous);
      arguments.push_back(value);
    }
    test_.scenario.operations = std::move(operations_);
    test_.time_limit = shortest_time_limit(test_.scenario);
    return std::move(test_);
  }

  const HuntPlan& plan_;
  Duration unit_;
  Random random_;
  HuntCase test_;
  std::vector<TimedOperation> operations_;
  Duration now_{};  // the start of the current phase
  double hold_share_ = 0;
  bool has_bridges_ = false;
  bool kills_ = false;
  bool cuts_power_ = false;  // in each kill
};

}  // namespace

HuntCase draw_long_case(const HuntPlan& plan, std::uint64_t number) {
  return LongDrawing(plan, number).run();
}

}  // namespace bruit::workbench

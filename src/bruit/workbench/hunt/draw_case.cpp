#include "bruit/workbench/hunt/draw_case.h"

#include <algorithm>
#include <array>
#include <numeric>
#include <span>
#include <utility>

#include "bruit/workbench/basics/figures.h"
#include "bruit/workbench/basics/random.h"
#include "bruit/workbench/basics/sort_by.h"
#include "bruit/workbench/faults/fault_generator.h"
#include "bruit/workbench/faults/fault_words.h"
#include "bruit/workbench/hunt/draw_long_case.h"
#include "bruit/workbench/options/challenge.h"

namespace bruit::workbench {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

// Every fourth test is one without faults.
constexpr std::uint64_t calm_every = 4;
// After so many tests they may have one fault more, and a larger load.
constexpr std::uint64_t more_faults_after = 16;
constexpr std::uint64_t most_faults = 3;
// The first messages of a link are those in which most is decided.
constexpr std::uint64_t most_message = 8;
struct Load {
  double rate;
  Duration time;
};
constexpr std::array small_loads{Load{10, seconds(1)}, Load{50, milliseconds(200)},
                                 Load{200, milliseconds(200)}, Load{50, seconds(1)}};
constexpr std::array large_loads{Load{10, seconds(3)}, Load{50, seconds(2)}, Load{200, seconds(1)},
                                 Load{200, seconds(3)}};
// Who asks a node that is away hears nothing for five seconds. So few ask at a time, and some are
// left for when it is back.
constexpr Load load_with_kill{5, seconds(3)};
constexpr std::uint32_t clients_with_kill = 4;
// An outage that outlasts a node's patience is affordable only in virtual time.
constexpr double long_outage_share = 0.2;  // of the cuts
constexpr double long_outage_operations = 15;
// Of the tests of a quick cluster, one in so many is long. Of one that needs an election to start,
// one in so many is short.
constexpr std::uint64_t other_length_every = 15;
// Times of schedules are read by people.
constexpr Duration time_step = milliseconds(10);

class Drawing {
 public:
  Drawing(const HuntPlan& plan, std::uint64_t number)
      : plan_(plan), number_(number), random_(plan.seed, number) {}

  HuntCase run() {
    test_.workload = plan_.workload;
    test_.seed = random_.below(1'000'000);
    test_.time = choose_time();
    test_.has_sockets = plan_.sockets;
    if (is_long()) return draw_long_case(plan_, number_);
    if (plan_.time_scale && plan_.time_scale->needs_warm_up()) {
      test_.warm_up = 2 * plan_.time_scale->unit;
    }
    test_.nodes = plan_.has_fixed_node_count ? plan_.nodes_most : draw_nodes();
    test_.has_fixed_node_count = plan_.has_fixed_node_count;
    test_.clients = test_.nodes * draw_clients();
    // What nobody else touches does not break.
    if (has_keys(plan_.workload)) test_.keys = pick<std::uint32_t>({1, 2, test_.keys});
    draw_load();
    test_.latency = pick<Duration>({Duration::zero(), milliseconds(5), milliseconds(50)});
    if (plan_.challenge) use_cluster_of(*plan_.challenge);
    for (std::uint64_t left = draw_fault_count(); left > 0; --left) add_fault();
    auto& faults = test_.scenario.faults;
    sort_by(faults, &TimedFault::at);
    return std::move(test_);
  }

 private:
  template <typename Item>
  Item pick(std::span<const Item> items) {
    return items[random_.below(items.size())];
  }
  template <typename Item>
  Item pick(std::initializer_list<Item> items) {
    return pick(std::span<const Item>(items.begin(), items.size()));
  }

  HuntTime choose_time() const {
    if (!plan_.virtual_time) return HuntTime::usual;
    const bool is_real = !plan_.sockets && number_ % real_threads_every == real_threads_every - 1;
    return is_real ? HuntTime::real_threads : HuntTime::virtual_time;
  }

  bool is_long() const {
    if (!plan_.time_scale || test_.time != HuntTime::virtual_time) return false;
    const bool is_other = number_ % other_length_every == other_length_every - 1;
    if (plan_.time_scale->needs_warm_up()) return !is_other;
    return plan_.time_scale->is_slow() ? number_ % 2 == 1 : is_other;
  }

  void use_cluster_of(const TestOptions& challenge) {
    test_.nodes = static_cast<std::uint32_t>(challenge.nodes.size());
    test_.clients = challenge.concurrency;
    test_.latency = challenge.latency;
    test_.keys = challenge.key_count;
    test_.has_fixed_cluster = true;
  }

  // Two or three for the most part, else any number that is allowed.
  std::uint32_t draw_nodes() {
    if (plan_.workload == Workload::echo || number_ == 0) return 1;
    constexpr std::uint32_t more = 4;
    const std::uint32_t drawn = pick<std::uint32_t>({1, 2, 2, 2, 3, 3, 3, 3, more, more});
    if (drawn < more || plan_.nodes_most < more) return std::min(drawn, plan_.nodes_most);
    return more + static_cast<std::uint32_t>(random_.below(plan_.nodes_most - more + 1));
  }

  // Of one node. Those of lin-kv come in pairs, and what is shared breaks when several want it.
  std::uint32_t draw_clients() {
    return plan_.workload == Workload::lin_kv ? pick<std::uint32_t>({2, 4})
                                              : pick<std::uint32_t>({1, 2, 4});
  }

  void draw_load() {
    const bool small = number_ < more_faults_after || random_.chance(0.5);
    const Load load = pick(std::span<const Load>(small ? small_loads : large_loads));
    test_.rate = load.rate;
    test_.time_limit = load.time;
  }

  std::uint64_t draw_fault_count() {
    if (plan_.faults.empty() || number_ % calm_every == 0) return 0;
    return 1 + random_.below(std::min(most_faults, 1 + number_ / more_faults_after));
  }

  // A moment of the load.
  Duration draw_time() {
    return time_step * random_.below(static_cast<std::uint64_t>(test_.time_limit / time_step));
  }
  void add(Duration at, Fault fault) {
    if (at < test_.time_limit) test_.scenario.faults.push_back({at, std::move(fault)});
  }
  std::uint32_t draw_node() { return static_cast<std::uint32_t>(random_.below(test_.nodes)); }

  void add_fault() {
    const HuntFault kind = pick(std::span<const HuntFault>(plan_.faults));
    if (needs_virtual_time(kind) && test_.time != HuntTime::virtual_time) return;
    if (is_clock_fault(kind)) return disturb_clock(kind);
    if (kind == HuntFault::preempt) return add({}, SetPreemption{pick({0.01, 0.05, 0.2})});
    if (kind == HuntFault::freeze) return freeze();
    if (kind == HuntFault::kill || kind == HuntFault::power_cut) return kill(kind);
    if (kind == HuntFault::slow) return add({}, slow_host);
    const bool has_links = test_.nodes > 1;
    if (kind == HuntFault::order && (!has_links || random_.chance(0.5))) return overtake();
    if (!has_links) return;  // which the others need
    if (kind == HuntFault::cut) return plan_.challenge ? partition() : cut();
    if (kind == HuntFault::order) return slow_link();
    plan_.sockets ? befall_packets(kind) : befall_message(kind);
  }

  void befall_packets(HuntFault kind) {
    if (kind == HuntFault::loss) return add({}, SetLoss{pick({0.02, 0.1})});
    if (kind == HuntFault::doubled) return add({}, SetDuplication{pick({0.1, 0.5})});
    const std::uint32_t source = draw_node();
    const Links link{.sources = {source}, .destinations = {another_than(source)}};
    const auto length = pick<Duration>({milliseconds(300), milliseconds(1200), seconds(3)});
    add(draw_time(), StallLinks{link, length});
  }

  std::uint32_t another_than(std::uint32_t node) {
    return (node + 1 + static_cast<std::uint32_t>(random_.below(test_.nodes - 1))) % test_.nodes;
  }

  // Some messages, of services too, arrive after others that were sent later.
  void overtake() {
    const Duration most = pick<Duration>({milliseconds(30), milliseconds(100), milliseconds(300)});
    add({}, SetReordering{pick<double>({0.1, 0.3}), most, most / 2});
  }

  void slow_link() {
    const std::uint32_t source = draw_node();
    const Links link{.sources = {source}, .destinations = {another_than(source)}};
    const Duration latency =
        pick<Duration>({milliseconds(10), milliseconds(30), milliseconds(100), milliseconds(300)});
    add(random_.chance(0.5) ? Duration::zero() : draw_time(),
        SetLatency{link, {LatencyDistribution::constant, latency}});
  }

  void befall_message(HuntFault kind) {
    const std::uint32_t source = draw_node();
    const NthMessage message{source, another_than(source), 1 + random_.below(most_message)};
    if (kind == HuntFault::loss) return add({}, LoseMessage{message});
    if (kind == HuntFault::doubled) {
      return add({}, DoubleMessage{message, pick<Duration>({Duration::zero(), seconds(1)})});
    }
    add({}, HoldMessage{message});
    // Or until all faults are over.
    if (random_.chance(0.5)) add(std::max(draw_time(), time_step), ReleaseMessage{message});
  }

  // A node from all others, both ways or one; or one link.
  void cut() {
    const std::uint32_t node = draw_node();
    std::vector<std::uint32_t> others(test_.nodes);
    std::iota(others.begin(), others.end(), 0U);
    others.erase(others.begin() + node);
    if (random_.chance(0.25)) others = {pick(std::span<const std::uint32_t>(others))};
    const Links links{.sources = {node}, .destinations = others, .both_ways = random_.chance(0.75)};
    const bool may_be_long = test_.time == HuntTime::virtual_time && number_ >= more_faults_after;
    if (may_be_long && random_.chance(long_outage_share)) return long_outage(links);
    const Duration at = draw_time();
    add(at, CutLinks{links});
    if (random_.chance(0.5)) add(at + std::max(draw_time(), time_step), MendLinks{links});
  }

  void long_outage(const Links& links) {
    test_.time_limit = pick<Duration>({seconds(30), seconds(30), seconds(75)});
    test_.rate = long_outage_operations / seconds_of(test_.time_limit);
    add({}, CutLinks{links});
  }

  // A step back repeats times that the node has seen, which breaks more than a step forward.
  void disturb_clock(HuntFault kind) {
    const std::uint32_t node = draw_node();
    const int sign = pick<int>({-1, -1, 1});
    if (kind == HuntFault::drift) {
      return add({}, SetClockRate{node, sign * pick<std::int64_t>({1'000, 100'000, 400'000})});
    }
    const Duration length = pick<Duration>({milliseconds(10), milliseconds(100), milliseconds(500),
                                            seconds(2), seconds(60), std::chrono::hours(24)});
    const bool is_offset = kind == HuntFault::clock_offset;
    add(is_offset ? Duration::zero() : std::max(draw_time(), time_step),
        StepClock{node, sign * length});
  }

  // A new partition replaces the previous one.
  void partition() {
    const PartitionShape shape = pick(std::span<const PartitionShape>(all_partition_shapes));
    const Duration at = random_.chance(0.5) ? Duration::zero() : draw_time();
    add(at, StartPartition{shape, draw_grudge(shape, test_.nodes, random_)});
    if (random_.chance(0.5)) add(at + std::max(draw_time(), time_step), StopPartition{});
  }

  // Longer than a peer waits for an answer, or not.
  void freeze() {
    const std::uint32_t node = draw_node();
    const Duration at = draw_time();
    add(at, Pause{node});
    add(at + pick<Duration>({milliseconds(300), milliseconds(1200), seconds(2)}), Resume{node});
  }

  // One, or two at once. A power cut often strikes all nodes, so that no copy in memory survives.
  void kill(HuntFault kind) {
    test_.rate = std::min(test_.rate, load_with_kill.rate);
    test_.time_limit = std::max(test_.time_limit, load_with_kill.time);
    test_.clients = clients_with_kill * test_.nodes;
    const Duration at = draw_time();
    const Duration away = pick<Duration>({Duration::zero(), milliseconds(200), seconds(1)});
    const std::uint32_t first = draw_node();
    std::vector<std::uint32_t> nodes{first};
    if (test_.nodes > 1 && random_.chance(0.25)) nodes.push_back((first + 1) % test_.nodes);
    const bool cuts_power = kind == HuntFault::power_cut;
    if (cuts_power && random_.chance(0.5)) {
      nodes.resize(test_.nodes);
      std::iota(nodes.begin(), nodes.end(), 0U);
    }
    for (const std::uint32_t node : nodes) add(at, Kill{node, 0, cuts_power});
    for (const std::uint32_t node : nodes) add(at + away, Restart{node});
  }

  const HuntPlan& plan_;
  std::uint64_t number_;
  Random random_;
  HuntCase test_;
};

constexpr std::array<std::string_view, all_hunt_faults.size()> hunt_fault_names{
    "loss",  "double",       "hold",  "cut",        "freeze",    "kill",   "slow",
    "order", "clock-offset", "drift", "clock-step", "power-cut", "preempt"};

}  // namespace

std::string_view to_string(HuntFault fault) {
  return hunt_fault_names[static_cast<std::size_t>(fault)];
}

std::optional<HuntFault> parse_hunt_fault(std::string_view name) {
  const std::string standard = standard_fault_word(name);
  if (standard == "partition") return HuntFault::cut;
  for (const HuntFault fault : all_hunt_faults) {
    if (standard_fault_word(to_string(fault)) == standard) return fault;
  }
  return std::nullopt;
}

HuntPlan plan_for_challenge(std::string_view name, std::uint64_t seed) {
  // Of the two runs of 6b, the second adds partitions.
  const TestOptions& options = series_of(name).back()->options;
  HuntPlan plan{.workload = options.workload,
                .faults = {},
                .nodes_most = static_cast<std::uint32_t>(options.nodes.size()),
                .seed = seed,
                .challenge = options};
  if (options.partition) plan.faults.push_back(HuntFault::cut);
  return plan;
}

HuntCase draw_case(const HuntPlan& plan, std::uint64_t number) {
  return Drawing(plan, number).run();
}

}  // namespace bruit::workbench

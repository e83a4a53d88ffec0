#include "bruit/search/draw_case.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <map>
#include <numeric>
#include <span>
#include <utility>

#include "bruit/basics/figures.h"
#include "bruit/basics/random.h"
#include "bruit/basics/sort_by.h"
#include "bruit/search/draw_faults.h"
#include "bruit/workbench/faults/disk_faults.h"
#include "bruit/workbench/faults/smaller_scenario.h"

namespace bruit::workbench {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

constexpr std::uint64_t drawn_seeds = 1'000'000;

// Every fourth short test is one without faults.
constexpr std::uint64_t calm_every = 4;
// After so many tests they may have one fault more, and a larger load.
constexpr std::uint64_t more_faults_after = 16;
constexpr std::uint64_t most_faults = 3;
struct Load {
  double rate;
  Duration time;
};
constexpr std::array small_loads{Load{10, seconds(1)}, Load{50, milliseconds(200)},
                                 Load{200, milliseconds(200)}, Load{50, seconds(1)}};
constexpr std::array large_loads{Load{10, seconds(3)}, Load{50, seconds(2)}, Load{200, seconds(1)},
                                 Load{200, seconds(3)}};

// A large challenge begins with tests of few nodes, which are cheap and easy to read. Later, every
// second test has few nodes. The load of the first ones outlasts the longest batch of 3e.
constexpr std::uint32_t large_challenge_nodes_min = 10;
constexpr std::uint32_t few_challenge_nodes = 3;
constexpr std::uint64_t first_challenge_tests = 8;
constexpr Load first_challenge_load{10, seconds(3)};

// Of the tests of a quick cluster, one in so many is long. Of one that needs an election to start,
// one in so many is short.
constexpr std::uint64_t other_length_every = 15;
// Where no fault causes an election, the dense load of short tests finds more.
constexpr std::uint64_t long_without_elections_every = 3;
constexpr int phase_count = 16;
// A second of a real server costs far more CPU time than one of a node.
constexpr int socket_phase_count = 6;
// A phase has at most three operations per node and lasts at least one unit, so a client is free.
constexpr std::uint32_t listed_clients_per_node = 24;
// Every client makes final reads, so a generated load has fewer.
constexpr std::uint32_t drawn_clients_per_node = 4;
// These break most clusters that elect a leader, so long tests have them more often than others.
constexpr std::array frequent_settings{FaultKind::preempt, FaultKind::duplicate,
                                       FaultKind::reorder};
constexpr std::array frequent_events{FaultKind::partition, FaultKind::hold, FaultKind::kill,
                                     FaultKind::power_cut};
constexpr double other_kind_share = 0.2;  // of the long tests

HuntTime time_of_test(const HuntPlan& plan, std::uint64_t number) {
  if (!plan.virtual_time) return HuntTime::usual;
  const bool is_real = plan.has_real_threads && !plan.sockets &&
                       number % real_threads_every == real_threads_every - 1;
  return is_real ? HuntTime::real_threads : HuntTime::virtual_time;
}

bool is_long_test(const HuntPlan& plan, std::uint64_t number) {
  if (!plan.time_scale || time_of_test(plan, number) != HuntTime::virtual_time) return false;
  const bool is_other = number % other_length_every == other_length_every - 1;
  if (!plan.time_scale->needs_warm_up()) {
    return plan.time_scale->is_slow() ? number % 2 == 1 : is_other;
  }
  const auto allows = [&](FaultKind kind) { return plan.allows(kind); };
  const bool has_elections =
      plan.time_scale->has_failover &&
      (std::ranges::any_of(frequent_events, allows) || allows(FaultKind::pause));
  return has_elections ? !is_other : number % long_without_elections_every == 1;
}

class ShortDrawing {
 public:
  ShortDrawing(const HuntPlan& plan, std::uint64_t number)
      : plan_(plan), number_(number), random_(plan.seed, number) {}

  HuntCase run() && {
    const std::uint64_t seed = random_.below(drawn_seeds);
    test_ = blank_case(plan_, plan_.has_fixed_node_count ? plan_.nodes_most : draw_nodes());
    test_.seed = seed;
    test_.time = time_of_test(plan_, number_);
    // If every kind of the plan needs a link, a test that is to have faults gets a second node.
    if (test_.nodes == 1 && !is_calm() && applicable_faults(plan_, test_).empty()) {
      test_.nodes = std::min(2U, plan_.nodes_most);
    }
    test_.warm_up = short_warm_up(plan_);
    test_.clients = test_.nodes * draw_clients();
    // What nobody else touches does not break.
    if (has_keys(plan_.workload)) test_.keys = pick_from(random_, {1U, 2U, test_.keys});
    draw_load();
    test_.latency = milliseconds(pick_from(random_, {0, 5, 50}));
    if (plan_.challenge) use_cluster_of(*plan_.challenge);
    // An outage that outlasts a node's patience is affordable only in virtual time.
    FaultGenerator faults(plan_, test_, random_,
                          test_.time == HuntTime::virtual_time && number_ >= more_faults_after);
    const std::vector<FaultKind> kinds = applicable_faults(plan_, test_);
    for (std::uint64_t left = kinds.empty() ? 0 : draw_fault_count(); left > 0; --left) {
      faults.add(pick_from(random_, kinds));
    }
    sort_by(test_.scenario.faults, &TimedFault::at);
    return std::move(test_);
  }

 private:
  bool is_calm() const { return plan_.faults.empty() || number_ % calm_every == 0; }

  void use_cluster_of(const TestOptions& challenge) {
    test_.nodes = static_cast<std::uint32_t>(challenge.load.nodes.size());
    test_.clients = challenge.load.concurrency;
    // Real messages take time even where a challenge adds no latency. In virtual time they would
    // take none, so nothing could ever happen between a request and its acknowledgement.
    if (challenge.environment.latency > Duration::zero())
      test_.latency = challenge.environment.latency;
    test_.keys = challenge.load.key_count;
    test_.has_fixed_cluster = true;
    const bool is_first = number_ < first_challenge_tests;
    if (test_.nodes < large_challenge_nodes_min) return;
    if (is_first) {
      test_.rate = first_challenge_load.rate;
      test_.time_limit = first_challenge_load.time;
    }
    if (plan_.has_fixed_node_count || (!is_first && number_ % 2 == 0)) return;
    test_.clients = test_.clients / test_.nodes * few_challenge_nodes;
    test_.nodes = few_challenge_nodes;
  }

  // Two or three for the most part, else any number that is allowed.
  std::uint32_t draw_nodes() {
    if (plan_.workload == Workload::echo || number_ == 0) return 1;
    constexpr std::uint32_t more = 4;
    const std::uint32_t drawn = pick_from(random_, {1U, 2U, 2U, 2U, 3U, 3U, 3U, 3U, more, more});
    if (drawn < more || plan_.nodes_most < more) return std::min(drawn, plan_.nodes_most);
    return more + static_cast<std::uint32_t>(random_.below(plan_.nodes_most - more + 1));
  }

  // Of one node. Those of lin-kv come in pairs, and what is shared breaks when several want it.
  std::uint32_t draw_clients() {
    return plan_.workload == Workload::lin_kv ? pick_from(random_, {2U, 4U})
                                              : pick_from(random_, {1U, 2U, 4U});
  }

  void draw_load() {
    const bool small = number_ < more_faults_after || random_.chance(0.5);
    const Load load = pick_from(random_, small ? small_loads : large_loads);
    test_.rate = load.rate;
    test_.time_limit = load.time;
  }

  std::uint64_t draw_fault_count() {
    if (is_calm()) return 0;
    return 1 + random_.below(std::min(most_faults, 1 + number_ / more_faults_after));
  }

  const HuntPlan& plan_;
  std::uint64_t number_;
  Random random_;
  HuntCase test_;
};

class LongDrawing {
 public:
  LongDrawing(const HuntPlan& plan, std::uint64_t number)
      : plan_(plan),
        unit_(time_unit(plan)),
        random_(plan.seed, number),
        faults_(plan, test_, random_, /*allows_long_outage=*/false) {}

  HuntCase run() && {
    choose_cluster();
    choose_frequent_kinds();
    const std::uint32_t per_node = pick_from(random_, {1U, 3U, 3U});
    const std::int32_t keys = pick_from(random_, {2, 8, 8});
    for (int phase = 0; phase < (plan_.sockets ? socket_phase_count : phase_count); ++phase) {
      add_phase();
      if (test_.workload == Workload::lin_kv) ask_every_node(per_node, keys);
    }
    add_other_kinds();
    sort_by(test_.scenario.faults, &TimedFault::at);
    test_.workload == Workload::lin_kv ? list_load(keys) : generate_load(per_node, keys);
    expect_recovery();
    return std::move(test_);
  }

 private:
  void choose_cluster() {
    test_ = blank_case(plan_, plan_.long_test_nodes(pick_from(random_, long_test_sizes)));
    test_.seed = random_.below(drawn_seeds);
    test_.stage = SearchStage::long_random;
    test_.time_scale = unit_;
    test_.warm_up = share_of(unit_, 1.5);
    test_.request_timeout = client_patience(plan_);
    test_.clients = test_.nodes * (plan_.workload == Workload::lin_kv ? listed_clients_per_node
                                                                      : drawn_clients_per_node);
  }

  bool can_divide() const {
    return test_.nodes > 1 && (plan_.allows(FaultKind::partition) || plan_.allows(FaultKind::hold));
  }

  void choose_frequent_kinds() {
    hold_share_ = !plan_.allows(FaultKind::hold)        ? 0
                  : !plan_.allows(FaultKind::partition) ? 1
                                                        : pick_from(random_, {0.0, 0.5, 1.0, 1.0});
    has_bridges_ = random_.chance(0.25) && test_.nodes >= 3;
    const bool may_kill = plan_.allows(FaultKind::kill);
    const bool may_cut_power = plan_.allows(FaultKind::power_cut);
    const bool crashes = (may_kill || may_cut_power) && (random_.chance(1.0 / 3) || !can_divide());
    const bool cuts_power = may_cut_power && (!may_kill || random_.chance(0.5));
    if (crashes) crash_ = cuts_power ? FaultKind::power_cut : FaultKind::kill;
    for (const FaultKind kind : frequent_settings) {
      if (plan_.allows(kind) && random_.chance(0.5)) faults_.add(kind);
    }
  }

  void add_phase() {
    FaultPhase& phase = phases_.emplace_back(
        FaultPhase{.begin = end_, .length = share_of(unit_, 1 + 2 * random_.unit())});
    end_ += phase.length;
    phase.order.resize(test_.nodes);
    std::iota(phase.order.begin(), phase.order.end(), 0U);
    random_.shuffle(std::span(phase.order));
    if (can_divide()) {
      phase.division = divide(phase.order);
      faults_.add(random_.chance(hold_share_) ? FaultKind::hold : FaultKind::partition, &phase);
    }
    if (crash_) faults_.add(*crash_, &phase);
  }

  // Cuts off a minority, or leaves the middle node as the only bridge between two halves.
  Links divide(std::span<const std::uint32_t> order) {
    const std::size_t middle = order.size() / 2;
    const auto left = order.first(has_bridges_ ? middle : 1 + random_.below(middle));
    const auto right = order.subspan(left.size() + (has_bridges_ ? 1 : 0));
    Links links{{left.begin(), left.end()}, {right.begin(), right.end()}, true};
    std::sort(links.sources.begin(), links.sources.end());
    std::sort(links.destinations.begin(), links.destinations.end());
    return links;
  }

  // The fewer kinds a plan has, the more tests have each. No test stays without a fault by chance.
  void add_other_kinds() {
    const std::vector<FaultKind> kinds = applicable_faults(plan_, test_);
    if (kinds.empty()) return;
    const double share = std::max(other_kind_share, 1.0 / static_cast<double>(kinds.size()));
    for (const FaultKind kind : kinds) {
      const bool is_frequent =
          std::ranges::count(frequent_settings, kind) + std::ranges::count(frequent_events, kind) >
          0;
      if (!is_frequent && random_.chance(share)) add_kind(kind);
    }
    if (test_.scenario.faults.empty()) add_kind(pick_from(random_, kinds));
  }

  void add_kind(FaultKind kind) {
    if (!row_of(kind).hunted.occurs_in_phases) return faults_.add(kind);
    for (const FaultPhase& phase : phases_) {
      if (random_.chance(0.75)) faults_.add(kind, &phase);
    }
  }

  void ask(Duration at, std::uint32_t node, Verb verb, std::int32_t key) {
    operations_.push_back({.at = at, .client = node, .what = {verb, {key}}, .is_for_node = true});
  }

  void ask_every_node(std::uint32_t per_node, std::int32_t keys) {
    const FaultPhase& phase = phases_.back();
    for (std::uint32_t i = 0; i < per_node * test_.nodes; ++i) {
      const Verb verb = random_.chance(0.5)   ? Verb::read
                        : random_.chance(0.8) ? Verb::write
                                              : Verb::cas;
      const Duration at = phase.begin + share_of(phase.length, random_.unit());
      ask(at, i % test_.nodes, verb, static_cast<std::int32_t>(random_.below(keys)));
    }
  }

  // Each value is written once, so that a read tells which write it saw. Every key is read last.
  void list_load(std::int32_t keys) {
    for (std::int32_t key = 0; key < keys; ++key) {
      ask(end_ + 2 * unit_, key % test_.nodes, Verb::read, key);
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
  }

  // A phase lasts two units on average. The rate is rounded, because a flag states it.
  void generate_load(std::uint32_t per_node, std::int32_t keys) {
    test_.rate = std::ceil(100 * per_node * test_.nodes / seconds_of(2 * unit_)) / 100;
    test_.time_limit = std::chrono::ceil<seconds>(end_ + unit_);
    if (has_keys(test_.workload)) test_.keys = keys;
  }

  // The changes of the check can repair a lost value before the final reads, so half of those tests
  // omit it.
  void expect_recovery() {
    const auto& serving = plan_.time_scale->serving_nodes;
    const auto found = serving.find(test_.nodes);
    if (found == serving.end() || found->second == 0 || !must_recover(plan_, test_)) return;
    if (has_final_reads(test_.workload) && random_.chance(0.5)) return;
    test_.expected_recovery = {recovery_wait(plan_, end_), found->second};
  }

  const HuntPlan& plan_;
  Duration unit_;
  Random random_;
  HuntCase test_;
  FaultGenerator faults_;
  std::vector<FaultPhase> phases_;
  Duration end_{};  // of the last phase
  std::vector<TimedOperation> operations_;
  double hold_share_ = 0;
  bool has_bridges_ = false;
  std::optional<FaultKind> crash_;  // the kind that each phase has
};

}  // namespace

HuntCase draw_case(const HuntPlan& plan, std::uint64_t number) {
  HuntCase test = is_long_test(plan, number) ? LongDrawing(plan, number).run()
                                             : ShortDrawing(plan, number).run();
  replace_kills_beside_disk_errors(test.scenario);
  expect_reads(plan, test);
  return test;
}

}  // namespace bruit::workbench

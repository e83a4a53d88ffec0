#include "bruit/search/subjects/cluster_subject.h"

#include <algorithm>
#include <chrono>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "bruit/basics/sort_by.h"
#include "bruit/search/aims/opening.h"
#include "bruit/search/aims/segment_moments.h"
#include "bruit/search/draw_faults.h"
#include "bruit/workbench/faults/disk_faults.h"
#include "bruit/workbench/faults/has_fault.h"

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
// A fault adds so many changes while it lasts, and at most `keys_per_fault` in all.
constexpr std::uint32_t changes_of_fault = 4;
constexpr std::uint32_t keys_per_fault = 32;
// Names that are random, as those of temporary files, give new groups without end.
constexpr std::size_t call_groups_max = 200;

// A client of a node that is down waits for seconds, so the load of the opening is thin.
constexpr double opening_rate = 2;
constexpr std::uint32_t opening_nodes = 3;
constexpr std::uint32_t opening_clients_per_node = 4;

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

bool has_crashing_pilots(const HuntPlan& plan) {
  return std::ranges::any_of(plan.faults, strikes_disk);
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

// From a crash until the nodes can be expected to serve again.
Duration restart_wait(const HuntPlan& plan) {
  return std::max(restart_wait_min, restart_units * time_unit(plan));
}

// Reads the changes back from `at` on, and ends the test then.
void add_reads(HuntCase& test, Duration at) {
  auto& operations = *test.scenario.operations;
  Duration next = std::chrono::ceil<std::chrono::milliseconds>(at);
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

class ListedRecovery final : public Recovery {
 public:
  ListedRecovery(const HuntPlan& plan, const Pilot& pilot, HuntCase& test, std::uint32_t host,
                 Random& random)
      : plan_(plan),
        test_(test),
        load_end_(pilot.load_length),
        host_(host),
        random_(random),
        next_key_(static_cast<std::int32_t>(pilot.changes + keys_per_fault * test.aims.size())) {}

  void load_during(Duration from, Duration to) override {
    const Duration end = std::max(from, std::min(to, load_end_));
    std::erase_if(*test_.scenario.operations, [end](const auto& each) { return each.at >= end; });
    add_changes(from + aged_change_gap,
                std::min<std::size_t>((to - from) / aged_change_gap, changes_of_fault));
    sort_by(*test_.scenario.operations, &TimedOperation::at);
  }

  Duration load_after_crash(Duration restarted) override {
    return add_changes(ready_after(restarted), changes_of_fault) + time_unit(plan_);
  }

  // The crash comes either before work in the background can repair the damage, or after a program
  // that has exited is back.
  Duration load_after_disk_fault(Duration end) override {
    Duration last = add_changes(end + aged_change_gap, pick_from(random_, {2U, 8U}));
    if (random_.chance(0.5)) last = add_changes(last + restart_wait(plan_), 2);
    return last + time_unit(plan_);
  }

  // A crash during the first start precedes all changes.
  void check(Duration end) override {
    Duration ready = ready_after(end);
    if (test_.scenario.operations->empty()) ready = load_after_crash(end);
    add_reads(test_, ready);
  }

 private:
  Duration ready_after(Duration restarted) const {
    return restarted - time_unit(plan_) + restart_wait(plan_);
  }

  // Returns the time at which one more change would follow.
  Duration add_changes(Duration at, std::size_t count) {
    at = std::chrono::ceil<std::chrono::milliseconds>(at);
    for (; count > 0; --count, at += aged_change_gap) {
      test_.scenario.operations->push_back({.at = at,
                                            .client = host_,
                                            .what = change_of(test_.workload, next_key_++),
                                            .is_for_node = true});
    }
    return at;
  }

  const HuntPlan& plan_;
  HuntCase& test_;
  Duration load_end_;  // Only the reads of the pilot follow it.
  std::uint32_t host_;
  Random& random_;
  std::int32_t next_key_;  // No earlier change has it.
};

// A load that is generated only has to outlast the faults.
class GeneratedRecovery final : public Recovery {
 public:
  GeneratedRecovery(const HuntPlan& plan, HuntCase& test) : plan_(plan), test_(test) {}

  void load_during(Duration /*from*/, Duration /*to*/) override {}
  Duration load_after_crash(Duration restarted) override { return restarted + restart_wait(plan_); }
  Duration load_after_disk_fault(Duration end) override { return load_after_crash(end); }
  void check(Duration end) override {
    test_.time_limit = std::chrono::ceil<std::chrono::seconds>(end + restart_wait(plan_));
    test_.expected_reads.reset();
    expect_reads(plan_, test_);
  }

 private:
  const HuntPlan& plan_;
  HuntCase& test_;
};

class ClusterSubject final : public SearchSubject {
 public:
  using SearchSubject::SearchSubject;

  // Random tests hardly ever meet a sync, so a search of nothing else has few of them. A finding
  // that needs both a kill and a power cut is harder to read, so the single faults get two rounds
  // first.
  RoundShape round_shape() const override {
    constexpr std::size_t interleaved_for_disks = 3;
    return {.filled_size = cluster_round_size,
            .interleaved = plan().strikes_only_disks() ? interleaved_for_disks : cluster_round_size,
            .first_round_with_killed_syncs = 2,
            .has_late_opening = true,
            .second_faults = 1};
  }

  bool needs_time_scale() const override { return plan().can_aim(); }

  bool has_pilots() const override {
    return plan().can_aim() && plan().workload != Workload::echo &&
           (has_crashing_pilots(plan()) || (plan().has_servers && !plan().faults.empty()));
  }

  bool has_aged_pilots() const override {
    return has_pilots() && plan().has_directories && has_crashing_pilots(plan());
  }

  std::uint64_t pilot_number(std::uint64_t round) const override {
    return number_in_round(round, 1);
  }

  // The pilot of the opening has a generated load, whose changes no test can read back.
  bool is_target(const HuntCase& pilot) const override {
    return pilot.scenario.operations.has_value();
  }

  HuntCase draw_pilot(std::uint64_t number) const override {
    return draw_cluster_pilot(plan(), number);
  }

  HuntCase draw_pilot_for(const Aim& aim, std::uint64_t number) const override {
    return draw_cluster_pilot(plan(), number, {aim.changes, aim.site.is_in_first_start()});
  }

  bool is_fragile(const TestOutcome& /*pilot*/) const override { return false; }

  // Only the restarts follow the pilot's own crash. A pilot that starts anew serves only for that
  // start, because the others are cheaper.
  Pilot survey(const HuntCase& test, const Observations& seen) const override {
    const auto& [faults, operations] = test.scenario;
    if (!operations) {
      Pilot opening = blank_pilot(test, test.time_limit);
      add_opening_moments(opening, seen.packets);
      return opening;
    }
    const Duration crash = faults.empty() ? burst_count * test.request_timeout.value()
                                          : faults.at(faults.size() - test.nodes - 1).at;
    const Duration restart = faults.empty() ? Duration::max() : faults.back().at;
    const Duration first_change = operations->front().at;
    const bool starts_anew = has_fault<WipeDisk>(test.scenario);
    Pilot pilot = blank_pilot(test, crash);
    pilot.changes = static_cast<std::uint32_t>(
        std::ranges::lower_bound(*operations, crash, {}, &TimedOperation::at) -
        operations->begin());
    const auto phase_of = [&](Duration at, std::uint32_t) -> std::optional<std::string> {
      if (starts_anew)
        return at < first_change ? std::optional(std::string(first_start_phase)) : std::nullopt;
      if (at < crash) return "load";
      if (at > restart && at < crash + restart_wait(plan())) return "restart";
      return std::nullopt;
    };
    add_disk_moments(pilot, seen, phase_of, call_groups_max);
    if (starts_anew) return pilot;
    add_replies(pilot, seen);
    if (plan().has_servers && pilot.changes == young_changes) {
      add_packet_moments(pilot, seen, pilot.services);
      add_segment_moments(pilot, seen, pilot.services);
    }
    return pilot;
  }

  // Short tests find most bugs of a node at a fraction of the cost, so its opening follows the
  // first round. The start of a server costs so much that this gains nothing.
  std::optional<Pilot> pilot_of_opening(const Pilot* latest, std::uint64_t round) const override {
    if (latest != nullptr) return *latest;
    if (!plan().can_aim() || round != (plan().has_servers ? 0 : 1)) return std::nullopt;
    HuntCase test = blank_case(plan(), std::min(plan().nodes_most, opening_nodes));
    test.seed = Random(plan().seed, first_aimed_stream - 1).below(aimed_seeds);
    test.clients = opening_clients_per_node * test.nodes;
    test.rate = opening_rate;
    test.warm_up = short_warm_up(plan());
    test.time_limit = restart_wait(plan());
    Pilot pilot = blank_pilot(test, test.time_limit);
    add_opening_moments(pilot, {});
    return pilot;
  }

  std::unique_ptr<Recovery> recovery(const Pilot& pilot, HuntCase& test, std::uint32_t host,
                                     Random& random) const override {
    if (!test.scenario.operations) return std::make_unique<GeneratedRecovery>(plan(), test);
    return std::make_unique<ListedRecovery>(plan(), pilot, test, host, random);
  }

  std::optional<HuntCase> blind_test(const HuntCase& /*pilot*/) const override {
    return std::nullopt;
  }

 private:
  static Pilot blank_pilot(const HuntCase& test, Duration load_length) {
    return {.test = test,
            .services = std::vector(test.nodes, std::string(cluster_service)),
            .load_length = load_length};
  }

  // A node that acknowledges a change before it is durable loses it only if it crashes within a
  // fraction of a millisecond.
  static void add_replies(Pilot& pilot, const Observations& seen) {
    std::optional<Duration> previous;
    for (const Success& success : seen.clients.successes) {
      if (success.completed >= pilot.load_length) break;
      if (std::exchange(previous, success.completed) == success.completed) continue;
      pilot.moments[{StrikePlace::reply, std::string(cluster_service)}].push_back(
          {.at = success.completed + strike_margin, .hosts = {success.node}});
    }
  }
};

}  // namespace

HuntCase draw_cluster_pilot(const HuntPlan& plan, std::uint64_t number, PilotShape shape) {
  Random random(plan.seed, first_aimed_stream + number);
  // Each node multiplies the cost of a change, and one node ages as several do.
  const std::uint32_t nodes = shape.changes < aged_changes.back() ? pick_from(random, {1U, 3U}) : 1;
  HuntCase test = blank_case(plan, std::min(plan.nodes_most, nodes));
  test.seed = random.below(aimed_seeds);
  test.stage = shape.changes == young_changes ? SearchStage::pilot : SearchStage::aged_pilot;
  test.syncs_first = plan.syncs_first;  // It also makes the nodes' own syncs take time.
  test.clients = burst_changes * test.nodes;
  test.warm_up = 2 * time_unit(plan);
  test.request_timeout = client_patience(plan);
  test.scenario.operations.emplace();
  auto& faults = test.scenario.faults;
  const auto restart_all = [&](Duration at, Kill crash, Duration outage, bool wipes) {
    for (crash.node = 0; crash.node < test.nodes; ++crash.node) {
      faults.push_back({at, crash});
      if (wipes) faults.push_back({at, WipeDisk{crash.node}});
    }
    for (std::uint32_t node = 0; node < test.nodes; ++node) {
      faults.push_back({at + outage, Restart{node}});
    }
  };
  if (shape.starts_anew) restart_all({}, {}, {}, /*wipes=*/true);
  const Duration begin = shape.starts_anew ? restart_wait(plan) : Duration();
  const Duration end = shape.changes == young_changes
                           ? send_bursts(test, begin, random)
                           : send_stream(test, begin, shape.changes, random);
  if (has_crashing_pilots(plan)) {
    restart_all(end, draw_pilot_crash(plan, random), time_unit(plan), /*wipes=*/false);
  }
  add_reads(test, end + restart_wait(plan));
  expect_reads(plan, test);
  return test;
}

HuntPlan plan_like(HuntPlan plan, const HuntCase& aimed) {
  plan.nodes_most = aimed.nodes;
  plan.has_fixed_node_count = true;
  if (!aimed.aims.empty() && !has_fault<Kill, SetDisk>(aimed.scenario)) {
    plan.faults = {aimed.aims.front().kind};
    return plan;
  }
  plan.faults = {has_power_cut(aimed.scenario) ? FaultKind::power_cut : FaultKind::kill};
  for (const FaultKind kind : disk_kinds) {
    const auto is_of_kind = [&](const TimedFault& timed) {
      return is_of_disk_kind(timed.fault, kind);
    };
    if (std::ranges::any_of(aimed.scenario.faults, is_of_kind)) plan.faults.push_back(kind);
  }
  if (crash_kinds_of(plan).size() > 1) std::erase(plan.faults, FaultKind::power_cut);
  return plan;
}

std::unique_ptr<SearchSubject> make_cluster_subject(const HuntPlan& plan) {
  return std::make_unique<ClusterSubject>(plan);
}

}  // namespace bruit::workbench

#include "bruit/simulator/time_needed.h"

#include <algorithm>
#include <chrono>
#include <memory>
#include <utility>

#include "bruit/core/roster/node.h"
#include "bruit/core/strategies/grid_tree.h"
#include "bruit/core/strategies/rounds/layout.h"
#include "bruit/core/timing.h"
#include "bruit/simulator/invariants/membership.h"
#include "bruit/simulator/members/cluster_options.h"
#include "bruit/workbench/network/latency_matrix.h"
#include "bruit/workbench/network/latency_replay.h"

namespace bruit::workbench {
namespace {

// Far beyond any use, and far from where nanoseconds overflow.
constexpr Duration longest = std::chrono::hours(24 * 365);

// What few messages exceed.
Duration late_hop(const LatencyModel& model) {
  switch (model.distribution) {
    case LatencyDistribution::constant:
      return model.mean;
    case LatencyDistribution::uniform:
      return 2 * model.mean;
    case LatencyDistribution::exponential:
      return 5 * model.mean;
  }
  return model.mean;
}

Duration times(std::int64_t hops, Duration hop) {
  return hops > 0 && hop > longest / hops ? longest : hops * hop;
}

Duration late_hop(const TestOptions& test) {
  if (test.environment.latency_replay != nullptr) return test.environment.latency_replay->longest;
  if (test.environment.latency_matrix == nullptr) {
    return late_hop(LatencyModel{test.environment.latency_distribution, test.environment.latency}) +
           (test.environment.regions > 1 ? test.environment.region_latency : Duration{});
  }
  Duration hop{};
  for (const LatencyModel& model : test.environment.latency_matrix->models) {
    hop = std::max(hop, late_hop(model));
  }
  return hop;
}

// What the roster adds to the messages per second of an idle node (core/roster/node.h): renewals,
// more frequent sweeps, and the dials of two seeds and of one removed member. While a renewal is in
// flight, each of these messages may cause a request for the roster and its reply.
double roster_rate(const ClusterOptions& cluster) {
  const auto rate_of = [](Duration interval) { return std::chrono::duration<double>(1) / interval; };
  const double renewals = rate_of(cluster.remove_after / core::roster::renewals_per_removal);
  const double sweeps = rate_of(cluster.remove_after / core::roster::sweeps_per_removal);
  const double dials = std::max(renewals, rate_of(core::roster::dial_interval_max));
  const auto peers = static_cast<double>(cluster.machines.size() - 1);
  return 3 * (peers * renewals + 2 * sweeps + 3 * dials);
}

// Members that start together renew together. If the run is long enough for a renewal, all its
// messages can fall into an idle time that is too short for the rate to cover them.
void allow_roster(const SimulationOptions& options, Expectations& expectations) {
  const ClusterOptions cluster = cluster_options(options.test, options.strategy.rounds);
  expectations.idle_rate = expectations.idle_rate.value_or(0) + roster_rate(cluster);
  const Duration interval = cluster.remove_after / core::roster::renewals_per_removal;
  if (interval <= options.test.load.time_limit + with_recovery(options).load.recovery) {
    expectations.check_ups += 3 * (cluster.machines.size() - 1);
  }
}

// The keys have a sweep of their own, which is a probe and its receipt.
void allow_keys(const SimulationOptions& options, Expectations& expectations) {
  const ClusterOptions cluster = cluster_options(options.test, options.strategy.rounds);
  Duration interval = cluster.remove_after / core::roster::sweeps_per_removal;
  for (const ClusterOptions::Machine& machine : cluster.machines) {
    interval = std::min(interval, core::sweep_interval_of(machine.rounds));
  }
  expectations.idle_rate =
      expectations.idle_rate.value_or(0) + 2 / std::chrono::duration<double>(interval).count();
}

// A member that misses an entry, because another message has overtaken it, requests the entry. It
// may first have to wait for a timeout after its previous request.
Duration time_of_repair(const TestOptions& test) {
  return times(4, late_hop(test)) + core::timing::timeout_slack;
}

// Counts the messages between nodes that are sent during the load.
class LoadTraffic final : public EventLog {
 public:
  explicit LoadTraffic(Duration time_limit) : time_limit_(time_limit) {}

  void on_load(Time now) override { ends_at_ = now + time_limit_; }
  void on_sent(const Packet& packet) override {
    if (packet.source.is_node() && packet.destination.is_node() && packet.sent_at < ends_at_) {
      ++messages_;
    }
  }
  double per_second() const {
    return messages_ / std::chrono::duration<double>(time_limit_).count();
  }

 private:
  Duration time_limit_;
  Time ends_at_ = Time::min();
  double messages_ = 0;
};

// Runs the same test without faults and without a queue, to learn the steady traffic.
bool has_ample_capacity(SimulationOptions options) {
  TestOptions& test = options.test;
  const std::uint32_t capacity = std::exchange(test.environment.capacity, 0);
  Scenario calm{
      .faults = {},
      .operations = test.faults.scenario ? test.faults.scenario->operations : std::nullopt};
  // A fault that changes nothing keeps an open cluster open.
  if (is_open_cluster(test)) calm.faults.push_back({{}, StepClock{}});
  test.faults.scenario = std::make_shared<const Scenario>(std::move(calm));
  options.only_invariants = true;
  LoadTraffic traffic(test.load.time_limit);
  simulate(options, &traffic);
  return capacity >= ample_capacity(traffic.per_second(), test.load.nodes.size());
}

}  // namespace

Duration longest_way(const SimulationOptions& options) {
  const core::StrategyOptions& strategy = options.strategy;
  const auto count = static_cast<std::uint32_t>(options.test.load.nodes.size());
  const Duration hop = late_hop(options.test);
  // A link that hears nothing for so long holds new values back until there is an answer
  // (reliable_link.h).
  const Duration acknowledged_hop = 2 * hop > strategy.retry.longest ? 3 * hop : hop;
  // From its origin to the root of the tree, and from there to the farthest node.
  const auto tree_hops = [&] { return 1 + core::GridTree(count).depth(core::NodeId{0}); };
  switch (strategy.kind) {
    case core::StrategyKind::flood:
      return hop;
    case core::StrategyKind::reliable_flood:
      return acknowledged_hop;
    case core::StrategyKind::tree:
      return times(tree_hops(), acknowledged_hop);
    case core::StrategyKind::batched_tree:
      return times(tree_hops(), acknowledged_hop + std::min(longest, strategy.flush_interval));
    case core::StrategyKind::rounds:
      break;
  }
  const std::uint32_t peers = std::max(1U, count - 1);
  const core::Layout layout(count, std::min(strategy.rounds.fan_out, peers));
  return std::max(std::min(longest, strategy.rounds.budget.worst), times(2 * layout.depth(), hop));
}

Duration recovery_needed(const SimulationOptions& options) {
  // What was lost in the last moment is sent again, and may take as long once more.
  return 2 * longest_way(options) + std::min(longest, options.strategy.retry.longest);
}

TestOptions with_recovery(const SimulationOptions& options) {
  TestOptions test = options.test;
  if (test.load.recovery == quiet_period) {
    test.load.recovery = std::max(quiet_period, recovery_needed(options));
  }
  return test;
}

Expectations with_silence(const SimulationOptions& options) {
  const Duration usual = Expectations{}.silence;
  Expectations expectations = options.expectations;
  if (expectations.silence == usual) {
    expectations.silence = std::max(usual, 4 * longest_way(options));
  }
  if (!expectations.idle_rate && options.has_sweep()) {
    // A sweep is a request and a reply. If latencies vary, a late reply may cause a second pair.
    const TestOptions& test = options.test;
    const bool varies = test.environment.latency_distribution != LatencyDistribution::constant ||
                        test.environment.latency_matrix != nullptr ||
                        test.environment.latency_replay != nullptr;
    const std::chrono::duration<double> interval = core::sweep_interval_of(options.strategy.rounds);
    expectations.idle_rate = (varies ? 4 : 2) / interval.count();
    if (test.load.keys) allow_keys(options, expectations);
    if (is_open_cluster(test)) allow_roster(options, expectations);
  }
  return expectations;
}

Expectations expectations_of(const SimulationOptions& options) {
  Expectations expectations = with_silence(options);
  expectations.retention = options.strategy.rounds.retention;
  if (options.has_sweep()) {
    expectations.late_value = 2 * std::min(longest, options.strategy.rounds.budget.worst);
    expectations.has_ample_capacity =
        options.test.environment.capacity > 0 && !expectations.drain && has_ample_capacity(options);
    if (!expectations.calm_latency && options.test.environment.capacity == 0) {
      expectations.calm_latency = longest_way(options) + time_of_repair(options.test);
    }
  }
  return expectations;
}

Duration sweep_bound(const SimulationOptions& options) {
  if (!options.has_sweep()) return {};
  const auto count = static_cast<std::uint32_t>(options.test.load.nodes.size());
  // Every link works after the last fault, so the diameter is 1.
  return std::min(longest, core::convergence_bound(options.strategy.rounds, count, 1));
}

void wait_for_sweep(const SimulationOptions& options, const Invariants& invariants,
                    const SimulatedHost& host, Engine& engine) {
  const bool is_open = is_open_cluster(options.test);
  Duration bound = sweep_bound(options);
  if (is_open) bound += cluster_options(options.test, options.strategy.rounds).remove_after;
  engine.extend_recovery(bound, [&invariants, &host, &engine, is_open] {
    return invariants.has_converged() &&
           !(is_open && check_membership(host.statistics().rosters, engine.options().load.nodes));
  });
}

}  // namespace bruit::workbench

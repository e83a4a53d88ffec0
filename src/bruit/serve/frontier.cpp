#include "bruit/serve/frontier.h"

#include <algorithm>
#include <array>
#include <boost/json/array.hpp>
#include <boost/json/object.hpp>
#include <boost/json/serialize.hpp>
#include <chrono>
#include <cmath>
#include <memory>
#include <span>
#include <vector>

#include "bruit/core/make_strategy.h"
#include "bruit/serve/live_request.h"
#include "bruit/simulator/sweep/lower_bound.h"
#include "bruit/workbench/faults/scenario.h"

namespace bruit::serve {
namespace {

namespace json = boost::json;
using namespace workbench;
using core::StrategyKind;

using Milliseconds = std::chrono::duration<double, std::milli>;

// Settings grow with the latency of the network: a strategy cannot be quicker than a hop.
constexpr std::array budgets_in_hops = {1.05, 2.2, 3.0, 4.0, 6.0, 10.0, 20.0};
constexpr std::array batch_timeouts_in_hops = {0.25, 0.5, 1.0, 2.0, 3.5};
constexpr double bound_from_hops = 1;
constexpr int bound_points = 80;

Duration hop_of(const TestOptions& test) {
  return std::max<Duration>(test.environment.latency, std::chrono::milliseconds(1));
}

Duration times(Duration duration, double factor) {
  return std::chrono::duration_cast<Duration>(duration * factor);
}

// Returns the multiples `hops` of one hop. On a fast network the series continues up to `reach`, so
// that the curves cover the deadlines that the page offers.
std::vector<Duration> series_of_settings(const TestOptions& test, std::span<const double> hops,
                                         Duration reach) {
  std::vector<Duration> values;
  for (const double count : hops) values.push_back(times(hop_of(test), count));
  while (values.back() < reach) values.push_back(times(values.back(), 2.5));
  return values;
}

std::vector<Duration> budgets_of(const TestOptions& test) {
  return series_of_settings(test, budgets_in_hops, std::chrono::milliseconds(700));
}

// Messages an operation, about: half of the operations are broadcasts.
double expected_cost(StrategyKind kind, double nodes) {
  switch (kind) {
    case StrategyKind::flood:
      return nodes * nodes / 2;
    case StrategyKind::reliable_flood:
      return nodes * nodes;
    case StrategyKind::tree:
    case StrategyKind::batched_tree:
    case StrategyKind::rounds:
      break;
  }
  return nodes;
}

// Long enough for the longest rounds to repeat, short enough for some 50,000 messages.
Duration load_for(const SimulationOptions& options) {
  const double cost =
      expected_cost(options.strategy.kind, static_cast<double>(options.test.load.nodes.size()));
  const double operations = std::clamp(50'000 / cost, 50.0, 1'500.0);
  const std::chrono::duration<double> seconds(
      std::min(operations / options.test.load.rate, live_seconds_max));
  return std::chrono::duration_cast<Duration>(seconds);
}

struct Setting {
  SimulationOptions options;
  std::optional<Duration> value;
};

std::vector<Setting> settings_of(SimulationOptions options) {
  options.test.faults.kinds.clear();
  options.test.faults.scenario = std::make_shared<const Scenario>();
  options.test.load.time_limit = load_for(options);
  std::vector<Setting> settings;
  const auto add = [&](std::optional<Duration> value) { settings.push_back({options, value}); };
  if (options.strategy.kind == StrategyKind::rounds) {
    for (const Duration worst : budgets_of(options.test)) {
      options.strategy.rounds.budget = {.worst = worst, .median = worst};
      add(worst);
    }
  } else if (options.strategy.kind == StrategyKind::batched_tree) {
    for (const Duration timeout :
         series_of_settings(options.test, batch_timeouts_in_hops, std::chrono::milliseconds(100))) {
      options.strategy.flush_interval = timeout;
      add(options.strategy.flush_interval);
    }
  } else {
    add(std::nullopt);
  }
  return settings;
}

// Of a message that may be quicker than the mean nothing of the kind holds.
json::array bound_of(const TestOptions& test) {
  if (test.environment.latency_distribution != LatencyDistribution::constant) return {};
  const BroadcastLoad load{.nodes = static_cast<std::uint32_t>(test.load.nodes.size()),
                           .operations_per_second = test.load.rate,
                           .latency = test.environment.latency};
  const double bound_to_hops = 1.25 * Milliseconds(budgets_of(test).back()) / hop_of(test);
  json::array points;
  for (int i = 0; i <= bound_points; ++i) {
    const double part = static_cast<double>(i) / bound_points;
    const Duration within =
        times(hop_of(test), bound_from_hops * std::pow(bound_to_hops / bound_from_hops, part));
    if (const auto cost = lower_bound(load, within)) {
      points.push_back(
          json::object{{"latency_ms", Milliseconds(within).count()}, {"msgs_per_op", *cost}});
    }
  }
  return points;
}

}  // namespace

std::string run_frontier(const SimulationOptions& options) {
  json::array points;
  for (const auto& [setting, value] : settings_of(options)) {
    const SimulationResult result = simulate(setting);
    if (!result.propagation || result.operations == 0) continue;
    json::object point{{"latency_ms", Milliseconds(result.propagation->back()).count()},
                       {"msgs_per_op", static_cast<double>(result.net.servers.msg_count) /
                                           static_cast<double>(result.operations)}};
    if (value) point["setting_ms"] = Milliseconds(*value).count();
    points.push_back(std::move(point));
  }
  return json::serialize(json::object{{"strategy", core::to_string(options.strategy.kind)},
                                      {"points", std::move(points)},
                                      {"bound", bound_of(options.test)}});
}

}  // namespace bruit::serve

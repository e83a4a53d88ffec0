#include "bruit/serve/live_request.h"

#include <fmt/format.h>

#include <algorithm>
#include <boost/json/object.hpp>
#include <boost/json/serialize.hpp>
#include <chrono>
#include <cmath>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "bruit/checkers/history/cluster.h"
#include "bruit/core/make_strategy.h"
#include "bruit/maelstrom/json.h"
#include "bruit/serve/own_faults.h"
#include "bruit/workbench/faults/fault_generator.h"
#include "bruit/workbench/faults/fault_kinds.h"
#include "bruit/workbench/faults/scenario_text.h"

namespace bruit::serve {
namespace {

namespace json = boost::json;
using namespace workbench;

class Reader {
 public:
  explicit Reader(const json::object& members) : members_(members) {}

  double number(std::string_view name, double otherwise, double least, double most) {
    const auto* value = find(name);
    if (value == nullptr) return otherwise;
    const double number = value->is_number() ? value->to_number<double>() : std::nan("");
    if (!(number >= least && number <= most)) {
      throw LiveRequestError(fmt::format("\"{}\": expected a number from {} to {}, found {}", name,
                                         least, most, json::serialize(*value)));
    }
    return number;
  }
  std::uint64_t integer(std::string_view name, std::uint64_t otherwise, double least, double most) {
    const double value = number(name, static_cast<double>(otherwise), least, most);
    if (value != std::floor(value)) {
      throw LiveRequestError(fmt::format("\"{}\": expected a whole number, found {}", name, value));
    }
    return static_cast<std::uint64_t>(value);
  }
  Duration milliseconds(std::string_view name, Duration otherwise, double least) {
    constexpr double day = 86'400'000;
    const std::chrono::duration<double, std::milli> usual = otherwise;
    return std::chrono::round<Duration>(
        std::chrono::duration<double, std::milli>(number(name, usual.count(), least, day)));
  }
  std::string text(std::string_view name, std::string_view otherwise) {
    const auto* value = find(name);
    if (value == nullptr) return std::string(otherwise);
    if (!value->is_string()) {
      throw LiveRequestError(
          fmt::format("\"{}\": expected a string, found {}", name, json::serialize(*value)));
    }
    return std::string(value->get_string());
  }
  std::vector<std::string> texts(std::string_view name) {
    std::vector<std::string> all;
    const auto* value = find(name);
    if (value == nullptr) return all;
    const auto is_text = [](const json::value& item) { return item.is_string(); };
    if (!value->is_array() || !std::ranges::all_of(value->get_array(), is_text)) {
      throw LiveRequestError(fmt::format("\"{}\": expected a list of strings, found {}", name,
                                         json::serialize(*value)));
    }
    for (const json::value& item : value->get_array()) all.emplace_back(item.get_string());
    return all;
  }
  // One of the names that `parse` knows.
  template <typename Parse>
  auto choice(std::string_view name, std::string_view otherwise, std::string_view expected,
              Parse parse) {
    const std::string chosen = text(name, otherwise);
    const auto value = parse(chosen);
    if (!value) {
      throw LiveRequestError(
          fmt::format("\"{}\": expected {}, found \"{}\"", name, expected, chosen));
    }
    return *value;
  }
  bool has(std::string_view name) const { return members_.contains(name); }
  void refuse_others() const {
    for (const auto& member : members_) {
      if (const std::string key(member.key()); !asked_.contains(key)) {
        throw LiveRequestError(fmt::format("\"{}\" is not a known field", key));
      }
    }
  }

 private:
  const json::value* find(std::string_view name) {
    asked_.emplace(name);
    return members_.if_contains(name);
  }

  const json::object& members_;
  std::set<std::string> asked_;
};

void refuse_unsupported(const Scenario& scenario) {
  const auto is_of_disk = [](const TimedFault& timed) {
    const FaultHosts hosts = row_of(timed.fault).hosts;
    return hosts == FaultHosts::journals || hosts == FaultHosts::directories;
  };
  if (std::ranges::any_of(scenario.faults, is_of_disk)) {
    throw LiveRequestError(
        fmt::format("\"schedule\": {} faults are not supported, because these nodes have no disks",
                    names_of_faults({FaultHosts::journals, FaultHosts::directories})));
  }
  if (needs_sandbox(scenario)) {
    throw LiveRequestError(fmt::format("\"schedule\": {} need a program. Use bruit test",
                                       names_of_faults({FaultHosts::sandbox})));
  }
  if (needs_open_cluster(scenario)) {
    throw LiveRequestError(
        "\"schedule\": the members of the live page are fixed. Use bruit sim for join, leave, "
        "remove, move, clock steps, suspend, snapshot, restore, revert and clone");
  }
}

// The options keep only the scenario, as they do under `bruit sim --schedule`.
void read_faults(Reader& reader, LiveRequest& request) {
  TestOptions& test = request.test;
  TestOptions random = test;
  const std::string faults = reader.text("faults", "none");
  if (faults == "partition") {
    select_fault(FaultKind::partition, random.faults);
  } else if (faults == "chaos") {
    select_fault(FaultKind::partition, random.faults);
    random.faults.kinds.merge(chaos());
  } else if (faults != "none") {
    throw LiveRequestError(
        fmt::format("\"faults\": expected none, partition or chaos, found \"{}\"", faults));
  }
  const std::string schedule = reader.text("schedule", "");
  const ScenarioBounds bounds{.nodes = test.load.nodes,
                              .clients = test.load.concurrency,
                              .time_limit = test.load.time_limit};
  Scenario scenario;
  try {
    scenario = reader.has("schedule") ? parse_scenario(schedule, bounds) : generate_faults(random);
    request.omitted_faults = add_own_faults(reader.texts("own_faults"), test.load, scenario);
  } catch (const ScenarioError& error) {
    throw LiveRequestError(fmt::format("\"schedule\", {}", error.what()));
  }
  refuse_unsupported(scenario);
  const std::size_t operations = scenario.operations ? scenario.operations->size() : 0;
  if (static_cast<double>(operations) > live_operations_max) {
    throw LiveRequestError(fmt::format("\"schedule\": expected at most {} operations, found {}",
                                       live_operations_max, operations));
  }
  test.faults.scenario = std::make_shared<const Scenario>(std::move(scenario));
}

}  // namespace

LiveRequest parse_live_request(std::string_view text) {
  const auto parsed = maelstrom::read_json(text);
  if (const auto* error = std::get_if<maelstrom::JsonError>(&parsed)) {
    throw LiveRequestError("not JSON: " + error->text);
  }
  const auto* members = std::get<json::value>(parsed).if_object();
  if (members == nullptr) throw LiveRequestError("expected a JSON object");
  Reader reader(*members);
  LiveRequest options;
  TestOptions& test = options.test;
  const auto nodes = static_cast<std::uint32_t>(reader.integer("nodes", 25, 1, live_nodes_max));
  test.load.nodes = numbered_nodes(nodes);
  test.load.concurrency = nodes;
  test.load.rate = reader.number("rate", 100, 0.1, 10'000);
  // Who says nothing of the time has no more of it than the rate allows.
  const double seconds_max = live_operations_max / test.load.rate;
  const double seconds =
      reader.number("seconds", std::min(20.0, seconds_max), 0.1, live_seconds_max);
  if (seconds > seconds_max) {
    throw LiveRequestError(fmt::format("\"rate\" times \"seconds\": expected at most {} operations",
                                       live_operations_max));
  }
  test.load.time_limit =
      std::chrono::round<std::chrono::milliseconds>(std::chrono::duration<double>(seconds));
  test.environment.latency = reader.milliseconds("latency_ms", std::chrono::milliseconds(100), 0);
  if (test.environment.latency > longest_latency) {
    throw LiveRequestError("\"latency_ms\": expected at most an hour");
  }
  test.environment.latency_distribution =
      reader.choice("distribution", "constant", "constant, uniform or exponential",
                    [](const std::string& name) { return parse_latency_distribution(name); });
  test.environment.network =
      reader.choice("network", "ideal", "ideal or maelstrom",
                    [](const std::string& name) { return parse_network_model(name); });
  test.seed = reader.integer("seed", 1, 0, 9'007'199'254'740'991);  // what a script can count to
  core::StrategyOptions& strategy = options.strategy;
  strategy.kind =
      reader.choice("strategy", "rounds", "the name of a strategy, such as rounds or tree",
                    [](const std::string& name) { return core::parse_strategy(name); });
  auto& budget = strategy.rounds.budget;
  budget.worst = reader.milliseconds("max_latency_ms", budget.worst, 1);
  budget.median = reader.milliseconds("median_latency_ms", budget.median, 1);
  strategy.flush_interval = reader.milliseconds("flush_ms", strategy.flush_interval, 1);
  read_faults(reader, options);
  reader.refuse_others();
  return options;
}

}  // namespace bruit::serve

// Nodes that reach each other only through others, for as long as that lasts. Clients say next to
// nothing meanwhile, so no traffic repairs what a rule forgot.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <memory>
#include <numeric>
#include <ostream>
#include <string>
#include <vector>

#include "bruit/basics/random.h"
#include "bruit/simulator/simulation.h"
#include "bruit/workbench/faults/scenario_text.h"

namespace bruit::workbench::rounds_bridges_test {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

// What was not shared in that time between nodes that can reach each other; empty if all was.
std::string what_waits(std::uint32_t nodes, std::uint32_t fan_out, const std::string& schedule,
                       seconds limit) {
  SimulationOptions options;
  options.strategy.rounds.budget = {.worst = milliseconds(600), .median = milliseconds(400)};
  options.strategy.rounds.fan_out = fan_out;
  options.expectations.component_progress = limit;
  TestOptions& test = options.test;
  test.load.nodes = numbered_nodes(nodes);
  test.load.concurrency = nodes;
  test.environment.latency = milliseconds(100);
  test.load.time_limit = limit + seconds(185);
  test.faults.scenario = std::make_shared<const Scenario>(
      parse_scenario("scenario 1\n" + schedule, {.nodes = test.load.nodes,
                                                 .clients = test.load.concurrency,
                                                 .time_limit = test.load.time_limit}));
  const SimulationResult result = simulate(options);
  return result.invariants.told.empty() ? "" : result.invariants.told.front().what;
}

struct Bridge {
  const char* name;
  std::uint32_t nodes;
  std::uint32_t fan_out;
  const char* schedule;
};
std::ostream& operator<<(std::ostream& out, const Bridge& bridge) { return out << bridge.name; }

constexpr Bridge bridges[] = {
    // The root asks whom the layout has below a dead child: another dead one, and nobody asked
    // below that.
    {"TheOrphanOfAnOrphan", 8, 2,
     "1s client 0 broadcast\n100s kill n1\n100s kill n3\n101s client 0 broadcast\n"},
    {"AnOrphanThatOnlyOthersReach", 4, 2, "3s kill n1\n3s cut n0 <-> n3\n5s client 0 broadcast\n"},
    // Two trees touch at nodes that are no roots. Each node told the other, and neither answered.
    {"TreesThatTouchBelowTheirRoots", 4, 2,
     "3s cut n0 <-> n1,n3\n3s cut n1 <-> n2\n5s client 0 broadcast\n6s client 1 broadcast\n"},
    // Two nodes were sought in turn through two others, so each always through the same one.
    {"TwoSoughtThroughTwo", 5, 64,
     "3s cut n1,n2 <-> n0,n3,n4\n5s client 2 broadcast\n6s client 3 broadcast\n30s mend n2 <-> "
     "n3\n"},
    // Who was sought itself did not hear whom else to seek.
    {"ALine", 4, 64, "3s cut n0 <-> n2,n3\n3s cut n1 <-> n3\n5s client 0 broadcast\n"},
};

class EachBridge : public testing::TestWithParam<Bridge> {};
TEST_P(EachBridge, IsFound) {
  const Bridge& bridge = GetParam();
  EXPECT_EQ(what_waits(bridge.nodes, bridge.fan_out, bridge.schedule, seconds(115)), "");
}
INSTANTIATE_TEST_SUITE_P(, EachBridge, testing::ValuesIn(bridges),
                         [](const auto& bridge) { return bridge.param.name; });

// "n1,n4"
std::string names(std::vector<std::uint32_t> nodes) {
  std::sort(nodes.begin(), nodes.end());
  std::string text;
  for (const std::uint32_t node : nodes) text += (text.empty() ? "n" : ",n") + std::to_string(node);
  return text;
}

// A cluster is cut into halves, whatever the layout, and then one link heals. The sweep finds it at
// the latest.
TEST(OneLinkBetweenHalves, IsEnough) {
  for (const std::uint32_t nodes : {4, 5, 7, 10, 16}) {
    for (const std::uint32_t fan_out : {64, 2, 3}) {
      for (std::uint64_t seed = 0; seed < 8; ++seed) {
        Random random(seed, nodes);
        std::vector<std::uint32_t> order(nodes);
        std::iota(order.begin(), order.end(), 0U);
        for (std::size_t i = nodes - 1; i > 0; --i) std::swap(order[i], order[random.below(i + 1)]);
        const auto middle = order.begin() + nodes / 2;
        const std::vector<std::uint32_t> some(order.begin(), middle);
        const std::vector<std::uint32_t> others(middle, order.end());
        const std::string schedule = "3s cut " + names(some) + " <-> " + names(others) +
                                     "\n5s client " + std::to_string(some.back()) +
                                     " broadcast\n6s client " + std::to_string(others.back()) +
                                     " broadcast\n30s mend n" + std::to_string(some.front()) +
                                     " <-> n" + std::to_string(others.front()) + "\n";
        const auto bound = std::chrono::ceil<seconds>(core::convergence_bound({}, nodes, 1));
        EXPECT_EQ(what_waits(nodes, fan_out, schedule, bound), "")
            << nodes << " nodes, fan-out " << fan_out << "\n"
            << schedule;
      }
    }
  }
}

}  // namespace
}  // namespace bruit::workbench::rounds_bridges_test

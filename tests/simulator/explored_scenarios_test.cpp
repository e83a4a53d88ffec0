// Patterns that the explorer found once, replayed: schedules of scenarios/, as `bruit explore`
// wrote them. Each says in its comments what happened.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fstream>
#include <memory>
#include <ostream>
#include <sstream>
#include <string>

#include "bruit/simulator/explore.h"
#include "bruit/workbench/faults/scenario_text.h"
#include "places.h"

namespace bruit::workbench::explored_scenarios_test {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

constexpr core::Budget budget_of_3d{.worst = milliseconds(600), .median = milliseconds(400)};
constexpr core::Budget budget_of_3e{.worst = seconds(2), .median = seconds(1)};

struct Explored {
  const char* file;
  std::uint32_t nodes;
  seconds time_limit;
  bool journals = false;
  core::Budget budget = budget_of_3d;
  std::uint32_t fan_out = core::RoundsOptions{}.fan_out;
};

std::ostream& operator<<(std::ostream& out, const Explored& explored) {
  return out << explored.file;
}

// rounds, 100 ms.
constexpr Explored explored[] = {
    // A message that was written for a former life must not count as knowledge of this one.
    {"former-life-2-nodes.txt", 2, seconds(32)},
    {"former-life-3-nodes.txt", 3, seconds(32)},
    // The root and another node restart while the cluster is quiet.
    {"root-and-another-3-nodes.txt", 3, seconds(43)},
    // A node that has just moved below another does not notice for a whole lease that it died.
    {"guest-of-a-dead-life-3-nodes.txt", 3, seconds(43)},
    // The same for who stood in for the root during a long cut.
    {"guest-of-a-root-that-died-3-nodes.txt", 3, seconds(242)},
    // What a freeze of ten seconds delayed is taken for the usual round trip.
    {"cut-after-a-thaw-3-nodes.txt", 3, seconds(92)},
    // It is owed to the parent by name, and no message names it.
    {"journal-that-nobody-compares-3-nodes.txt", 3, seconds(41), true},
    // The first round trip of a life must not be as long as a freeze.
    {"frozen-after-a-restart-2-nodes.txt", 2, seconds(390)},
    {"frozen-after-the-start-3-nodes.txt", 3, seconds(660)},
    // A parent asks again and again, and hears no answer. Its child heard it, and was content.
    {"parent-that-hears-no-answer-3-nodes.txt", 3, seconds(442)},
    {"parent-that-hears-nobody-3-nodes.txt", 3, seconds(273)},
    // Nobody missed a root that had died with a message lost.
    {"root-that-died-after-a-loss-3-nodes.txt", 3, seconds(233)},
    {"root-that-dies-before-a-heal-3-nodes.txt", 3, seconds(422)},
    // A child that nobody knows any more asks for its place when all should be silent.
    {"guest-of-a-restarted-root-3-nodes.txt", 3, seconds(275), false, budget_of_3e},
    // A held message of a dead life replaces the living one, and the answer to it is lost.
    {"dead-life-replaces-the-living-2-nodes.txt", 2, seconds(260), false, budget_of_3e},
    // A root has others sought through a child that has long left it.
    {"helper-that-has-left-3-nodes.txt", 3, seconds(444)},
    // Who had no news never made sure of its parent, nor who had only joined another.
    {"empty-life-below-an-empty-root-3-nodes.txt", 3, seconds(475)},
    {"joined-a-root-that-falls-silent-3-nodes.txt", 3, seconds(446)},
    // An inner node was owed names, and no timer but the last resort knew of it.
    {"names-after-an-acknowledgement-5-nodes.txt", 5, seconds(32), false, budget_of_3d, 2},
    {"names-after-a-late-digest-3-nodes.txt", 3, seconds(42), false, budget_of_3d, 1},
};

class ExploredScenario : public testing::TestWithParam<Explored> {};

TEST_P(ExploredScenario, LosesNothing) {
  const Explored& expected = GetParam();
  std::ostringstream text;
  text << std::ifstream(test_data("simulator/scenarios/") + expected.file).rdbuf();
  SimulationOptions options;
  options.strategy.rounds.budget = expected.budget;
  options.strategy.rounds.fan_out = expected.fan_out;
  options.expectations.component_progress = progress_time;
  options.expectations.check_ups = fewest_check_ups;
  TestOptions& test = options.test;
  test.load.nodes = numbered_nodes(expected.nodes);
  test.load.concurrency = expected.nodes;
  test.environment.latency = milliseconds(100);
  test.environment.network = NetworkModel::ideal;
  test.load.time_limit = expected.time_limit;
  if (expected.journals) test.environment.journal_sync = milliseconds(2);
  test.faults.scenario = std::make_shared<const Scenario>(
      parse_scenario(text.str(), {.nodes = test.load.nodes,
                                  .clients = test.load.concurrency,
                                  .time_limit = test.load.time_limit}));
  const SimulationResult result = simulate(options);
  EXPECT_FALSE(failure_in(result).has_value())
      << (result.invariants.told.empty() ? "" : result.invariants.told.front().what);
}

INSTANTIATE_TEST_SUITE_P(, ExploredScenario, testing::ValuesIn(explored),
                         [](const auto& explored_one) {
                           std::string name = explored_one.param.file;
                           for (char& letter : name) {
                             if (letter == '-' || letter == '.') letter = '_';
                           }
                           return name;
                         });

}  // namespace
}  // namespace bruit::workbench::explored_scenarios_test

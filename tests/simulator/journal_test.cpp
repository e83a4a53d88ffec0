// Nodes with journals: what was acknowledged is read everywhere in the end, whatever was killed.
// More seeds: `bruit sim --journal`; every pattern of a small cluster: `bruit explore --journal`.
#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "bruit/simulator/explore.h"
#include "bruit/simulator/simulation.h"
#include "bruit/workbench/faults/fault_generator.h"
#include "bruit/workbench/faults/fault_kinds.h"
#include "bruit/workbench/workloads/challenge.h"

namespace bruit::workbench::journal_test {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

constexpr Duration sync = milliseconds(2);

SimulationOptions with_journals(std::string_view name, std::uint64_t seed) {
  const Challenge* challenge = find_challenge(name);
  SimulationOptions options{.test = challenge->options, .strategy = {}};
  options.test.seed = seed;
  options.test.environment.journal_sync = sync;
  options.strategy.rounds.budget = challenge->budget;
  return options;
}

std::string told(const SimulationResult& result) {
  std::string text =
      std::to_string(result.lost) + " lost, " + std::to_string(result.invariants.died) + " died";
  for (const auto& violation : result.invariants.told) text += "; " + violation.what;
  return text;
}

// Three nodes; clients publish one value a time at the nodes given.
SimulationOptions small(std::vector<TimedFault> faults,
                        const std::vector<std::pair<Duration, std::uint32_t>>& values) {
  SimulationOptions options = with_journals("3b", 1);
  options.test.load.nodes = numbered_nodes(3);
  options.test.load.concurrency = 3;
  Scenario scenario{.faults = std::move(faults), .operations = std::vector<TimedOperation>()};
  for (const auto& [at, node] : values) scenario.operations->push_back({.at = at, .client = node});
  options.test.faults.scenario = std::make_shared<const Scenario>(std::move(scenario));
  return options;
}

const Links around_n1{{1}, {0, 2}, true};

TEST(Journal, AValueSurvivesTheOnlyNodeThatHadIt) {
  const std::vector<TimedFault> faults{{seconds(0), CutLinks{around_n1}},
                                       {seconds(5), Kill{1}},
                                       {seconds(6), Restart{1}},
                                       {seconds(8), MendLinks{around_n1}}};
  SimulationOptions options = small(faults, {{seconds(1), 1}});
  const SimulationResult result = simulate(options);
  EXPECT_TRUE(result.passed()) << told(result);
  EXPECT_EQ(result.invariants.died, 0U);
  EXPECT_TRUE(result.propagation) << "it is everywhere";

  options.test.environment.journal_sync.reset();
  EXPECT_EQ(simulate(options).invariants.died, 1U) << "without a journal it dies";
}

TEST(Journal, ARunInWhichNoDiskCouldBeWrittenSaysNothing) {
  const auto outcome_with = [](std::vector<TimedFault> faults) {
    return simulate(small(std::move(faults), {{seconds(1), 0}, {seconds(2), 1}, {seconds(3), 2}}));
  };
  const DiskState full{.full = true};
  const DiskState slow{.slower_by = seconds(20)};
  // Whoever is asked is dead, has a disk that is full or slow, or none.
  const SimulationResult result = outcome_with(
      {{seconds(0), SetDisk{0, full}}, {seconds(0), SetDisk{1, slow}}, {seconds(1), WipeDisk{2}}});
  EXPECT_EQ(result.outcome(), SimulationOutcome::unknown) << result.why;
  EXPECT_EQ(result.why,
            "No `broadcast` succeeded, because the nodes that received it were killed or paused, "
            "or could not "
            "write to their disks.");
  EXPECT_EQ(outcome_with({{seconds(0), SetDisk{0, full}}, {seconds(0), Kill{1}}, {{}, Kill{2}}})
                .outcome(),
            SimulationOutcome::unknown);
  EXPECT_TRUE(outcome_with({{seconds(0), SetDisk{0, full}}}).passed()) << "the others could";
}

TEST(Journal, AValueThatWasOnAWipedDiskAloneIsExcused) {
  const std::vector<TimedFault> faults{{seconds(0), CutLinks{around_n1}},
                                       {seconds(5), Kill{1}},
                                       {seconds(6), WipeDisk{1}},
                                       {seconds(6), Restart{1}},
                                       {seconds(8), MendLinks{around_n1}}};
  const SimulationResult result = simulate(small(faults, {{seconds(1), 1}}));
  EXPECT_EQ(result.invariants.died, 1U) << told(result);
  EXPECT_EQ(result.invariants.total(), 0U) << told(result);
}

TEST(Journal, ANodeWhoseDiskIsWipedRefusesClientsAndWhatItAloneHadDiesWithIt) {
  const std::vector<TimedFault> faults{{seconds(0), CutLinks{around_n1}},
                                       {seconds(1), WipeDisk{1}},
                                       {seconds(5), Kill{1}},
                                       {seconds(6), Restart{1}},
                                       {seconds(8), MendLinks{around_n1}}};
  const SimulationResult result =
      simulate(small(faults, {{milliseconds(500), 1}, {seconds(2), 1}, {seconds(9), 1}}));
  EXPECT_EQ(result.invariants.died, 1U) << told(result);
  EXPECT_EQ(result.invariants.total(), 0U) << told(result);
}

TEST(Journal, OfAFullDiskAClientHearsAndNothingElseStops) {
  const std::vector<TimedFault> faults{{seconds(1), SetDisk{1, {.full = true}}},
                                       {seconds(6), SetDisk{1, {}}}};
  const SimulationResult result =
      simulate(small(faults, {{seconds(2), 1}, {seconds(3), 0}, {seconds(8), 1}}));
  EXPECT_TRUE(result.passed()) << told(result);
  EXPECT_EQ(result.broadcasts, 3U);
}

TEST(Journal, AnAnswerTakesOneSync) {
  SimulationOptions options = small({}, {{seconds(1), 1}});
  options.test.environment.journal_sync = milliseconds(70);
  struct Answer final : EventLog {
    void on_operation(const Op& op, Time) override {
      if (op.f == "broadcast" && op.type == OpType::invoke) began = op.time;
      if (op.f == "broadcast" && op.type == OpType::ok) took = op.time - began;
    }
    Duration began{};
    Duration took{};
  } answer;
  simulate(options, &answer);
  EXPECT_EQ(answer.took, milliseconds(70));
}

struct Faults {
  std::string_view name;
  void (*choose)(TestOptions&);
};
void PrintTo(const Faults& faults, std::ostream* out) { *out << faults.name; }

class JournalFaults : public testing::TestWithParam<Faults> {};

TEST_P(JournalFaults, LoseNothingAndNothingDies) {
  for (const std::string_view name : {"3b", "3d"}) {
    for (std::uint64_t seed = 0; seed < 15; ++seed) {
      SimulationOptions options = with_journals(name, seed);
      GetParam().choose(options.test);
      if (seed % 3 == 0) options.test.load.rate = 1;
      const SimulationResult result = simulate(options);
      EXPECT_EQ(result.lost + result.invariants.died + result.invariants.total(), 0U)
          << name << ", seed " << seed << ": " << told(result);
    }
  }
}

INSTANTIATE_TEST_SUITE_P(
    Of, JournalFaults,
    testing::Values(
        Faults{"kill", [](TestOptions& test) { select_fault(FaultKind::kill, test.faults); }},
        Faults{"disk", [](TestOptions& test) { select_fault(FaultKind::disk, test.faults); }},
        Faults{"chaos",
               [](TestOptions& test) {
                 test.faults.kinds.merge(chaos());
                 select_fault(FaultKind::partition, test.faults);
               }},
        Faults{"nemesis",
               [](TestOptions& test) {
                 select_fault(FaultKind::partition, test.faults);
                 select_nemesis(FaultKind::kill, test.faults);
                 select_nemesis(FaultKind::pause, test.faults);
               }}),
    [](const auto& tested) { return std::string(tested.param.name); });

TEST(Journal, TwoNodesSurviveAKillAtEveryEvent) {
  ExploreOptions options;
  options.simulation.test.load.nodes = numbered_nodes(2);
  options.simulation.test.environment.latency = milliseconds(100);
  options.simulation.test.environment.journal_sync = sync;
  options.kinds = {{.kinds = set_of(DeviationKind::kill), .most = 1}};
  const Exploration found = explore(options);
  EXPECT_EQ(found.end, Exploration::End::complete);
  EXPECT_GT(found.runs(), 100U);
  for (const PlacementSummary& placement : found.placements) EXPECT_EQ(placement.died, 0U);
  if (found.smallest) ADD_FAILURE() << found.smallest->what;
}

}  // namespace
}  // namespace bruit::workbench::journal_test

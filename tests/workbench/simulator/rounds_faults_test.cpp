// `rounds` under every fault of the simulator, one at a time and all at once: nothing is lost and
// no invariant broken, whatever it costs. More seeds: `bruit sim`; the costs: bench/faults.sh.
#include <gtest/gtest.h>

#include <algorithm>
#include <ostream>
#include <string>
#include <string_view>
#include <tuple>

#include "bruit/workbench/workloads/challenge.h"
#include "bruit/workbench/simulator/simulation.h"

namespace bruit::workbench::rounds_faults_test {
namespace {

using std::chrono::seconds;

constexpr std::uint64_t seeds = 20;

SimulationOptions rounds_on(std::string_view name, std::uint64_t seed) {
  const Challenge* challenge = find_challenge(name);
  SimulationOptions options{.test = challenge->options, .strategy = {}};
  options.test.seed = seed;
  options.test.partition = false;
  options.strategy.kind = core::StrategyKind::rounds;
  options.strategy.rounds.budget = challenge->budget;
  return options;
}

std::string told(const SimulationResult& result) {
  std::string text =
      "seed " + std::to_string(result.seed) + ", " + std::to_string(result.lost) + " lost";
  if (result.early_end) text += "; " + result.early_end->reason;
  for (const auto& violation : result.invariants.told) {
    text.append("; ").append(to_string(violation.invariant)).append(": ").append(violation.what);
  }
  return text;
}

std::string in_test_names(std::string_view text) {
  std::string name(text);
  std::replace_if(
      name.begin(), name.end(), [](unsigned char c) { return std::isalnum(c) == 0; }, '_');
  return name;
}

struct NamedFault {
  std::string_view name;  // as `bruit sim --faults` calls it
  FaultOptions faults;
  bool partition = false;
};
void PrintTo(const NamedFault& fault, std::ostream* out) { *out << fault.name; }

const NamedFault all_faults[] = {
    {"oneway", {.one_way = true}},
    {"loss=0.05", {.loss = 0.05}},
    {"loss=0.2", {.loss = 0.2}},
    {"duplicate", {.duplication = 0.05}},
    {"reorder", {.reorder = true}},
    {"latency-jump", {.latency_jump = true}},
    {"pause", {.pause = true}},
    {"kill", {.kill = true}},
    {"drift", {.drift = true}},
    {"chaos",
     {.one_way = true,
      .loss = 0.05,
      .duplication = 0.05,
      .reorder = true,
      .latency_jump = true,
      .pause = true,
      .kill = true,
      .drift = true},
     true},
};

class RoundsUnderFault : public testing::TestWithParam<std::tuple<std::string_view, NamedFault>> {};

TEST_P(RoundsUnderFault, LosesNothingAndKeepsEveryInvariant) {
  const auto& [challenge, fault] = GetParam();
  for (std::uint64_t seed = 0; seed < seeds; ++seed) {
    SimulationOptions options = rounds_on(challenge, seed);
    options.test.faults = fault.faults;
    options.test.partition = fault.partition;
    const SimulationResult result = simulate(options);
    EXPECT_TRUE(result.passed()) << told(result);
    EXPECT_EQ(result.lost, 0U) << told(result);
  }
}

INSTANTIATE_TEST_SUITE_P(Each, RoundsUnderFault,
                         testing::Combine(testing::Values("3c", "3d", "3e"),
                                          testing::ValuesIn(all_faults)),
                         [](const auto& tested) {
                           return in_test_names(std::string(std::get<0>(tested.param)) + "_" +
                                                std::string(std::get<1>(tested.param).name));
                         });

// Each round has 24 scatters, and a value is everywhere only with the last of them.
TEST(RoundsUnderReordering, KeepsTheMedianInMostRuns) {
  std::uint64_t kept = 0;
  for (std::uint64_t seed = 0; seed < 2 * seeds; ++seed) {
    SimulationOptions options = rounds_on("3d", seed);
    options.test.faults.reorder = true;
    if (simulate(options).propagation->front() < options.strategy.rounds.budget.median) ++kept;
  }
  EXPECT_GE(kept, 2 * seeds * 8 / 10);
}

void expect_progress(std::string_view challenge, PartitionShape shape, std::uint64_t seed) {
  SimulationOptions options = rounds_on(challenge, seed);
  options.test.partition = true;
  options.test.partition_shape = shape;
  // The documented limit of the fast path. The first sweep comes much later.
  const Duration soon = challenge == "3e" ? seconds(5) : seconds(3);
  options.expectations.component_progress = soon;
  options.expectations.convergence = soon;
  const SimulationResult result = simulate(options);
  EXPECT_TRUE(result.passed()) << told(result);
  EXPECT_EQ(result.lost, 0U) << told(result);
}

class RoundsUnderPartition
    : public testing::TestWithParam<std::tuple<std::string_view, PartitionShape>> {};

TEST_P(RoundsUnderPartition, AgreesSoonAfterTheHealAndServesWhoCanBeReached) {
  const auto& [challenge, shape] = GetParam();
  for (std::uint64_t seed = 0; seed < seeds; ++seed) expect_progress(challenge, shape, seed);
}

INSTANTIATE_TEST_SUITE_P(Each, RoundsUnderPartition,
                         testing::Combine(testing::Values("3c", "3d", "3e"),
                                          testing::ValuesIn(all_partition_shapes)),
                         [](const auto& tested) {
                           return in_test_names(std::string(std::get<0>(tested.param)) + "_" +
                                                std::string(to_string(std::get<1>(tested.param))));
                         });

}  // namespace
}  // namespace bruit::workbench::rounds_faults_test

// `rounds` under every fault of the simulator, one at a time and all at once: nothing is lost and
// no invariant broken, whatever it costs. More seeds: `bruit sim`; the costs: bench/faults.sh.
#include <gtest/gtest.h>

#include <algorithm>
#include <ostream>
#include <string>
#include <string_view>
#include <tuple>

#include "bruit/simulator/simulation.h"
#include "bruit/workbench/faults/fault_kinds.h"
#include "bruit/workbench/workloads/challenge.h"

namespace bruit::workbench::rounds_faults_test {
namespace {

using std::chrono::seconds;

constexpr std::uint64_t seeds = 20;

SimulationOptions rounds_on(std::string_view name, std::uint64_t seed) {
  const Challenge* challenge = find_challenge(name);
  SimulationOptions options{.test = challenge->options, .strategy = {}};
  options.test.seed = seed;
  options.test.faults.kinds.erase(FaultKind::partition);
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
  FaultSettings faults;
};
void PrintTo(const NamedFault& fault, std::ostream* out) { *out << fault.name; }

const NamedFault all_faults[] = {
    {"oneway", {{FaultKind::one_way, {}}}},
    {"loss=0.05", {{FaultKind::loss, {0.05}}}},
    {"loss=0.2", {{FaultKind::loss, {0.2}}}},
    {"duplicate", {{FaultKind::duplicate, {0.05}}}},
    {"reorder", {{FaultKind::reorder, {}}}},
    {"latency-jump", {{FaultKind::latency_jump, {}}}},
    {"pause", {{FaultKind::pause, {}}}},
    {"kill", {{FaultKind::kill, {}}}},
    {"drift", {{FaultKind::drift, {}}}},
    {"chaos",
     {{FaultKind::one_way, {}},
      {FaultKind::loss, {0.05}},
      {FaultKind::duplicate, {0.05}},
      {FaultKind::reorder, {}},
      {FaultKind::latency_jump, {}},
      {FaultKind::pause, {}},
      {FaultKind::kill, {}},
      {FaultKind::drift, {}},
      {FaultKind::partition, {}}}},
};

class RoundsUnderFault : public testing::TestWithParam<std::tuple<std::string_view, NamedFault>> {};

TEST_P(RoundsUnderFault, LosesNothingAndKeepsEveryInvariant) {
  const auto& [challenge, fault] = GetParam();
  for (std::uint64_t seed = 0; seed < seeds; ++seed) {
    SimulationOptions options = rounds_on(challenge, seed);
    options.test.faults.kinds = fault.faults;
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
    select_fault(FaultKind::reorder, options.test.faults);
    if (simulate(options).propagation->front() < options.strategy.rounds.budget.median) ++kept;
  }
  EXPECT_GE(kept, 2 * seeds * 8 / 10);
}

void expect_progress(std::string_view challenge, PartitionShape shape, std::uint64_t seed) {
  SimulationOptions options = rounds_on(challenge, seed);
  select_fault(FaultKind::partition, options.test.faults);
  options.test.faults.partition_shape = shape;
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

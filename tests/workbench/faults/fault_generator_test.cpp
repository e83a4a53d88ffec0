// Fault generators: a function of the options; each kind by itself; everything within the load.
#include "bruit/workbench/faults/fault_generator.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <cstdlib>
#include <functional>
#include <memory>
#include <set>
#include <vector>

#include "bruit/workbench/faults/fault_kinds.h"
#include "bruit/workbench/network/latency_matrix.h"
#include "bruit/workbench/network/latency_replay.h"

namespace bruit::workbench::fault_generator_test {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

TestOptions usual(std::uint64_t seed = 1) {
  TestOptions options;
  options.load.nodes = numbered_nodes(5);
  options.load.time_limit = seconds(2000);
  options.faults.interval = seconds(10);
  options.environment.latency = milliseconds(100);
  options.seed = seed;
  return options;
}

TestOptions chaos(std::uint64_t seed = 1) {
  TestOptions options = usual(seed);
  select_fault(FaultKind::partition, options.faults);
  options.faults.kinds.merge(workbench::chaos());
  return options;
}

// The faults of these kinds, with their times.
template <typename... Kinds>
std::vector<TimedFault> only(const Scenario& scenario) {
  std::vector<TimedFault> result;
  for (const auto& timed : scenario.faults) {
    if ((std::holds_alternative<Kinds>(timed.fault) || ...)) result.push_back(timed);
  }
  return result;
}

TEST(FaultGenerator, PowerCutsReplaceAllKillsOrSomeOfThem) {
  const auto kinds_of_crashes = [](bool kills, bool cuts_power) {
    TestOptions options = usual();
    if (kills) select_nemesis(FaultKind::kill, options.faults);
    if (cuts_power) select_nemesis(FaultKind::power_cut, options.faults);
    std::set<bool> kinds;
    for (const TimedFault& timed : only<Kill>(generate_faults(options))) {
      kinds.insert(is_power_cut(timed.fault));
    }
    return kinds;
  };
  EXPECT_EQ(kinds_of_crashes(true, false), std::set{false});
  EXPECT_EQ(kinds_of_crashes(false, true), std::set{true});
  EXPECT_EQ(kinds_of_crashes(true, true), (std::set{false, true}));
}

TEST(FaultGenerator, DrawsNothingUnlessAsked) {
  EXPECT_TRUE(generate_faults(usual()).faults.empty());
  EXPECT_FALSE(generate_faults(chaos()).operations.has_value());
}

TEST(FaultGenerator, IsAFunctionOfTheSeed) {
  EXPECT_EQ(generate_faults(chaos(1)), generate_faults(chaos(1)));
  EXPECT_NE(generate_faults(chaos(1)), generate_faults(chaos(2)));
}

TEST(FaultGenerator, OneMoreKindLeavesTheOthersAsTheyWere) {
  const Scenario all = generate_faults(chaos());
  const auto alone = [](FaultKind kind) {
    TestOptions options = usual();
    select_fault(kind, options.faults);
    return generate_faults(options).faults;
  };
  EXPECT_EQ(alone(FaultKind::partition), (only<StartPartition, StopPartition>(all)));
  EXPECT_EQ(alone(FaultKind::one_way), (only<CutLinks, MendLinks>(all)));
  EXPECT_EQ(alone(FaultKind::latency_jump), only<SetLatency>(all));
  EXPECT_EQ(alone(FaultKind::pause), (only<Pause, Resume>(all)));
  EXPECT_EQ(alone(FaultKind::kill), (only<Kill, Restart>(all)));
  EXPECT_EQ(alone(FaultKind::drift), only<SetClockRate>(all));
  EXPECT_EQ(alone(FaultKind::loss), only<SetLoss>(all));
  EXPECT_EQ(alone(FaultKind::duplicate), only<SetDuplication>(all));
  EXPECT_EQ(alone(FaultKind::reorder), only<SetReordering>(all));
}

TEST(FaultGenerator, KeepsToTheLoadInOrder) {
  for (std::uint64_t seed = 0; seed < 50; ++seed) {
    TestOptions options = chaos(seed);
    options.load.time_limit = seconds(20);
    const auto faults = generate_faults(options).faults;
    EXPECT_TRUE(std::is_sorted(faults.begin(), faults.end(),
                               [](const auto& a, const auto& b) { return a.at < b.at; }));
    EXPECT_GE(faults.front().at, Duration::zero());
    EXPECT_LT(faults.back().at, options.load.time_limit);
    for (const auto& [at, fault] : faults) EXPECT_TRUE(fits(fault, 5));
  }
}

TEST(FaultGenerator, StartsAndStopsInTurnAfterUniformTimes) {
  const auto strikes = only<Pause, Resume>(generate_faults(chaos()));
  ASSERT_GT(strikes.size(), 100U);
  std::set<std::uint32_t> struck;
  Duration longest_pause{};
  for (std::size_t i = 0; i + 1 < strikes.size(); i += 2) {
    const auto* pause = std::get_if<Pause>(&strikes[i].fault);
    const auto* resume = std::get_if<Resume>(&strikes[i + 1].fault);
    ASSERT_TRUE(pause != nullptr && resume != nullptr);
    EXPECT_EQ(pause->node, resume->node);
    EXPECT_LT(strikes[i + 1].at - strikes[i].at, seconds(10));
    longest_pause = std::max(longest_pause, strikes[i + 1].at - strikes[i].at);
    struck.insert(pause->node);
  }
  EXPECT_EQ(struck.size(), 5U);
  EXPECT_GT(longest_pause, seconds(8));
}

TEST(FaultGenerator, CutsALinkOrAllThatANodeSendsOrAllThatItHears) {
  bool link = false;
  bool sends = false;
  bool hears = false;
  const auto cuts = only<CutLinks, MendLinks>(generate_faults(chaos()));
  for (std::size_t i = 0; i + 1 < cuts.size(); i += 2) {
    const Links& links = std::get<CutLinks>(cuts[i].fault).links;
    EXPECT_EQ(std::get<MendLinks>(cuts[i + 1].fault).links, links);
    EXPECT_FALSE(links.both_ways);
    if (links.sources.size() == 1 && links.destinations.size() == 1) link = true;
    if (links.sources.size() == 1 && links.destinations.size() == 4) sends = true;
    if (links.sources.size() == 4 && links.destinations.size() == 1) hears = true;
  }
  EXPECT_TRUE(link && sends && hears);
}

TEST(FaultGenerator, LatencyJumpsTenfoldAndBack) {
  const auto jumps = only<SetLatency>(generate_faults(chaos()));
  ASSERT_GE(jumps.size(), 2U);
  EXPECT_EQ(std::get<SetLatency>(jumps[0].fault).model.mean, seconds(1));
  EXPECT_EQ(std::get<SetLatency>(jumps[1].fault).model.mean, milliseconds(100));
}

TEST(FaultGenerator, EveryClockDriftsByUpToOnePercent) {
  for (std::uint64_t seed = 0; seed < 50; ++seed) {
    const auto rates = only<SetClockRate>(generate_faults(chaos(seed)));
    ASSERT_EQ(rates.size(), 5U);
    for (const auto& [at, fault] : rates) {
      EXPECT_EQ(at, Duration::zero());
      EXPECT_LE(std::abs(std::get<SetClockRate>(fault).parts_per_million), 10'000);
    }
  }
}

TEST(FaultGenerator, NemesisKillsAndPausesSetsOfNodesAsJepsenDoes) {
  TestOptions options = usual();
  select_nemesis(FaultKind::kill, options.faults);
  select_nemesis(FaultKind::pause, options.faults);
  const Scenario scenario = generate_faults(options);
  EXPECT_EQ(scenario.faults.front().at, Duration::zero());
  std::set<std::uint32_t> dead;
  std::set<std::uint32_t> frozen;
  std::set<std::size_t> killed_at_once;
  std::set<Duration> times;
  for (const auto& [at, fault] : scenario.faults) {
    times.insert(at);
    if (const auto* kill = std::get_if<Kill>(&fault)) {
      EXPECT_TRUE(dead.insert(kill->node).second);
    } else if (const auto* restart = std::get_if<Restart>(&fault)) {
      killed_at_once.insert(dead.size());
      while (!dead.empty()) dead.erase(dead.begin());
      (void)restart;
    } else if (const auto* pause = std::get_if<Pause>(&fault)) {
      EXPECT_TRUE(frozen.insert(pause->node).second);
    } else {
      frozen.erase(std::get<Resume>(fault).node);
    }
  }
  // Each time one, some, or all of the five.
  killed_at_once.erase(0);
  EXPECT_TRUE(killed_at_once.contains(1));
  EXPECT_TRUE(killed_at_once.contains(5));
  EXPECT_GE(killed_at_once.size(), 4U);
  // Every ten seconds on average, for two thousand.
  EXPECT_NEAR(static_cast<double>(times.size()), 200, 40);
}

TEST(FaultGenerator, NemesisKillAloneNeverPauses) {
  TestOptions options = usual();
  select_nemesis(FaultKind::kill, options.faults);
  EXPECT_TRUE((only<Pause, Resume>(generate_faults(options)).empty()));
  EXPECT_FALSE((only<Kill>(generate_faults(options)).empty()));
}

TEST(FaultGenerator, ALatencyJumpExceedsTheSlowestLinkAndFitsIntoASchedule) {
  const auto jump = [](TestOptions options) {
    select_fault(FaultKind::latency_jump, options.faults);
    return std::get<SetLatency>(generate_faults(options).faults.at(0).fault).model.mean;
  };
  TestOptions matrix = usual();
  matrix.environment.latency_matrix =
      std::make_shared<LatencyMatrix>(parse_latency_matrix("regions a b\na 1ms 2s\nb 3s 1ms\n"));
  EXPECT_EQ(jump(matrix), seconds(6));

  TestOptions replay = usual();
  replay.environment.latency_replay = std::make_shared<LatencyReplay>(
      parse_latency_replay("sent_ms,delay_ms\n0,4000\n1,5\n", replay.load.nodes));
  EXPECT_EQ(jump(replay), seconds(8));

  TestOptions slow = usual();
  slow.environment.latency = longest_latency / 2;
  EXPECT_EQ(jump(slow), longest_latency);
}

TEST(FaultGenerator, AStallThatIsTooLongForAScheduleConsistsOfOverlappingOnes) {
  TestOptions options = usual();
  options.load.time_limit = std::chrono::hours(20);
  select_fault(FaultKind::stall, options.faults, std::chrono::minutes(200));
  const Scenario scenario = generate_faults(options);
  const Duration start = scenario.faults.at(0).at;
  Duration end = start + milliseconds(1);
  for (const auto& [at, fault] : scenario.faults) {
    const Duration length = std::get<StallLinks>(fault).duration;
    EXPECT_LE(length, longest_latency);
    EXPECT_LT(at, end);
    end = at + length;
  }
  EXPECT_EQ(end - start, length_of(FaultKind::stall, options.faults));
}

TEST(FaultGenerator, OneNodeHasNoLinksToCut) {
  TestOptions options = usual();
  options.load.nodes = numbered_nodes(1);
  select_fault(FaultKind::one_way, options.faults);
  EXPECT_TRUE(generate_faults(options).faults.empty());
}

}  // namespace
}  // namespace bruit::workbench::fault_generator_test

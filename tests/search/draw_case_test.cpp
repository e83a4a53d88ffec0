#include "bruit/search/draw_case.h"
#include "bruit/search/crossing_cases.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <set>

#include "bruit/search/aims/aimed_tests.h"
#include "bruit/search/coverage.h"
#include "bruit/search/smaller_cases.h"
#include "bruit/search/subjects/cluster_subject.h"
#include "bruit/workbench/faults/has_fault.h"
#include "bruit/workbench/faults/scenario_text.h"

namespace bruit::workbench::draw_case_test {
namespace {

HuntPlan every_fault(Workload workload) {
  return {.workload = workload, .faults = hunted_kinds_of_nodes(), .nodes_most = 3, .seed = 7};
}

TEST(DrawCase, HasSchedulesThatCanBeReadBack) {
  for (std::uint64_t number = 0; number < 500; ++number) {
    const HuntCase test = draw_case(every_fault(Workload::broadcast), number);
    const auto names = numbered_nodes(test.nodes);
    const std::string text = schedule_of(test);
    const Scenario scenario = parse_scenario(text, {names, test.clients, test.time_limit});
    EXPECT_EQ(scenario.faults, test.scenario.faults) << text;
  }
}

HuntPlan slow_cluster(Workload workload) {
  HuntPlan plan = every_fault(workload);
  plan.virtual_time = true;
  plan.time_scale = {.start = std::chrono::seconds(2), .unit = std::chrono::seconds(3)};
  return plan;
}

TEST(DrawCase, LongTestsAndTheirSmallerCasesCanBeReadBack) {
  std::set<std::uint32_t> node_counts;
  for (std::uint64_t number = 0; number < 10; ++number) {
    const HuntCase test = draw_case(slow_cluster(Workload::lin_kv), number);
    ASSERT_EQ(test.time_scale, std::chrono::seconds(3));
    node_counts.insert(test.nodes);
    std::vector<HuntCase> tests = smaller_cases(test);
    tests.push_back(test);
    for (const HuntCase& each : tests) {
      EXPECT_EQ(each.clients % (2 * each.nodes), 0U);
      EXPECT_LE(each.clients / each.nodes, test.clients / test.nodes);
      const auto names = numbered_nodes(each.nodes);
      EXPECT_EQ(
          parse_scenario(schedule_of(each), {names, each.clients, each.time_limit, each.workload}),
          *options_of(each).faults.scenario);
    }
  }
  EXPECT_THAT(node_counts, testing::ElementsAre(3, 5));
}

TEST(DrawCase, LongTestsKeepToThePlan) {
  HuntPlan plan = slow_cluster(Workload::broadcast);
  plan.faults = {FaultKind::partition};
  plan.long_test_nodes_max = 3;
  for (std::uint64_t number = 0; number < 100; ++number) {
    const HuntCase test = draw_case(plan, number);
    EXPECT_LE(test.nodes, 3U);
    EXPECT_GE(test.warm_up, plan.time_scale->unit);
    EXPECT_FALSE((has_fault<Kill, StallLinks, SetDuplication, SetReordering>(test.scenario)));
  }
}

TEST(DrawCase, EveryLongTestHasTheOneKindThatWasAskedFor) {
  for (const FaultKind kind : hunted_kinds_of_nodes()) {
    for (const Workload workload : {Workload::lin_kv, Workload::g_set}) {
      HuntPlan plan = slow_cluster(workload);
      plan.faults = {kind};
      HuntProgress progress;
      for (std::uint64_t number = 0; number < 60; ++number) {
        const HuntCase test = draw_case(plan, number);
        if (!test.time_scale) continue;
        SearchCoverage().add(test, {.record = {.seen = {.link_effects = {1, 1, 1, 1, 1, 1}}}},
                             progress);
        EXPECT_NO_THROW(parse_scenario(schedule_of(test), {numbered_nodes(test.nodes), test.clients,
                                                           test.time_limit, workload}));
      }
      EXPECT_GE(progress.runs, 15U) << hunted_name(kind);
      EXPECT_EQ(progress.with_fault[static_cast<std::size_t>(kind)], progress.runs)
          << hunted_name(kind);
    }
  }
}

TEST(DrawCase, ExpectsARecoveryOnlyFromFaultsThatHeal) {
  HuntPlan plan = slow_cluster(Workload::lin_kv);
  plan.time_scale->serving_nodes = {{3, 1}, {5, 5}};
  for (const bool has_directories : {false, true}) {
    plan.has_directories = has_directories;
    for (std::uint64_t number = 0; number < 100; ++number) {
      const HuntCase test = draw_case(plan, number);
      const bool heals = !has_fault<StepClock, SetClockRate>(test.scenario) &&
                         (has_directories || !has_fault<Kill>(test.scenario));
      ASSERT_EQ(test.expected_recovery.has_value(), test.time_scale && heals);
      if (!test.expected_recovery) continue;
      EXPECT_GE(test.expected_recovery->within, 100 * plan.time_scale->unit);
      EXPECT_EQ(test.expected_recovery->serving_nodes, test.nodes == 3 ? 1U : 5U);
    }
  }
}

TEST(DrawCase, GivesThreeShortTestsInFourAFaultThatCanApply) {
  for (const std::uint32_t nodes_most : {1U, 3U}) {
    HuntPlan plan = every_fault(Workload::g_set);
    plan.nodes_most = nodes_most;
    plan.faults = {FaultKind::loss, FaultKind::partition, FaultKind::power_cut};
    if (nodes_most == 1) plan.faults.push_back(FaultKind::pause);
    for (std::uint64_t number = 0; number < 100; ++number) {
      EXPECT_EQ(draw_case(plan, number).scenario.faults.empty(), number % 4 == 0) << number;
    }
  }
}

TEST(SearchCoverage, DoesNotCountThePauseOfACrashedNode) {
  HuntCase test;
  test.scenario.faults = {{{}, Kill{0}}, {{}, Pause{0}}};
  HuntProgress progress;
  SearchCoverage().add(test, {}, progress);
  EXPECT_EQ(progress.with_fault[static_cast<std::size_t>(FaultKind::kill)], 1U);
  EXPECT_EQ(progress.with_fault[static_cast<std::size_t>(FaultKind::pause)], 0U);
}

TEST(DrawCase, ASyncPrecedesEveryPowerCutHoweverTheTestIsShrunk) {
  HuntPlan plan = slow_cluster(Workload::lin_kv);
  plan.faults = {FaultKind::power_cut};
  std::vector<HuntCase> tests = smaller_cases(draw_cluster_pilot(plan, 0));
  for (std::uint64_t number = 0; number < 20; ++number) tests.push_back(draw_case(plan, number));
  for (const HuntCase& test : tests) {
    EXPECT_EQ(schedule_of(test).starts_with("scenario 10\n0s              sync\n"),
              has_power_cut(test.scenario));
  }
  plan.syncs_first = false;
  EXPECT_THAT(schedule_of(draw_cluster_pilot(plan, 0)), testing::Not(testing::HasSubstr(" sync\n")));
}

TEST(AimedCases, RepeatThePilotUpToJustAfterAReply) {
  using std::chrono::microseconds;
  const HuntPlan plan = slow_cluster(Workload::g_set);
  const HuntCase pilot = draw_cluster_pilot(plan, 0);
  Observations seen;
  seen.clients.successes = {{0, microseconds(2000)}, {0, microseconds(2000)}};
  HuntPlan kills = plan;
  kills.faults = {FaultKind::kill};
  const auto subject = make_subject(kills);
  Random random(1, 1);
  StruckMoments struck;
  const std::vector<HuntCase> tests = aim_at_each_site(
      *subject, subject->survey(pilot, seen),
      [](StrikePlace, const StrikeMoment&) { return true; }, struck, random);
  ASSERT_EQ(tests.size(), 1U);
  EXPECT_EQ(tests[0].scenario.faults[0].at, microseconds(2000) + strike_margin);
  EXPECT_EQ(tests[0].seed, pilot.seed);
  std::vector<TimedOperation> earlier = *pilot.scenario.operations;
  std::erase_if(earlier, [](const TimedOperation& each) { return each.at > microseconds(2000); });
  EXPECT_EQ(tests[0].scenario.operations, earlier);
}

TEST(AimedCases, CrossTransactionsInEveryOrderOfTheirSteps) {
  const HuntCase test = draw_crossing_transactions(slow_cluster(Workload::txn_list_append), 0);
  const std::vector<TimedOperation>& operations = *test.scenario.operations;
  std::set<std::string> rounds;
  for (std::size_t i = 0; i < operations.size(); i += 3) {
    std::string round;
    for (TimedOperation each : {operations[i], operations[i + 1], operations[i + 2]}) {
      for (KeyAccess& step : each.what.steps) step.key %= 2;
      round += to_text(each.what) + ". ";
    }
    rounds.insert(round);
    EXPECT_NE(operations[i].client % test.nodes, operations[i + 1].client % test.nodes);
  }
  EXPECT_EQ(rounds.size(), 8U);
  EXPECT_THAT(rounds, testing::Contains("txn r 0; append 1. txn append 0; r 1. txn append 1. "));
}

TEST(DrawCase, BeginsSmallAndReachesEveryFault) {
  const HuntPlan plan = every_fault(Workload::broadcast);
  EXPECT_EQ(draw_case(plan, 0).nodes, 1U);
  EXPECT_TRUE(draw_case(plan, 0).scenario.faults.empty());
  std::set<std::size_t> kinds;
  for (std::uint64_t number = 0; number < 200; ++number) {
    const HuntCase test = draw_case(plan, number);
    EXPECT_LE(test.nodes, plan.nodes_most);
    EXPECT_EQ(test.clients % test.nodes, 0U);
    EXPECT_LE(size_of(test).faults, number < 16 ? 2U : 6U) << number;  // two nodes die at once
    for (const TimedFault& timed : test.scenario.faults) kinds.insert(timed.fault.index());
  }
  const std::vector<Fault> expected{LoseMessage{},    DoubleMessage{}, HoldMessage{},
                                    ReleaseMessage{}, CutLinks{},      MendLinks{},
                                    Pause{},          Resume{},        Kill{},
                                    Restart{},        SetReordering{}, SetLatency{}};
  for (const Fault& fault : expected) EXPECT_THAT(kinds, testing::Contains(fault.index()));
}

TEST(DrawCase, HasFaultsOfClocksAndLongOutagesOnlyInVirtualTime) {
  HuntPlan plan = every_fault(Workload::broadcast);
  plan.virtual_time = true;
  std::set<HuntTime> with_clock_fault;
  std::set<HuntTime> with_long_outage;
  for (std::uint64_t number = 0; number < 3000; ++number) {
    const HuntCase test = draw_case(plan, number);
    const Scenario read = parse_scenario(
        schedule_of(test), {numbered_nodes(test.nodes), test.clients, test.time_limit});
    EXPECT_EQ(read, test.has_schedule() ? *options_of(test).faults.scenario : Scenario());
    if (has_fault<StepClock, SetClockRate>(test.scenario)) with_clock_fault.insert(test.time);
    if (test.time_limit > quiet_period) with_long_outage.insert(test.time);
  }
  EXPECT_THAT(with_clock_fault, testing::ElementsAre(HuntTime::virtual_time));
  EXPECT_THAT(with_long_outage, testing::ElementsAre(HuntTime::virtual_time));
}

TEST(DrawCase, HasAsManyNodesAsAreAllowed) {
  HuntPlan plan = every_fault(Workload::broadcast);
  for (const std::uint32_t most : {1U, 4U, 12U}) {
    plan.nodes_most = most;
    std::uint32_t seen = 0;
    for (std::uint64_t number = 0; number < 500; ++number) {
      seen = std::max(seen, draw_case(plan, number).nodes);
    }
    EXPECT_EQ(seen, most);
  }
}

TEST(DrawCase, DrawsOnlyWhatWasAskedFor) {
  HuntPlan plan = every_fault(Workload::g_set);
  plan.faults = {FaultKind::loss};
  for (std::uint64_t number = 0; number < 200; ++number) {
    for (const TimedFault& timed : draw_case(plan, number).scenario.faults) {
      EXPECT_TRUE(std::holds_alternative<LoseMessage>(timed.fault));
    }
  }
}

TEST(DrawCase, AsksANodeThatIsBackAfterAKill) {
  HuntPlan plan = every_fault(Workload::unique_ids);
  plan.faults = {FaultKind::kill};
  for (std::uint64_t number = 0; number < 200; ++number) {
    const HuntCase test = draw_case(plan, number);
    if (test.scenario.faults.empty()) continue;
    EXPECT_GE(test.time_limit, std::chrono::seconds(3));
    EXPECT_LE(test.rate, 5);
    EXPECT_EQ(test.clients, 4 * test.nodes);
  }
}

TEST(DrawCase, CutsPowerAndPreemptsOnlyInVirtualTime) {
  HuntPlan plan = every_fault(Workload::g_set);
  plan.virtual_time = true;
  std::set<HuntTime> times;
  for (std::uint64_t number = 0; number < 1000; ++number) {
    const HuntCase test = draw_case(plan, number);
    if (needs_sandbox(test.scenario)) times.insert(test.time);
  }
  EXPECT_THAT(times, testing::ElementsAre(HuntTime::virtual_time));
}

TEST(DrawCase, NamesNoSingleMessageOfSockets) {
  HuntPlan plan = every_fault(Workload::g_set);
  plan.virtual_time = plan.sockets = true;
  for (std::uint64_t number = 0; number < 500; ++number) {
    const HuntCase test = draw_case(plan, number);
    for (const TimedFault& timed : test.scenario.faults)
      EXPECT_EQ(message_of(timed.fault), nullptr);
  }
}

TEST(DrawCase, HasClientsMeetAtFewKeys) {
  std::set<std::uint32_t> keys;
  for (std::uint64_t number = 0; number < 50; ++number) {
    keys.insert(draw_case(every_fault(Workload::kafka), number).keys);
    EXPECT_EQ(draw_case(every_fault(Workload::g_set), number).keys, HuntCase().keys);
  }
  EXPECT_THAT(keys, testing::ElementsAre(1, 2, 10));
}

TEST(DrawCase, GivesLinKvTwoClientsANode) {
  for (std::uint64_t number = 0; number < 50; ++number) {
    const HuntCase test = draw_case(every_fault(Workload::lin_kv), number);
    EXPECT_EQ(test.clients % (2 * test.nodes), 0U);
  }
}

TEST(DrawCase, IsAFunctionOfItsArguments) {
  EXPECT_EQ(draw_case(every_fault(Workload::kafka), 5), draw_case(every_fault(Workload::kafka), 5));
  EXPECT_NE(draw_case(every_fault(Workload::kafka), 5), draw_case(every_fault(Workload::kafka), 6));
}

}  // namespace
}  // namespace bruit::workbench::draw_case_test

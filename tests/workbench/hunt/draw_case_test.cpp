#include "bruit/workbench/hunt/draw_case.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <set>

#include "bruit/workbench/faults/has_fault.h"
#include "bruit/workbench/faults/scenario_text.h"
#include "bruit/workbench/hunt/smaller_cases.h"

namespace bruit::workbench::draw_case_test {
namespace {

HuntPlan every_fault(Workload workload) {
  return {.workload = workload,
          .faults = {all_hunt_faults.begin(), all_hunt_faults.end()},
          .nodes_most = 3,
          .seed = 7};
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
          each.scenario);
    }
  }
  EXPECT_THAT(node_counts, testing::ElementsAre(3, 5));
}

TEST(DrawCase, LongTestsKeepToThePlan) {
  HuntPlan plan = slow_cluster(Workload::broadcast);
  plan.faults = {HuntFault::cut};
  plan.long_test_nodes_max = 3;
  for (std::uint64_t number = 0; number < 100; ++number) {
    const HuntCase test = draw_case(plan, number);
    EXPECT_LE(test.nodes, 3U);
    EXPECT_GE(test.warm_up, plan.time_scale->unit);
    EXPECT_FALSE((has_fault<Kill, StallLinks, SetDuplication, SetReordering>(test.scenario)));
  }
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
    EXPECT_EQ(read.faults, test.scenario.faults);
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
  plan.faults = {HuntFault::loss};
  for (std::uint64_t number = 0; number < 200; ++number) {
    for (const TimedFault& timed : draw_case(plan, number).scenario.faults) {
      EXPECT_TRUE(std::holds_alternative<LoseMessage>(timed.fault));
    }
  }
}

TEST(DrawCase, AsksANodeThatIsBackAfterAKill) {
  HuntPlan plan = every_fault(Workload::unique_ids);
  plan.faults = {HuntFault::kill};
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

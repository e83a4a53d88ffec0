#include "bruit/search/smaller_cases.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <ostream>

#include "bruit/search/shrink_queue.h"
#include "bruit/workbench/faults/scenario_text.h"

namespace bruit::workbench {

// So that a test that fails can be read.
void PrintTo(const HuntCase& test, std::ostream* out) {
  for (const std::string& flag : flags_of(test)) *out << flag << ' ';
  *out << schedule_of(test);
}

}  // namespace bruit::workbench

namespace bruit::workbench::smaller_cases_test {
namespace {

using std::chrono::seconds;
using testing::Contains;

// Of two seconds.
HuntCase listed(Workload workload, std::uint32_t nodes, std::uint32_t clients,
                std::string_view schedule) {
  const auto names = numbered_nodes(nodes);
  const Scenario scenario = parse_scenario_body("0s client none\n" + std::string(schedule),
                                                {names, clients, seconds(2), workload});
  return {.workload = workload,
          .nodes = nodes,
          .clients = clients,
          .time_limit = seconds(2),
          .scenario = scenario};
}

HuntCase three_nodes(std::string_view schedule) {
  return listed(Workload::g_counter, 3, 3, schedule);
}

// The same with an addition of each of these.
HuntCase adding(const std::vector<std::int32_t>& deltas, std::string_view faults = "") {
  HuntCase test = three_nodes(faults);
  for (const std::int32_t delta : deltas)
    test.scenario.operations->push_back({.what = {Verb::add, {delta}}});
  return test;
}

TEST(SmallerCases, TakeAFaultAwayWithItsEnd) {
  const HuntCase from = three_nodes("0s kill n1\n0s pause n2\n1s restart n1\n1s resume n2\n");
  EXPECT_THAT(smaller_cases(from), Contains(three_nodes("0s pause n2\n1s resume n2\n")));
}

TEST(SmallerCases, LeaveAFaultWithoutItsEnd) {
  EXPECT_THAT(smaller_cases(three_nodes("0s cut n0 -> n1\n1s mend n0 -> n1\n")),
              Contains(three_nodes("0s cut n0 -> n1\n")));
}

TEST(SmallerCases, MoveTheOtherNodesUpWhenOneGoes) {
  const auto smaller =
      smaller_cases(three_nodes("0s kill n2\n0s client 1 add 1\n0s client 2 add 2"));
  EXPECT_THAT(smaller,
              Contains(listed(Workload::g_counter, 2, 2, "0s kill n1\n0s client 1 add 2")));
  EXPECT_THAT(smaller, Contains(listed(Workload::g_counter, 2, 4,
                                       "0s kill n1\n0s client 1 add 1\n0s client 3 add 2")))
      << "its client asks the next node";
}

TEST(SmallerCases, StrikeTheFirstMessagesOfALink) {
  EXPECT_THAT(smaller_cases(three_nodes("0s hold n0 -> n1 message 5\n0s lose n0 -> n1 message 8\n"
                                        "1s release n0 -> n1 message 5\n")),
              Contains(three_nodes("0s hold n0 -> n1 message 1\n0s lose n0 -> n1 message 2\n"
                                   "1s release n0 -> n1 message 1\n")));
}

TEST(SmallerCases, KeepStretchesOfTheOperations) {
  constexpr std::string_view loss = "0s lose n0 -> n1 message 4";
  const auto smaller = smaller_cases(adding({1, 2, 3, 4, 5, 6, 7, 8}, loss));
  EXPECT_THAT(smaller, Contains(adding({3, 4, 5}, loss)));
  EXPECT_THAT(smaller, Contains(adding({3, 4, 5}, "0s lose n0 -> n1 message 1")))
      << "whose messages are others";
}

TEST(SmallerCases, LeaveOutWhatLiesBetween) {
  EXPECT_THAT(smaller_cases(adding({1, 2, 3, 4, 5, 6, 7, 8})),
              Contains(adding({1, 2, 5, 6, 7, 8})));
  EXPECT_THAT(smaller_cases(adding({3, 8, 9})), Contains(adding({3, 9})));
}

TEST(SmallerCases, LeaveOutAllOfAKind) {
  EXPECT_THAT(smaller_cases(three_nodes(
                  "0s client 0 add 1\n0s client 0 read\n0s client 0 add 2\n0s client 0 read")),
              Contains(adding({1, 2})));
}

TEST(SmallerCases, WriteWhatAChainOfSwapsLedTo) {
  EXPECT_THAT(
      smaller_cases(listed(Workload::lin_kv, 1, 2,
                           "0s client 0 write 7 1\n0s client 0 cas 7 1 2\n0s client 1 read 7")),
      Contains(listed(Workload::lin_kv, 1, 2, "0s client 0 write 7 2\n0s client 1 read 7")));
}

TEST(SmallerCases, TakeAStepOutOfATransaction) {
  EXPECT_THAT(
      smaller_cases(listed(Workload::txn_rw_register, 1, 1, "0s client 0 txn r 1; r 2; w 1")),
      Contains(listed(Workload::txn_rw_register, 1, 1, "0s client 0 txn r 1; w 1")));
}

TEST(SmallerCases, AreTidyInOneStep) {
  HuntCase tidy =
      listed(Workload::lin_kv, 2, 4, "0s pause n0\n0s client 1 read 0\n5ms client 3 read 0");
  tidy.time_limit = seconds(1);
  EXPECT_THAT(
      smaller_cases(listed(Workload::lin_kv, 2, 8,
                           "1s pause n0\n1500.3ms client 7 read 0\n1505.9ms client 1 read 0")),
      Contains(tidy));
}

TEST(SmallerCases, ShowARaceInSlowMotion) {
  HuntCase quick =
      three_nodes("0s reorder 1 by 2ms to 5ms\n0s client 0 add 1\n103ms client 1 add 2");
  HuntCase slow =
      three_nodes("0s reorder 1 by 20ms to 50ms\n0s client 0 add 1\n1030ms client 1 add 2");
  quick.latency = std::chrono::milliseconds(5);
  slow.latency = std::chrono::milliseconds(50);
  EXPECT_THAT(smaller_cases(quick), Contains(slow));
  for (const HuntCase& test : smaller_cases(slow)) EXPECT_LE(test.latency, slow.latency);
}

TEST(WithoutEach, LeavesOutTogetherWhatCouldGoByItself) {
  const HuntCase from = adding({1, 2, 3, 4, 5});
  const std::vector failed{adding({4}, "0s kill n0"), adding({1, 3, 4, 5}), adding({2, 3, 4, 5})};
  EXPECT_EQ(without_each(adding({1, 2, 3, 4}), from, failed), adding({3, 4}));
  EXPECT_EQ(without_each(adding({1, 2}), from, std::vector{adding({3, 4, 5})}), adding({1, 2}))
      << "not all";
}

TEST(AroundFaults, KeepsTheNearestOperations) {
  HuntCase test = three_nodes("1005ms kill n1\n1.5s restart n1");
  for (int i = 0; i < 200; ++i)
    test.scenario.operations->push_back({std::chrono::milliseconds(10 * i)});
  EXPECT_EQ(
      *around_faults(test).scenario.operations,
      std::vector(test.scenario.operations->begin() + 98, test.scenario.operations->begin() + 104));
}

TEST(ShrinkQueue, TriesLastWhatIsAPartOfATestThatPassed) {
  ShrinkQueue queue;
  queue.note_passed(adding({1, 2}));
  queue.restart_from(adding({1, 2, 3}));
  EXPECT_THAT(queue.take(100),
              testing::AllOf(Contains(adding({3})), testing::Not(Contains(adding({1, 2})))));
  EXPECT_THAT(queue.take(100), testing::ElementsAre(adding({1}), adding({2})));
  EXPECT_TRUE(queue.take(100).empty());
}

TEST(SmallerCases, AreSmallerAndComeInTheOrderOfTheirSize) {
  const HuntCase from = three_nodes("0s kill n1\n1s restart n1\n");
  const std::vector<HuntCase> tests = smaller_cases(from);
  ASSERT_FALSE(tests.empty());
  std::size_t before = 0;
  for (const HuntCase& test : tests) {
    EXPECT_NE(test, from);
    EXPECT_GE(size_of(test).weight(), before);
    before = size_of(test).weight();
  }
  EXPECT_LE(before, size_of(from).weight());
}

TEST(SmallerCases, EndWhereNothingCanGo) {
  HuntCase least = listed(Workload::broadcast, 1, 1, "0s client 0 broadcast");
  least.time_limit = seconds(1);
  EXPECT_TRUE(smaller_cases(least).empty());
}

}  // namespace
}  // namespace bruit::workbench::smaller_cases_test

#include "bruit/workbench/hunt/smaller_cases.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <ostream>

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

HuntCase three_nodes(std::string_view schedule) {
  HuntCase test{.nodes = 3, .clients = 3, .time_limit = seconds(2), .only = {}, .faults = {}};
  const auto names = numbered_nodes(3);
  const std::string text = "scenario 1\n" + std::string(schedule);
  test.faults = parse_scenario(text, {names, 3, seconds(2)}).faults;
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
  HuntCase expected{.nodes = 2, .clients = 2, .time_limit = seconds(2), .only = {}, .faults = {}};
  const auto names = numbered_nodes(2);
  expected.faults = parse_scenario("scenario 1\n0s kill n1\n", {names, 2, seconds(2)}).faults;
  EXPECT_THAT(smaller_cases(three_nodes("0s kill n2\n")), Contains(expected));
}

TEST(SmallerCases, StrikeTheFirstMessagesOfALink) {
  EXPECT_THAT(smaller_cases(three_nodes("0s hold n0 -> n1 message 5\n0s lose n0 -> n1 message 8\n"
                                        "1s release n0 -> n1 message 5\n")),
              Contains(three_nodes("0s hold n0 -> n1 message 1\n0s lose n0 -> n1 message 2\n"
                                   "1s release n0 -> n1 message 1\n")));
}

TEST(SmallerCases, KeepStretchesOfTheOperations) {
  HuntCase from = three_nodes("0s lose n0 -> n1 message 4\n");
  from.rate = 20;
  HuntCase expected = from;
  expected.only = {16, 17, 18, 19, 20, 21};
  EXPECT_THAT(smaller_cases(from), Contains(expected));
  expected.faults = three_nodes("0s lose n0 -> n1 message 1\n").faults;
  EXPECT_THAT(smaller_cases(from), Contains(expected)) << "whose messages are others";

  from.only = {3, 8, 9};
  expected = from;
  expected.only = {3, 9};
  EXPECT_THAT(smaller_cases(from), Contains(expected));
}

TEST(SmallerCases, LeaveOutWhatLiesBetween) {
  HuntCase from = three_nodes("");
  from.rate = 8;
  HuntCase expected = from;
  expected.only = {1, 2, 3, 4, 9, 10, 11, 12, 13, 14, 15, 16};
  EXPECT_THAT(smaller_cases(from), Contains(expected));
}

TEST(WithoutEach, LeavesOutTogetherWhatCouldGoByItself) {
  HuntCase from = three_nodes("");
  from.only = {1, 2, 3, 4, 5};
  const auto with = [&](std::vector<std::uint32_t> only) {
    HuntCase test = from;
    test.only = std::move(only);
    return test;
  };
  HuntCase other = with({4});
  other.seed = 7;
  EXPECT_EQ(without_each(with({1, 2, 3, 4}), from, {with({1, 3, 4, 5}), with({2, 3, 4, 5}), other}),
            with({3, 4}));
  EXPECT_EQ(without_each(with({1, 2}), from, {with({3, 4, 5})}), with({1, 2})) << "not all";

  // A node went, and all operations were left.
  from.only.clear();
  HuntCase smaller = with({});
  smaller.nodes = 2;
  EXPECT_EQ(without_each(smaller, from, {with({2, 3}), with({2, 3, 4})}).only,
            (std::vector<std::uint32_t>{2, 3}));
}

TEST(Redraw, HasTheSameFaultsAndAsManyOperationsAsAreAskedFor) {
  HuntCase from = three_nodes("0s lose n0 -> n1 message 4\n");
  from.rate = 20;
  from.only = {1, 2, 3, 4, 5, 6, 7, 8};
  const HuntCase test = redraw(from, 6, 3);
  EXPECT_EQ(test.faults, from.faults);
  EXPECT_EQ(test.only.size(), 6U);
  EXPECT_EQ(test.only.back() - test.only.front(), 5U);
  EXPECT_EQ(redraw(from, 6, 3), test);
  EXPECT_NE(redraw(from, 6, 4).seed, test.seed);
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
  HuntCase least{
      .nodes = 1, .clients = 1, .rate = 1, .time_limit = seconds(1), .only = {}, .faults = {}};
  EXPECT_TRUE(smaller_cases(least).empty());
}

}  // namespace
}  // namespace bruit::workbench::smaller_cases_test

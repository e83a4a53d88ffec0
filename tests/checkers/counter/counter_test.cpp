#include "bruit/checkers/counter/counter.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <limits>
#include <set>
#include <string>
#include <vector>

#include "bruit/basics/random.h"
#include "checkers/history_builder.h"

namespace bruit::workbench::counter_test {
namespace {

struct CounterChecker : testing::Test {
  void add(std::int64_t delta, OpType outcome) {
    builder.append(OpType::invoke, {next}, "add", Edn(delta));
    builder.append(outcome, {next}, "add", Edn(delta));
    if (outcome == OpType::info) ++next;
  }
  void read(const std::string& value, bool final) {
    builder.append(OpType::invoke, {next}, "read", Nil{}, final);
    builder.append(OpType::ok, {next}, "read", parse_edn(value), final);
  }
  CounterResult result() const { return check_counter(builder.history()); }
  std::string checked() const { return to_string(to_edn(result(), builder.history())); }

  HistoryBuilder builder;
  std::int64_t next = 0;
};

TEST_F(CounterChecker, AFinalReadIsTheSumOfWhatWasAcknowledged) {
  add(3, OpType::ok);
  add(-5, OpType::ok);
  add(4, OpType::fail);
  read("-2", true);
  EXPECT_EQ(checked(), "{:valid? true, :errors nil, :final-reads (-2), :acceptable ([-2 -2])}");
}

TEST_F(CounterChecker, AdditionsWithUnknownOutcomeMayCountOrNot) {
  add(10, OpType::ok);
  add(1, OpType::info);
  add(4, OpType::info);
  for (const auto* value : {"10", "11", "14", "15"}) read(value, true);
  EXPECT_EQ(checked(),
            "{:valid? true, :errors nil, :final-reads (10 11 14 15), :acceptable ([10 11] [14 "
            "15])}");
}

TEST_F(CounterChecker, AnythingElseIsAnErrorAndShown) {
  add(10, OpType::ok);
  add(4, OpType::info);
  read("12", true);
  EXPECT_EQ(result().validity(), Validity::invalid);
  EXPECT_THAT(checked(), testing::HasSubstr(":errors (#jepsen.history.Op{:index 5"));
  EXPECT_THAT(checked(), testing::HasSubstr(":acceptable ([10 10] [14 14])"));
}

TEST_F(CounterChecker, OtherReadsMayBeOfThePast) {
  add(10, OpType::ok);
  read("7", false);
  EXPECT_EQ(result().validity(), Validity::valid);
  EXPECT_TRUE(result().final_reads.empty());
}

TEST_F(CounterChecker, AnAdditionThatNeverEndedMayCountOrNot) {
  builder.append(OpType::invoke, {9}, "add", Edn(5));
  for (const auto* value : {"0", "5"}) read(value, true);
  EXPECT_EQ(result().validity(), Validity::valid);
  EXPECT_EQ(result().unknown, 1U);
}

TEST_F(CounterChecker, ThrowsForAReadThatIsNoInteger) {
  read("1.5", true);
  EXPECT_THROW(result(), std::invalid_argument);
}

TEST_F(CounterChecker, ThrowsForAdditionsThatCannotBeAddedUp) {
  constexpr auto most = std::numeric_limits<std::int64_t>::max();
  add(most - 10, OpType::ok);
  EXPECT_EQ(result().acceptable.intervals().front().lower, most - 10);
  add(10, OpType::ok);
  EXPECT_THROW(result(), std::invalid_argument);
}

TEST_F(CounterChecker, ThrowsForMoreSumsThanFitInMemory) {
  // Of powers of three any two selections come to different sums.
  std::int64_t power = 3;
  for (int i = 0; i < 10; ++i, power *= 3) add(power, OpType::info);
  EXPECT_EQ(result().acceptable.intervals().size(), 1024U);
  for (int i = 10; i < 35; ++i, power *= 3) add(power, OpType::info);
  EXPECT_THROW(result(), std::invalid_argument);
}

TEST_F(CounterChecker, ThrowsForTheOneNumberWhoseSizeDoesNotFit) {
  add(std::numeric_limits<std::int64_t>::min(), OpType::ok);
  EXPECT_THROW(result(), std::invalid_argument);
}

// Each final read is right if some of the additions of unknown outcome make it so.
TEST(Counter, AgreesWithTryingEveryOutcome) {
  Random random(7, 1);
  int right = 0;
  int wrong = 0;
  for (int round = 0; round < 5'000; ++round) {
    HistoryBuilder builder;
    std::int64_t definite = 0;
    std::vector<std::int64_t> unknown;
    for (std::int64_t process = 0; process < 6; ++process) {
      const auto delta = static_cast<std::int64_t>(random.below(12)) - 6;
      builder.append(OpType::invoke, {process}, "add", Edn(delta));
      if (random.chance(0.3)) {
        builder.append(OpType::info, Process::nemesis(), "add", Edn(100));
      }
      const auto outcome = static_cast<OpType>(random.below(4));  // `invoke`: none
      if (outcome != OpType::invoke) builder.append(outcome, {process}, "add", Edn(delta));
      if (outcome == OpType::ok) definite += delta;
      if (outcome == OpType::info || outcome == OpType::invoke) unknown.push_back(delta);
    }
    std::set<std::int64_t> sums{definite};
    for (const std::int64_t delta : unknown) {
      for (const std::int64_t sum : std::set(sums)) sums.insert(sum + delta);
    }
    const auto read = definite + static_cast<std::int64_t>(random.below(16)) - 8;
    builder.append(OpType::invoke, {9}, "read", Nil{}, true);
    builder.append(OpType::ok, {9}, "read", Edn(read), true);
    const bool is_right = sums.contains(read);
    (is_right ? right : wrong) += 1;
    ASSERT_EQ(check_counter(builder.history()).errors.empty(), is_right) << round;
  }
  EXPECT_GT(right, 1'000);
  EXPECT_GT(wrong, 1'000);
}

TEST(IntegerSet, AgreesWithASetOfNumbers) {
  Random random(1, 1);
  for (int round = 0; round < 200; ++round) {
    const auto start = static_cast<std::int64_t>(random.below(20));
    IntegerSet intervals(start);
    std::set<std::int64_t> numbers{start};
    for (int i = 0; i < 7; ++i) {
      const auto delta = static_cast<std::int64_t>(random.below(30)) - 15;
      intervals.add_shifted(delta);
      for (const auto number : std::set(numbers)) numbers.insert(number + delta);
    }
    for (std::int64_t number = -130; number < 150; ++number) {
      ASSERT_EQ(intervals.contains(number), numbers.contains(number)) << number;
    }
    for (std::size_t i = 1; i < intervals.intervals().size(); ++i) {
      ASSERT_GT(intervals.intervals()[i].lower, intervals.intervals()[i - 1].upper + 1);
    }
  }
}

}  // namespace
}  // namespace bruit::workbench::counter_test

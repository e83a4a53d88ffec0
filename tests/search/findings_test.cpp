// What a search does with a failure: it shrinks the test, and counts how often it fails.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "search/instant_jobs.h"

namespace bruit::workbench::hunt_test {
namespace {

TEST(Hunt, EndsAtItsDeadlineAlthoughNoRerunEnds) {
  InstantJobs jobs([](const HuntCase&) { return Kind::failed; });
  HuntLimits limits = until(jobs, 1000);
  limits.last_tests = {};
  limits.deadline = std::chrono::steady_clock::now() + std::chrono::seconds(2);
  const HuntResult result = hunt(plan(), limits, jobs, [&](const HuntProgress& progress) {
    if (progress.phase != HuntProgress::Phase::search) jobs.waits_in_vain = 1;
  });
  ASSERT_TRUE(result.find);
  EXPECT_EQ(result.find->repeated, 0U);
}

TEST(Hunt, FindsTheOneFaultThatBreaksAProgram) {
  InstantJobs jobs(
      [](const HuntCase& test) { return has<Kill>(test) ? Kind::failed : Kind::passed; });
  const HuntResult result = hunt(plan(), until(jobs, 1000), jobs);
  ASSERT_TRUE(result.find);
  EXPECT_TRUE(has<Kill>(result.find->test));
  const HuntSize size = size_of(result.find->test);
  EXPECT_EQ(size.nodes, 1U);
  EXPECT_EQ(size.faults, 1U);
  EXPECT_LE(size.operations, 6U);
  EXPECT_EQ(result.find->failed_again, 10U);
}

// As a node does that takes ids from its clock: on a crowded machine no two come within one tick.
TEST(Hunt, ShrinksAndCountsOnAMachineThatIsNotCrowded) {
  InstantJobs jobs(
      [&](const HuntCase&) { return jobs.running() < jobs.cores ? Kind::failed : Kind::passed; });
  jobs.cores = 2;
  const HuntResult result = hunt(plan(), until(jobs, 100), jobs);
  ASSERT_TRUE(result.find);
  EXPECT_EQ(size_of(result.find->test).operations, 1U);
  EXPECT_EQ(result.find->failed_again, 10U);
}

TEST(Hunt, EndsShrinkingInTimeThoughNoTestOfARoundHasEnded) {
  InstantJobs jobs([](const HuntCase&) { return Kind::failed; });
  HuntLimits limits = until(jobs, 100);
  limits.shrinking_time = std::chrono::milliseconds(5);
  const HuntResult result = hunt(plan(), limits, jobs, [&](const HuntProgress& progress) {
    jobs.waits_in_vain = progress.phase == HuntProgress::Phase::shrink ? 1 : 0;
  });
  ASSERT_TRUE(result.find);
  EXPECT_EQ(result.find->failed_again, 10U);
}

TEST(Hunt, SaysHowOftenAProgramFailsThatDoesNotAlways) {
  std::uint64_t runs = 0;
  InstantJobs jobs([&](const HuntCase&) { return ++runs % 3 == 0 ? Kind::failed : Kind::passed; });
  const HuntResult result = hunt(plan(), until(jobs, 50), jobs);
  ASSERT_TRUE(result.find);
  EXPECT_GE(result.find->failed_again, 3U);
  EXPECT_LE(result.find->failed_again, 4U);
}

// Time to recover changes nothing about a register, so what was seen once was seen.
TEST(Hunt, ReportsAFailureThatNeverCameAgain) {
  const auto hunt_with = [](Workload workload, bool rules_out_slowness = false) {
    std::uint64_t runs = 0;
    InstantJobs jobs([&](const HuntCase&) { return ++runs == 7 ? Kind::failed : Kind::passed; });
    jobs.amend = [&](const HuntCase&, TestRecord& record) {
      if (rules_out_slowness) rule_out_slowness(record);
    };
    HuntPlan rare = plan();
    rare.workload = workload;
    return hunt(rare, until(jobs, 300), jobs);
  };
  const HuntResult of_register = hunt_with(Workload::lin_kv);
  ASSERT_TRUE(of_register.find);
  EXPECT_EQ(of_register.find->failed_again, 0U);
  EXPECT_FALSE(of_register.find->is_doubtful);
  const HuntResult of_lost_value = hunt_with(Workload::broadcast);
  ASSERT_TRUE(of_lost_value.find);
  EXPECT_TRUE(of_lost_value.find->is_doubtful) << "the nodes may have been slow";
  const HuntResult of_crash = hunt_with(Workload::broadcast, true);
  ASSERT_TRUE(of_crash.find);
  EXPECT_FALSE(of_crash.find->is_doubtful);
}

TEST(Hunt, KeepsRealThreadsForAFailureThatNeedsThem) {
  InstantJobs jobs([](const HuntCase& test) {
    return test.time == HuntTime::real_threads ? Kind::failed : Kind::passed;
  });
  const HuntResult result = hunt(virtual_plan(), until(jobs, 100), jobs);
  ASSERT_TRUE(result.find);
  EXPECT_EQ(result.find->test.time, HuntTime::real_threads);
  EXPECT_EQ(result.find->failed_again, 10U);
}

TEST(Hunt, MovesAFailureWithRealThreadsToVirtualTimeIfItOccursThereToo) {
  const std::uint64_t seed = draw_case(virtual_plan(), real_threads_every - 1).seed;
  InstantJobs jobs(
      [&](const HuntCase& test) { return test.seed == seed ? Kind::failed : Kind::passed; });
  const HuntResult result = hunt(virtual_plan(), until(jobs, 100), jobs);
  ASSERT_TRUE(result.find);
  EXPECT_EQ(result.find->test.time, HuntTime::virtual_time);
}

TEST(Hunt, DoesNotBlameThreadsForAFailureThatNeedsOnlyALatency) {
  HuntPlan plan = virtual_plan();
  while (draw_case(plan, real_threads_every - 1).latency > Duration::zero()) ++plan.seed;
  const std::uint64_t seed = draw_case(plan, real_threads_every - 1).seed;
  InstantJobs jobs([&](const HuntCase& test) {
    const bool takes_time = test.time == HuntTime::real_threads || test.latency > Duration::zero();
    return test.seed == seed && takes_time ? Kind::failed : Kind::passed;
  });
  const HuntResult result = hunt(plan, until(jobs, 100), jobs);
  ASSERT_TRUE(result.find);
  EXPECT_EQ(result.find->test.time, HuntTime::virtual_time);
}

TEST(Hunt, ShrinksTheTimesOfATestInVirtualTime) {
  using std::chrono::seconds;
  InstantJobs jobs([](const HuntCase& test) {
    return has<CutLinks>(test) && test.time_limit >= seconds(17) ? Kind::failed : Kind::passed;
  });
  const HuntResult result = hunt(virtual_plan(), until(jobs, 5000), jobs);
  ASSERT_TRUE(result.find);
  EXPECT_EQ(result.find->test.time_limit, seconds(17));
  EXPECT_EQ(result.find->test.recovery, seconds(34)) << "enough for an exponential backoff";
}

TEST(Hunt, TakesALargerTestIfTheSmallestFailsTooSeldom) {
  std::uint64_t runs = 0;
  InstantJobs jobs([&](const HuntCase& test) {
    const bool is_rare = size_of(test).operations <= 3;
    return !is_rare || ++runs % 5 < 3 ? Kind::failed : Kind::passed;
  });
  HuntLimits limits = until(jobs, 50);
  limits.counted_most = 20;
  const HuntResult result = hunt(plan(), limits, jobs);
  ASSERT_TRUE(result.find);
  EXPECT_GT(runs, 0U);
  EXPECT_EQ(result.find->failed_again, 10U);
  EXPECT_GT(size_of(result.find->test).operations, 3U);
}

TEST(Hunt, TakesAFewOperationsMoreIfThenItFailsEachTime) {
  std::uint64_t runs = 0;
  InstantJobs jobs([&](const HuntCase& test) {
    return size_of(test).operations > 1 || ++runs % 10 != 0 ? Kind::failed : Kind::passed;
  });
  const HuntResult result = hunt(plan(), until(jobs, 50), jobs);
  ASSERT_TRUE(result.find);
  EXPECT_EQ(result.find->failed_again, 10U);
  EXPECT_LE(size_of(result.find->test).operations, 6U);
}

// Whatever is smallest of all that is wrong: a crash that any test shows may hide a lost value.
TEST(Hunt, StaysWithTheMistakeThatItFound) {
  InstantJobs jobs(
      [](const HuntCase& test) { return has<Kill>(test) ? Kind::failed : Kind::passed; });
  jobs.violation = [](const HuntCase& test) {
    return size_of(test).operations > 3 ? "loss" : "crash";
  };
  const HuntResult result = hunt(plan(), until(jobs, 1000), jobs);
  ASSERT_TRUE(result.find);
  EXPECT_EQ(size_of(result.find->test).operations, 4U);
  EXPECT_THAT(result.find->outcome.failures, testing::ElementsAre(FailureKey{"loss"}));
}

TEST(Hunt, FindsFourOperationsFarApartAmongHundreds) {
  InstantJobs jobs([](const HuntCase& test) {
    std::set<std::int32_t> lacks{3, 170, 171, 555};
    for (const auto& operation : asked_in(test)) lacks.erase(operation.what.arguments.front());
    return lacks.empty() ? Kind::failed : Kind::passed;
  });
  jobs.cores = 2;
  const HuntResult result = hunt(plan(), until(jobs, 1000), jobs);
  ASSERT_TRUE(result.find);
  EXPECT_EQ(size_of(result.find->test).operations, 4U);
  EXPECT_EQ(result.find->test.scenario.operations->front().at, Duration::zero())
      << "the tidiest of them";
  EXPECT_LT(result.progress.runs - result.find->found_after, 600U);
}

TEST(Hunt, TakesAnotherTestIfTheFirstDoesNotBecomeSmall) {
  std::optional<std::uint64_t> first;
  InstantJobs jobs([&](const HuntCase& test) {
    if (!first) first = test.seed;
    return test.seed == first && test.scenario.operations ? Kind::passed : Kind::failed;
  });
  const HuntResult result = hunt(plan(), until(jobs, 1000), jobs);
  ASSERT_TRUE(result.find);
  EXPECT_EQ(size_of(result.find->test).operations, 1U);
}

TEST(Hunt, CutsARepeatableTestOffAfterItsFailureAndRerunsItTwice) {
  constexpr std::chrono::milliseconds failure(3);
  std::vector<HuntCase> tests;
  InstantJobs jobs([&](const HuntCase& test) {
    tests.push_back(test);
    return size_of(test).operations > 3 ? Kind::failed : Kind::passed;
  });
  jobs.amend = [&](const HuntCase&, TestRecord& record) {
    record.repeatability.is_repeatable = true;
    rule_out_slowness(record);
    for (Verdict::Finding& finding : record.verdict.findings) finding.time = failure;
  };
  jobs.places = 1;
  HuntLimits limits = counted(1);
  limits.shrinking_tests_max = 1;
  const HuntFind find = hunt(plan(), limits, jobs).find.value();
  EXPECT_GT(size_of(tests.front()).operations, 4U);
  EXPECT_EQ(find.test.scenario.operations.value().back().at, failure);
  EXPECT_EQ(std::pair(find.failed_again, find.repeated), std::pair(2U, 2U));
  EXPECT_EQ(tests.size(), 4U);
}

TEST(Hunt, RerunsATestTenTimesIfItOnlySeemedRepeatable) {
  std::uint64_t runs = 0;
  InstantJobs jobs([&](const HuntCase&) { return ++runs == 3 ? Kind::passed : Kind::failed; });
  jobs.amend = [](const HuntCase&, TestRecord& record) {
    record.repeatability.is_repeatable = true;
    rule_out_slowness(record);
  };
  HuntLimits limits = counted(1);
  limits.shrinking_tests_max = 0;
  const HuntFind find = hunt(plan(), limits, jobs).find.value();
  EXPECT_EQ(std::pair(find.failed_again, find.repeated), std::pair(9U, 10U));
}

}  // namespace
}  // namespace bruit::workbench::hunt_test

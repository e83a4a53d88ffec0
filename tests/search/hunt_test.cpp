// Which tests a search runs, when it ends, and when it is inconclusive.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <tuple>

#include "search/instant_jobs.h"

namespace bruit::workbench::hunt_test {
namespace {

// The tests of the opening are not drawn, so the shares of the drawn tests do not apply to them.
std::uint64_t runs_beside_opening(const HuntProgress& progress) {
  return progress.runs - progress.stages.at(static_cast<std::size_t>(SearchStage::opening)).tests;
}

TEST(Hunt, MeasuresTheLongerOfStartAndFailoverAndDiscountsEarlierTests) {
  using std::chrono::seconds;
  InstantJobs jobs([](const HuntCase& test) {
    return test.warm_up >= seconds(2) ? Kind::passed : Kind::undecided;
  });
  jobs.amend = [](const HuntCase& test, TestRecord& record) {
    const seconds needed(has<CutLinks>(test) ? 5 : 2);
    if (is_probe(test) && test.time_limit > needed) record.seen.clients.successes = {{0, needed}};
  };
  const HuntProgress progress = hunt(virtual_plan(), until(jobs, 100), jobs).progress;
  ASSERT_TRUE(progress.time_scale);
  EXPECT_EQ(progress.time_scale->unit, seconds(5));
  EXPECT_EQ(progress.undecided, 0U);
  EXPECT_TRUE(progress.has_restarted);
  EXPECT_GT(2 * progress.long_tests, progress.runs);
}

TEST(Hunt, GivesAWarmUpToAClusterThatStartsQuicklyButLeftATestInconclusive) {
  using std::chrono::milliseconds;
  InstantJobs jobs([](const HuntCase& test) {
    return test.warm_up >= milliseconds(60) ? Kind::passed : Kind::undecided;
  });
  jobs.amend = [](const HuntCase&, TestRecord& record) {
    record.seen.clients.successes = {{0, milliseconds(60)}};
  };
  const HuntProgress progress = hunt(virtual_plan(), until(jobs, 100), jobs).progress;
  EXPECT_EQ(progress.undecided, 0U);
  EXPECT_GT(2 * progress.long_tests, runs_beside_opening(progress));
}

TEST(Hunt, TellsWhatItTriedOfAProgramThatHolds) {
  InstantJobs jobs([](const HuntCase&) { return Kind::passed; });
  HuntPlan without_aims = virtual_plan();
  without_aims.workload = Workload::echo;
  without_aims.has_fixed_node_count = true;
  const HuntResult result = hunt(without_aims, until(jobs, 300), jobs);
  EXPECT_FALSE(result.find);
  EXPECT_FALSE(result.is_mostly_undecided());
  EXPECT_GE(result.progress.runs, 280U);
  EXPECT_EQ(result.progress.with_real_threads,
            runs_beside_opening(result.progress) / real_threads_every);
  EXPECT_EQ(result.progress.in_virtual_time + result.progress.with_real_threads,
            result.progress.runs);
  EXPECT_GT(result.progress.without_faults, 0U);
  for (const FaultKind kind : hunted_kinds_of_nodes()) {
    EXPECT_GT(result.progress.with_fault[static_cast<std::size_t>(kind)], 0U) << hunted_name(kind);
  }
}

TEST(Hunt, DoesNotTakeWhatCannotBeToldForAMistake) {
  InstantJobs jobs([](const HuntCase&) { return Kind::undecided; });
  const HuntResult result = hunt(plan(), until(jobs, 50), jobs);
  EXPECT_FALSE(result.find);
  EXPECT_EQ(result.progress.undecided, result.progress.runs);
}

TEST(Hunt, LetsTestsEndThatTakeLongerThanTheSearch) {
  InstantJobs jobs([](const HuntCase&) { return Kind::passed; });
  HuntLimits limits = until(jobs, 1);
  jobs.waits_in_vain = 1;
  EXPECT_EQ(hunt(plan(), limits, jobs).progress.runs, jobs.places);
  limits.last_tests = {};
  jobs.started = 0;
  jobs.waits_in_vain = 1;
  EXPECT_EQ(hunt(plan(), limits, jobs).progress.runs, 0U) << "not for ever";
}

Kind needs_ten_seconds(const HuntCase& test) {
  return test.recovery < quiet_period ? Kind::failed : Kind::passed;
}

TEST(Hunt, ExcusesNodesThatFailExactlyWhenTheRecoveryIsShort) {
  for (const HuntPlan& each : {plan(), virtual_plan()}) {
    InstantJobs jobs(needs_ten_seconds);
    const HuntResult result = hunt(each, until(jobs, 2000), jobs);
    EXPECT_FALSE(result.find);
    EXPECT_EQ(result.progress.failed, 1U);
  }
}

TEST(Hunt, ReportsACrashThatNeedsAShortRecovery) {
  InstantJobs jobs(needs_ten_seconds);
  jobs.amend = [](const HuntCase&, TestRecord& record) { rule_out_slowness(record); };
  const HuntResult result = hunt(virtual_plan(), until(jobs, 100), jobs);
  ASSERT_TRUE(result.find);
  EXPECT_LT(result.find->test.recovery, quiet_period);
  EXPECT_EQ(result.find->failed_again, 10U);
}

TEST(Hunt, IsInconclusiveIfMostTestsAre) {
  std::uint64_t runs = 0;
  InstantJobs jobs(
      [&](const HuntCase&) { return ++runs % 3 == 0 ? Kind::passed : Kind::undecided; });
  EXPECT_TRUE(hunt(plan(), until(jobs, 100), jobs).is_mostly_undecided());
}

TEST(Hunt, RepeatsATestInRealTimeIfVirtualTimeCannotRunIt) {
  HuntPlan without_clocks = virtual_plan();
  std::erase_if(without_clocks.faults, needs_virtual_time);
  const std::uint64_t seed = draw_case(without_clocks, 0).seed;
  InstantJobs jobs([&](const HuntCase& test) {
    if (test.time == HuntTime::virtual_time) return Kind::undecided;
    return test.seed == seed ? Kind::failed : Kind::passed;
  });
  jobs.amend = [](const HuntCase& test, TestRecord& record) {
    if (test.time == HuntTime::virtual_time) need_real_time(record, "node n0 spins");
  };
  const HuntResult result = hunt(without_clocks, until(jobs, 100), jobs);
  ASSERT_TRUE(result.find);
  EXPECT_EQ(result.find->test.time, HuntTime::usual);
  EXPECT_EQ(result.progress.why_real_time, "node n0 spins");
}

TEST(Hunt, WithSocketsNoTestRunsInRealTime) {
  HuntPlan with_sockets = virtual_plan();
  with_sockets.faults = {FaultKind::partition};
  with_sockets.sockets = true;
  InstantJobs jobs([](const HuntCase& test) {
    EXPECT_EQ(test.time, HuntTime::virtual_time);
    return Kind::undecided;
  });
  jobs.amend = [](const HuntCase&, TestRecord& record) { need_real_time(record, "n0 spins"); };
  EXPECT_TRUE(hunt(with_sockets, until(jobs, 100), jobs).is_inconclusive());
  EXPECT_GT(jobs.started, 2 * real_threads_every);
}

HuntResult hunt_a_spinning_node(std::uint64_t runs, bool falls_silent) {
  HuntPlan without_clocks = virtual_plan();
  std::erase_if(without_clocks.faults, needs_virtual_time);
  InstantJobs jobs([](const HuntCase& test) {
    return test.time == HuntTime::virtual_time ? Kind::undecided : Kind::passed;
  });
  jobs.amend = [&](const HuntCase& test, TestRecord& record) {
    if (test.time == HuntTime::virtual_time) need_real_time(record, "node n0 spins");
    if (falls_silent) add_finding(record, "fell-silent", Severity::warning, "n0 fell silent");
  };
  HuntLimits limits = until(jobs, runs);
  limits.verdicts_in_real_time_min = 50;
  return hunt(without_clocks, limits, jobs);
}

TEST(Hunt, ASpinningNodeNeedsSeveralCleanRunsInRealTime) {
  EXPECT_FALSE(hunt_a_spinning_node(100, false).is_inconclusive());
  EXPECT_TRUE(hunt_a_spinning_node(2, false).is_inconclusive());
  EXPECT_EQ(hunt_a_spinning_node(100, true).progress.why_unchecked, "in real time, n0 fell silent");
}

TEST(Hunt, KeepsARareFailureThatWasWaitingWhenTheProbeBegan) {
  std::uint64_t tests = 0;
  InstantJobs jobs([&](const HuntCase&) {
    ++tests;
    if (tests == 1) return Kind::undecided;
    return tests == 2 ? Kind::failed : Kind::passed;
  });
  jobs.amend = [](const HuntCase&, TestRecord& record) { rule_out_slowness(record); };
  jobs.ends_last_first = true;
  const HuntResult result = hunt(virtual_plan(), counted(40), jobs);
  ASSERT_TRUE(result.find);
  EXPECT_EQ(result.find->failed_again, 0U);
}

TEST(Hunt, ATestWithRealThreadsDoesNotHoldUpASingleJob) {
  InstantJobs jobs([](const HuntCase&) { return Kind::passed; });
  jobs.places = 1;
  jobs.never_ends = HuntTime::real_threads;
  HuntLimits limits = until(jobs, 100);
  limits.deadline = std::chrono::steady_clock::now() + limits.last_tests + std::chrono::minutes(1);
  EXPECT_GT(hunt(virtual_plan(), limits, jobs).progress.in_virtual_time, 3 * real_threads_every);
}

TEST(Hunt, TakesTheSameCourseInWhateverOrderItsTestsEnd) {
  const auto find_with = [](std::size_t places, bool ends_last_first) {
    InstantJobs jobs([](const HuntCase& test) {
      const bool fails = has<Pause>(test) && test.warm_up > Duration::zero() && test.seed % 3 == 0;
      return fails && size_of(test).operations > 2 ? Kind::failed : Kind::passed;
    });
    jobs.amend = [](const HuntCase&, TestRecord& record) {
      record.repeatability.is_repeatable = true;
 rule_out_slowness(record);
      record.seen.clients.successes = {{0, std::chrono::seconds(1)}};
    };
    jobs.places = places;
    jobs.ends_last_first = ends_last_first;
    HuntPlan repeatable = virtual_plan();
    repeatable.has_real_threads = false;
    HuntLimits limits = counted(1000);
    limits.shrinking_tests_max = 30;
    const HuntResult result = hunt(repeatable, limits, jobs);
    EXPECT_LE(result.progress.runs, result.find.value().found_after + 30 + limits.repetitions);
    return std::tuple(result.find->test, result.find->found_after, result.progress.runs);
  };
  EXPECT_EQ(find_with(1, false), find_with(7, false));
  EXPECT_EQ(find_with(1, false), find_with(4, true));
}

// Each run has a sync of its own, so that every stage of a search with pilots has tests.
TEST(Hunt, RunsEveryStageInTheSameOrderHoweverManyTestsRunAtOnce) {
  const auto course_with = [](std::size_t places, bool ends_last_first) {
    std::vector<HuntCase> tests;
    InstantJobs jobs([&](const HuntCase& test) {
      tests.push_back(test);
      return Kind::passed;
    });
    jobs.amend = [](const HuntCase& test, TestRecord& record) {
      record.seen.clients.successes = {{0, std::chrono::milliseconds(1)}};
      const bool is_struck = !test.aims.empty() && !test.scenario.faults.empty();
      const Duration at = is_struck ? test.scenario.faults.back().at : Duration();
      const std::string path(1 + test.seed % 50, is_struck ? 'x' : 'y');
      record.seen.disks.syncs = {{0, at, at + std::chrono::milliseconds(2), true, {}, "fsync()", path}};
    };
    jobs.places = places;
    jobs.ends_last_first = ends_last_first;
    HuntPlan stores = virtual_plan();
    stores.workload = Workload::txn_list_append;
    stores.has_real_threads = false;
    stores.has_directories = true;
    const HuntProgress progress = hunt(stores, counted(200), jobs).progress;
    using enum SearchStage;
    for (const SearchStage stage : {random, crossing, pilot, aged_pilot, opening, aimed, again}) {
      EXPECT_GT(progress.stages.at(static_cast<std::size_t>(stage)).tests, 0U)
          << names_of(stage).key;
    }
    return tests;
  };
  EXPECT_TRUE(course_with(1, false) == course_with(7, false));
  EXPECT_TRUE(course_with(1, false) == course_with(4, true));
}

TEST(Hunt, TheOpeningOfNodesHasEveryKindAndAnOutageThatOutlastsRetries) {
  std::set<FaultKind> kinds;
  InstantJobs jobs([&](const HuntCase& test) {
    if (test.stage == SearchStage::opening) kinds.insert(test.aims.front().kind);
    return Kind::passed;
  });
  hunt(virtual_plan(), counted(100), jobs);
  EXPECT_THAT(kinds, testing::ElementsAreArray(hunted_kinds_of_nodes()));

  InstantJobs impatient([](const HuntCase& test) {
    const auto& faults = test.scenario.faults;
    const bool is_long = faults.size() == 2 && faults[1].at - faults[0].at >= long_outage;
    return is_long && has<Kill>(test) ? Kind::failed : Kind::passed;
  });
  HuntPlan kills = virtual_plan();
  kills.faults = {FaultKind::kill};
  const HuntResult result = hunt(kills, counted(24), impatient);
  ASSERT_TRUE(result.find);
  EXPECT_EQ(result.progress.stages.at(static_cast<std::size_t>(SearchStage::opening)).failures, 1U);
  EXPECT_GT(result.progress.passes.at("milder_faults").tests, 0U);
  EXPECT_EQ(result.progress.passes.at("milder_faults").successes, 0U);
}

TEST(Hunt, ExtendsItsTimeUntilEnoughTestsHaveEnded) {
  using std::chrono::seconds;
  EXPECT_FALSE(has_run_out(seconds(59), seconds(60), 1000, 40));
  EXPECT_TRUE(has_run_out(seconds(60), seconds(60), 40, 40));
  EXPECT_FALSE(has_run_out(seconds(600), seconds(60), 39, 40));
  EXPECT_TRUE(has_run_out(time_extension_max * seconds(60), seconds(60), 0, 40));
  InstantJobs jobs([](const HuntCase&) { return Kind::failed; });
  HuntLimits limits = counted(10);
  limits.shrinking_time = {};
  limits.shrinking_tests_min = 80;
  EXPECT_TRUE(hunt(plan(), limits, jobs).progress.is_shrinking_cut_short) << "0s stays 0s";
}

TEST(Hunt, IsInconclusiveIfTheTestsOfARequestedFaultHadNoVerdict) {
  InstantJobs jobs(
      [](const HuntCase& test) { return has<Pause>(test) ? Kind::undecided : Kind::passed; });
  HuntPlan requested = plan();
  requested.faults = {FaultKind::partition, FaultKind::loss, FaultKind::hold, FaultKind::pause};
  EXPECT_FALSE(hunt(requested, counted(100), jobs).is_inconclusive());
  requested.are_faults_requested = true;
  EXPECT_THAT(
      hunt(requested, counted(100), jobs).progress.gaps,
      testing::ElementsAre(testing::StartsWith("No test with a verdict had the fault pause")));
}

TEST(Hunt, CountsAFaultOfLinksOnlyIfItMetAMessage) {
  InstantJobs jobs([](const HuntCase&) { return Kind::passed; });
  jobs.amend = [](const HuntCase&, TestRecord& record) { record.seen.link_effects = {.delayed = 1}; };
  HuntPlan requested = plan();
  requested.faults = {FaultKind::loss, FaultKind::slow_host, FaultKind::pause};
  const HuntResult offered = hunt(requested, counted(100), jobs);
  EXPECT_FALSE(offered.is_inconclusive());
  EXPECT_EQ(offered.progress.with_fault[static_cast<std::size_t>(FaultKind::loss)], 0U);
  requested.are_faults_requested = true;
  EXPECT_THAT(hunt(requested, counted(100), jobs).progress.gaps,
              testing::ElementsAre("The fault loss met a message in no test with a verdict. The "
                                   "nodes sent nothing to each other."));
}

TEST(Hunt, MeasuresTheTimeScaleOfServersFirstAndDiscardsNoTest) {
  std::vector<bool> are_probes;
  InstantJobs jobs([&](const HuntCase& test) {
    are_probes.push_back(is_probe(test));
    return Kind::passed;
  });
  jobs.amend = [](const HuntCase&, TestRecord& record) {
    record.seen.clients.successes = {{0, std::chrono::seconds(1)}};
  };
  HuntPlan servers = virtual_plan();
  servers.sockets = servers.has_servers = true;
  std::set<std::string_view> awaited;
  const HuntProgress progress = hunt(servers, counted(40), jobs, [&](const HuntProgress& now) {
                                  awaited.insert(now.awaited_test);
                                }).progress;
  EXPECT_TRUE(std::ranges::is_sorted(are_probes, std::greater()));
  EXPECT_EQ(std::ranges::count(are_probes, false), 40);
  EXPECT_FALSE(progress.has_restarted);
  EXPECT_THAT(awaited, testing::IsSupersetOf({"a probe of the time scale", "a long test"}));
}

TEST(Hunt, NamesTheNodesWithoutWhichTheOthersAcceptNoChange) {
  const auto indispensable = [](bool ends_early) {
    InstantJobs jobs([](const HuntCase&) { return Kind::passed; });
    jobs.amend = [&](const HuntCase& test, TestRecord& record) {
      const bool lacks_n1 = is_probe(test) && has<CutLinks>(test) &&
                            std::get<CutLinks>(test.scenario.faults[0].fault).links.sources[0] == 1;
      if (!lacks_n1) record.seen.clients.successes = {{0, std::chrono::milliseconds(1)}};
      if (lacks_n1 && ends_early) record.verdict.findings.push_back({.kind = "end", .ended_test = true});
    };
    return hunt(virtual_plan(), counted(40), jobs).progress.time_scale.value().indispensable_nodes;
  };
  EXPECT_THAT(indispensable(false), testing::ElementsAre(1));
  EXPECT_THAT(indispensable(true), testing::IsEmpty());
}

TEST(Hunt, IsInconclusiveIfItIsInterruptedAndKeepsAProbeThatRanAway) {
  InstantJobs jobs([](const HuntCase&) { return Kind::passed; });
  HuntLimits limits = counted(1000);
  limits.stop = [&] { return jobs.started >= 100; };
  EXPECT_TRUE(hunt(plan(), limits, jobs).is_inconclusive());

  jobs.started = 99;
  jobs.waits_in_vain = 1;
  jobs.amend = [](const HuntCase&, TestRecord& record) {
    add_finding(record, finding_kinds::runaway, Severity::doubt, "beats");
  };
  HuntPlan servers = virtual_plan();
  servers.has_servers = true;
  const HuntResult result = hunt(servers, limits, jobs);
  ASSERT_TRUE(result.has_stopped_test());
  EXPECT_TRUE(is_probe(result.progress.stopped->test));
}

TEST(Hunt, OneRunawayAmongManyTestsMakesItInconclusive) {
  InstantJobs jobs([](const HuntCase&) { return Kind::passed; });
  jobs.amend = [&](const HuntCase&, TestRecord& record) {
    if (jobs.started == 50) add_finding(record, finding_kinds::runaway, Severity::doubt, "beats");
  };
  const HuntResult result = hunt(plan(), counted(100), jobs);
  EXPECT_TRUE(result.is_inconclusive());
  EXPECT_EQ(result.progress.stopped.value().outcome.folder, "kept");
}

TEST(Hunt, GivesUpANodeThatNeverStarts) {
  InstantJobs jobs([](const HuntCase&) { return Kind::undecided; });
  jobs.never_begin = true;
  const HuntResult result = hunt(plan(), until(jobs, 1'000'000), jobs);
  EXPECT_FALSE(result.find);
  EXPECT_LE(result.progress.runs, 50U);
}

TEST(Hunt, EndsAtOnceWhenItIsStopped) {
  InstantJobs jobs([](const HuntCase&) { return Kind::failed; });
  HuntLimits limits = until(jobs, 1000);
  limits.stop = [&] { return jobs.started >= 20; };
  const HuntResult result = hunt(plan(), limits, jobs);
  ASSERT_TRUE(result.find);
  EXPECT_LE(jobs.started, 40U);
  EXPECT_EQ(result.find->repeated, 0U) << "what was not run is not counted";
}

}  // namespace
}  // namespace bruit::workbench::hunt_test

// A hunt tells a bug from a fault that the challenge never has.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <string>
#include <variant>
#include <vector>

#include "bruit/cli/output/search/hunt_report.h"
#include "bruit/search/draw_case.h"
#include "bruit/search/smaller_cases.h"
#include "bruit/workbench/workloads/challenge.h"
#include "cli/bruit_command.h"

namespace bruit::cli::hunt_findings_test {
namespace {

using std::chrono::milliseconds;
using testing::HasSubstr;
using testing::Not;
using workbench::HuntCase;
using workbench::Workload;

bool is_partition(const workbench::TimedFault& timed) {
  return std::holds_alternative<workbench::StartPartition>(timed.fault) ||
         std::holds_alternative<workbench::StopPartition>(timed.fault);
}

void expect_within(const HuntCase& test, const workbench::TestOptions& challenge) {
  EXPECT_EQ(test.workload, challenge.load.workload);
  const std::size_t nodes = challenge.load.nodes.size();
  EXPECT_THAT(test.nodes, testing::AnyOf(nodes, nodes == 25 ? 3 : nodes));
  EXPECT_LE(test.clients, challenge.load.concurrency);
  EXPECT_GE(test.latency, challenge.environment.latency);
  EXPECT_LE(test.latency,
            std::max<workbench::Duration>(challenge.environment.latency, milliseconds(50)));
  const auto& faults = test.scenario.faults;
  EXPECT_TRUE(std::all_of(faults.begin(), faults.end(), is_partition));
  EXPECT_TRUE(challenge.faults.has(workbench::FaultKind::partition) || faults.empty());
}

TEST(HuntFindings, TestsOfAChallengeStayWithinItWhenGeneratedAndShrunk) {
  for (const char* name : {"1", "2", "3b", "3c", "3d", "4", "5a", "5c", "6b", "6c"}) {
    SCOPED_TRACE(name);
    const workbench::HuntPlan plan = workbench::plan_for_challenge(name, 1);
    const workbench::TestOptions& challenge = workbench::series_of(name).back()->options;
    bool has_faults = false;
    for (std::uint64_t number = 0; number < 20; ++number) {
      HuntCase test = workbench::draw_case(plan, number);
      expect_within(test, challenge);
      has_faults = has_faults || !test.scenario.faults.empty();
      test.scenario.operations = std::vector<workbench::TimedOperation>(2);
      for (const HuntCase& smaller : workbench::smaller_cases(test)) {
        expect_within(smaller, challenge);
      }
    }
    EXPECT_EQ(has_faults, challenge.faults.has(workbench::FaultKind::partition));
  }
}

TEST(HuntFindings, ALargeChallengeBeginsWithFewNodesAndLaterHasPartitionsOfAllOfThem) {
  const workbench::HuntPlan plan = workbench::plan_for_challenge("3e", 1);
  EXPECT_TRUE(workbench::draw_case(plan, 0).scenario.faults.empty());
  for (const std::uint64_t number : {0, 1, 7, 9}) {
    EXPECT_EQ(workbench::draw_case(plan, number).nodes, 3U) << number;
  }
  const HuntCase large = workbench::draw_case(plan, 10);
  EXPECT_EQ(large.nodes, 25U);
  EXPECT_FALSE(large.scenario.faults.empty());
}

TEST(HuntFindings, ABroadcastWithoutRetriesFailsOnlyTheChallengeWithPartitions) {
  const Finished found =
      BruitCommand("hunt", {"--challenge", "3c", "--strategy", "flood", "--seed", "1"}).finish();
  EXPECT_EQ(found.code, 1);
  EXPECT_THAT(found.out, HasSubstr("occurs with 5 nodes and a partition.\n"));
  EXPECT_THAT(found.out, Not(HasSubstr("Maelstrom")));
  BruitCommand calm("hunt", {"--challenge", "3B", "--strategy", "flood", "--tests", "50"});
  EXPECT_EQ(calm.finish().code, 0);
}

TEST(HuntFindings, AChallengeRejectsFlagsThatContradictIt) {
  for (const auto& flag : std::vector<std::vector<std::string>>{
           {"-w", "echo"}, {"--kinds", "loss"}, {"--node-count", "2"}}) {
    BruitCommand hunt("hunt", {"--challenge", "3c", "--strategy", "flood", flag[0], flag[1]});
    EXPECT_EQ(hunt.finish().code, 254) << flag[0];
  }
}

TEST(HuntFindings, NameWhatMaelstromAndTheChallengesDoNotHave) {
  HuntCase test{.workload = Workload::kafka, .nodes = 3, .clients = 3, .latency = milliseconds(50)};
  test.scenario.faults = {{.at = {}, .fault = workbench::DoubleMessage{{0, 1, 1}, {}}},
                          {.at = {}, .fault = workbench::Pause{0}},
                          {.at = {}, .fault = workbench::Resume{0}}};
  EXPECT_EQ(describe_conditions(test),
            "The failure occurs with 3 nodes, a latency of 50ms, a duplicated message and a paused "
            "node.\n"
            "Maelstrom cannot produce a duplicated message or a paused node.\n"
            "No kafka challenge has 3 nodes or a latency of 50ms.\n"
            "The node may still pass its challenge. To search only under the conditions of that "
            "challenge, use --challenge "
            "5a, 5b or 5c.\n");
  EXPECT_EQ(describe_conditions({.workload = Workload::kafka, .nodes = 2, .clients = 4}),
            "The failure occurs with 2 nodes and 2 clients per node.\n");
}

TEST(HuntFindings, NameATearingCutOnceAndWithoutMaelstrom) {
  HuntCase test{.workload = Workload::g_set, .nodes = 1, .clients = 1};
  test.scenario.faults = {{.at = {}, .fault = workbench::Kill{.cuts_power = true}}};
  EXPECT_THAT(describe_conditions(test), HasSubstr("Maelstrom cannot produce a power cut.\n"));
  test.scenario.faults.push_back(
      {.at = {}, .fault = workbench::Kill{.cuts_power = true, .loss = {.tear = 1}}});
  EXPECT_EQ(describe_conditions(test), "The failure occurs with a power cut that tears writes.\n");
}

TEST(HuntFindings, TheProgressLineSaysWhyATestWithManyOperationsIsSlow) {
  HuntCase test{.workload = Workload::g_set, .nodes = 1, .clients = 1};
  test.scenario.operations.emplace(100);
  EXPECT_THAT(std::string(workbench::kind_of_test(test)), Not(HasSubstr("thousands")));
  test.scenario.operations.emplace(5000);
  EXPECT_THAT(std::string(workbench::kind_of_test(test)), HasSubstr("thousands of operations"));
}

TEST(HuntFindings, NothingFoundListsTheWarnings) {
  BruitCommand hunt("hunt", {"--challenge", "3a", "--bin", bad_node("repeats-values"), "--tests",
                             "8", "--jobs", "2"});
  const Finished hunted = hunt.finish();
  EXPECT_EQ(hunted.code, 0) << hunted.out << hunted.err;
  EXPECT_THAT(hunted.out,
              testing::ContainsRegex("Add --strict[^\n]*\n  in [2-8] runs, for example: "));
}

TEST(HuntFindings, AreKeptHoweverThePathOfTheStoreIsWritten) {
  const TemporaryFolder folder;
  std::filesystem::create_directories(folder.path() / "project");
  std::filesystem::create_directory_symlink("project", folder.path() / "link");
  for (const char* store : {"project/../runs", "link/runs", "./project//other/"}) {
    const Finished hunted =
        run_bruit({"hunt", "-w", "unique-ids", "--bin", bad_node("repeats-ids"), "--kinds", "none",
                   "--shrink-for", "0s", "--seed", "1", "--store", folder.path() / store});
    EXPECT_EQ(hunted.code, 1) << store << hunted.err;
    const std::size_t report = hunted.out.find("Report: ");
    ASSERT_NE(report, std::string::npos) << hunted.out;
    const std::string path =
        hunted.out.substr(report + 8, hunted.out.find('\n', report) - report - 8);
    EXPECT_TRUE(std::filesystem::exists(path)) << path;
  }
}

}  // namespace
}  // namespace bruit::cli::hunt_findings_test

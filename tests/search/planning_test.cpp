// From a request to a plan, without a command line.
#include "bruit/search/planning/planning.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "bruit/basics/flag_error.h"

namespace bruit::workbench::planning_test {
namespace {

using testing::Contains;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;
using testing::StartsWith;
using Clock = SearchRequest::Time;

std::vector<NamedKinds> named(FaultKind kind) { return {{.kinds = {kind}}}; }

SearchRequest of_application(const std::vector<std::string>& services) {
  Application application{.file = "bruit.toml", .hosts = {{.name = "test", .service = "test"}}};
  for (const std::string& name : services) {
    application.hosts.push_back({.name = name, .service = name});
  }
  return {.application = std::make_shared<const Application>(std::move(application))};
}

HuntPlan planned(const SearchRequest& request, const std::optional<std::string>& obstacle = {}) {
  HuntPlan plan = plan_search(request);
  choose_time(request, obstacle, plan);
  return plan;
}

std::string refusal(const SearchRequest& request, const std::optional<std::string>& obstacle = {}) {
  try {
    planned(request, obstacle);
  } catch (const FlagError& error) {
    return error.what();
  }
  return "accepted";
}

TEST(Planning, ANodeGetsSmallClustersAndNoCrash) {
  const HuntPlan plan = planned({.program = "node", .seed = 7});
  EXPECT_EQ(plan.seed, 7);
  EXPECT_EQ(plan.nodes_most, 3);
  EXPECT_EQ(plan.long_test_nodes(5), 5);
  EXPECT_THAT(plan.faults, Contains(FaultKind::partition));
  EXPECT_THAT(plan.faults, Not(Contains(FaultKind::power_cut)));
  EXPECT_TRUE(plan.virtual_time && plan.has_real_threads);
  EXPECT_FALSE(plan.are_faults_requested || plan.has_directories || plan.sockets);
}

TEST(Planning, AServerAlsoLosesItsPower) {
  const HuntPlan plan = planned({.program = "adapter", .sandbox = {.server = "etcd"}});
  EXPECT_THAT(plan.faults, Contains(FaultKind::power_cut));
  EXPECT_TRUE(plan.sockets && plan.has_servers && plan.has_directories);
}

TEST(Planning, ANodeCountAlsoBoundsTheLongTests) {
  EXPECT_EQ(planned({.program = "node", .nodes_max = 3}).long_test_nodes(5), 3);
  EXPECT_EQ(planned({.program = "node", .exact_nodes = 7}).long_test_nodes(3), 7);
  EXPECT_THAT(refusal({.program = "node", .sandbox = {.subnet = "10.0.0.0/29"}, .nodes_max = 20}),
              StartsWith("--subnet: the virtual network has only"));
}

TEST(Planning, ASearchThatMustRepeatHasNoRealThreads) {
  EXPECT_FALSE(planned({.program = "node", .is_counted = true}).has_real_threads);
  EXPECT_FALSE(planned({.program = "node", .time = Clock::virtual_time}).has_real_threads);
  EXPECT_FALSE(planned({.program = "node", .sandbox = {.date = date_min}}).has_real_threads);
}

TEST(Planning, WithoutVirtualTimeItFallsBackOrNamesTheFlagThatNeedsIt) {
  const std::string obstacle = "no ptrace";
  EXPECT_FALSE(planned({.program = "node"}, obstacle).virtual_time);
  EXPECT_THAT(refusal(of_application({"db"}), obstacle),
              StartsWith("--app: virtual time is unavailable here (no ptrace)"));
  EXPECT_THAT(refusal({.program = "node", .sandbox = {.sockets = true}}, obstacle),
              StartsWith("--sockets: "));
  EXPECT_THAT(refusal({.program = "node", .kinds = named(FaultKind::drift)}, obstacle),
              StartsWith("--kinds: "));
  EXPECT_THAT(refusal({.program = "node", .time = Clock::virtual_time}, obstacle),
              StartsWith("--virtual-time: "));
}

TEST(Planning, InRealTimeASetOmitsAClockFaultAndItsNameIsRefused) {
  SearchRequest request{.program = "node", .time = Clock::real_time};
  request.kinds =
      std::vector{NamedKinds{.kinds = {FaultKind::loss, FaultKind::drift}, .is_optional = true}};
  EXPECT_THAT(planned(request).faults, ElementsAre(FaultKind::loss));
  EXPECT_FALSE(planned(request).virtual_time);
  request.kinds = named(FaultKind::drift);
  EXPECT_THAT(refusal(request), HasSubstr("clock faults need a program in virtual time"));
}

TEST(Planning, AFaultOfSocketsNeedsItsSubject) {
  SearchRequest request{.program = "node", .kinds = named(FaultKind::late)};
  EXPECT_THAT(refusal(request), HasSubstr("late needs an application or a server"));
  request.sandbox.server = "etcd";
  EXPECT_EQ(refusal(request), "accepted");
  request.kinds = named(FaultKind::race);
  EXPECT_THAT(refusal(request), HasSubstr("race needs an application. Use --app"));
}

TEST(Planning, AChallengeDecidesTheWorkloadAndThePolicy) {
  SearchRequest request{.program = "node", .challenge = "6c"};
  const HuntPlan plan = planned(request);
  EXPECT_THAT(plan.faults, ElementsAre(FaultKind::partition));
  EXPECT_EQ(settings_of(request, plan).consistency_models, "read-committed");
  EXPECT_TRUE(settings_of(request, plan).needs_total_availability);
  request.workload = Workload::echo;
  EXPECT_EQ(refusal(request), "--workload: challenge 6c uses txn-rw-register, not echo; omit -w");
}

TEST(Planning, AnApplicationGetsTheFaultsOfSocketsUnlessItsKindsAreNamed) {
  SearchRequest request = of_application({"api", "db"});
  EXPECT_THAT(planned(request).faults,
              testing::IsSupersetOf({FaultKind::kill, FaultKind::stop, FaultKind::race}));
  EXPECT_THAT(settings_of(request, planned(request)).fails_on, ElementsAre("clean-exit"));
  request.kinds = named(FaultKind::kill);
  request.kind_words = {"kill"};
  EXPECT_THAT(planned(request).faults, ElementsAre(FaultKind::kill));
  EXPECT_TRUE(planned(request).are_faults_requested);
  request.kind_words.clear();
  EXPECT_FALSE(planned(request).are_faults_requested);
  request.kinds->front().is_all = true;
  EXPECT_THAT(planned(request).faults, Contains(FaultKind::late));
  request.kinds->clear();
  EXPECT_THAT(planned(request).faults, IsEmpty());
}

TEST(Planning, ACommandHasOnlyCrashesAndDiskFaults) {
  SearchRequest request = of_application({});
  EXPECT_THAT(planned(request).faults, Contains(FaultKind::disk_full));
  EXPECT_THAT(planned(request).faults, testing::Each(testing::Truly(can_strike_command)));
  EXPECT_THAT(settings_of(request, planned(request)).fails_on, IsEmpty());
  request.skips_initial_sync = true;
  EXPECT_THAT(refusal(request), StartsWith("--no-initial-sync: "));
  request.kinds = named(FaultKind::pause);
  request.kind_words = {"pause"};
  EXPECT_THAT(refusal(request), StartsWith("--kinds: an application without services"));
  request.kind_words.clear();
  EXPECT_THAT(refusal(request), StartsWith("`kinds`: "));
}

}  // namespace
}  // namespace bruit::workbench::planning_test

// The challenges 3a to 3c with real processes, and the flags that vary a challenge.
#include <gtest/gtest.h>

#include <ostream>
#include <string>
#include <utility>

#include "cli/challenge_attempt.h"
#include "verdicts/virtual_time.h"

namespace bruit::cli::challenges_test {
namespace {

using testing::HasSubstr;
using testing::Not;

constexpr const char* without_limits = "The limits do not apply";

struct Expected {
  std::string challenge;
  double most;  // messages per operation between servers
};

void PrintTo(const Expected& expected, std::ostream* out) { *out << expected.challenge; }

struct SmallClusters : testing::TestWithParam<Expected> {};

INSTANTIATE_TEST_SUITE_P(Challenges, SmallClusters,
                         testing::Values(Expected{"3a", 0}, Expected{"3b", 2.4}, Expected{"3c", 5}),
                         [](const auto& tested) { return tested.param.challenge; });

TEST_P(SmallClusters, PassTheirChallenges) {
  EXPECT_LE(Attempt(GetParam().challenge, in_virtual_time({})).finish(), GetParam().most);
}

TEST(ChallengeFlags, TopologyReachesTheNodes) {
  BruitCommand command("challenge",
                       in_virtual_time({"3b", "--topology", "tree4", "--log-net-send"}));
  const Finished finished = command.finish();
  EXPECT_EQ(finished.code, 0);
  EXPECT_THAT(finished.err, HasSubstr(R"("topology":{"n0":["n1","n2","n3","n4"],"n1":["n0"])"));
  EXPECT_THAT(finished.out, Not(HasSubstr(without_limits)));
}

TEST(ChallengeFlags, AValidRunPassesUnderAddedFaultsHoweverLateItsValuesAre) {
  BruitCommand command("challenge", {"3d", "--sim", "--nemesis", "partition"});
  const Finished finished = command.finish();
  ASSERT_EQ(finished.code, 0) << finished.err;
  EXPECT_THAT(finished.out, HasSubstr(without_limits));
  EXPECT_GT(command.results().at_pointer("/workload/stable-latencies/1").as_int64(), 600);
}

TEST(ChallengeFlags, ALostValueFailsUnderAddedFaults) {
  const auto flags = in_virtual_time({"3b", "--strategy", "flood", "--nemesis", "loss=0.9"});
  const Finished finished = BruitCommand("challenge", flags).finish();
  EXPECT_EQ(finished.code, 1) << finished.err;
  EXPECT_THAT(finished.out, HasSubstr(without_limits));
}

TEST(ChallengeFlags, NemesisNoneKeepsThePartitionsAndTheLimits) {
  for (const auto& [name, strategy] : {std::pair{"3c", "flood"}, {"3d", "batched-tree"}}) {
    BruitCommand command(
        "challenge", {name, "--sim", "--strategy", strategy, "--nemesis", "none", "--seed", "0"});
    const Finished finished = command.finish();
    EXPECT_EQ(finished.code, 1) << name << finished.err;
    EXPECT_THAT(finished.out, Not(HasSubstr(without_limits)));
  }
}

}  // namespace
}  // namespace bruit::cli::challenges_test

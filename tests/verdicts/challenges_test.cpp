// The challenges 3a to 3c with real processes.
#include <gtest/gtest.h>

#include <ostream>
#include <string>

#include "cli/challenge_attempt.h"
#include "verdicts/virtual_time.h"

namespace bruit::cli::challenges_test {
namespace {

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

}  // namespace
}  // namespace bruit::cli::challenges_test

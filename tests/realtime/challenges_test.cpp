// The five challenges with real processes, in real time, half a minute each.
//
// Counts of messages of the baselines are tested against what Maelstrom 0.2.4 counts for the same
// protocols; those of `rounds` against twice what it costs in virtual time, since a busy machine
// makes messages late. Times depend on the machine: they are printed, and only the challenge's own
// limits are demanded. The clusters of 25 nodes run beside each other, and nothing else beside
// them.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdio>
#include <filesystem>
#include <string>
#include <utility>
#include <vector>

#include "cli/bruit_command.h"

namespace bruit::cli::challenges_test {
namespace {

using testing::HasSubstr;

// A challenge that is being taken.
class Attempt {
 public:
  explicit Attempt(std::string challenge, const std::vector<std::string>& more = {})
      : challenge_(std::move(challenge)), command_("challenge", arguments(more)) {}

  // Waits for its end, and returns the messages per operation between servers.
  double finish() {
    const Finished finished = command_.finish();
    std::printf("%s\n", finished.out.c_str());
    EXPECT_EQ(finished.code, 0) << finished.err;
    EXPECT_THAT(finished.out, HasSubstr("passed"));

    const auto outcome = boost::json::parse(read_file(json_file())).as_array().at(0);
    EXPECT_EQ(outcome.at("challenge").as_string(), challenge_);
    EXPECT_TRUE(outcome.at("passed").as_bool());
    const auto& results = outcome.at("results");
    EXPECT_TRUE(results.at("valid").as_bool());
    EXPECT_EQ(results.at_pointer("/workload/lost-count").as_int64(), 0);
    EXPECT_EQ(results.at_pointer("/stats/info-count").as_int64(), 0);
    return results.at_pointer("/net/servers/msgs-per-op").as_double();
  }

 private:
  std::filesystem::path json_file() const { return folder_.path() / "challenge.json"; }
  std::vector<std::string> arguments(const std::vector<std::string>& more) const {
    std::vector<std::string> all{challenge_, "--json", json_file().string()};
    all.insert(all.end(), more.begin(), more.end());
    return all;
  }

  TemporaryFolder folder_;
  std::string challenge_;
  BruitCommand command_;
};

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
  EXPECT_LE(Attempt(GetParam().challenge).finish(), GetParam().most);
}

TEST(LargeClusters, PassTheirChallengesAndBaselinesCostWhatTheyCostUnderMaelstrom) {
  Attempt ours_3d("3d");
  Attempt ours_3e("3e");
  Attempt tree("3d", {"--strategy", "tree"});
  Attempt batched_tree("3e", {"--strategy", "batched-tree"});
  EXPECT_LE(ours_3d.finish(), 2.2);
  EXPECT_LE(ours_3e.finish(), 0.7);
  EXPECT_NEAR(tree.finish(), 25.1, 2);
  EXPECT_NEAR(batched_tree.finish(), 3.4, 0.27);
}

}  // namespace
}  // namespace bruit::cli::challenges_test

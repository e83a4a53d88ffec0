// `bruit node --challenge`: the command contains a node for every challenge.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "bruit/workbench/options/challenge.h"
#include "cli/bruit_command.h"

namespace bruit::cli::reference_nodes_test {
namespace {

using testing::HasSubstr;

class ReferenceNode : public testing::TestWithParam<std::string> {};

TEST_P(ReferenceNode, PassesTheWorkloadOfItsChallenge) {
  const workbench::TestOptions& options = workbench::find_in_series(GetParam())->options;
  const std::string nodes = options.nodes.size() == 1 ? "1" : "2";
  std::vector<std::string> flags{"-w",           std::string(to_string(options.workload)),
                                 "--node-count", nodes,
                                 "--time-limit", "1",
                                 "--rate",       "50"};
  if (workbench::has_transactions(options.workload)) {
    flags.insert(flags.end(), {"--consistency-models", options.consistency_models});
  }
  if (options.workload == workbench::Workload::broadcast) {
    flags.insert(flags.end(), {"--recovery", "3"});
  }
  flags.insert(flags.end(), {"--skip-waiting", "--no-report", "--bin", program("bruit"), "--",
                             "node", "--challenge", GetParam()});
  const Finished finished = BruitCommand("test", flags).finish();
  EXPECT_EQ(finished.code, 0) << finished.err;
}

INSTANTIATE_TEST_SUITE_P(Series, ReferenceNode,
                         testing::Values("1", "2", "3e", "4", "5a", "5b", "5c", "6a", "6c"),
                         [](const auto& tested) { return "challenge_" + tested.param; });

TEST(ReferenceNodeFlags, OfBroadcastAreRefusedForOtherChallenges) {
  const Finished finished = run_bruit({"node", "--challenge", "4", "--fan-out", "2"});
  EXPECT_EQ(finished.code, 254);
  EXPECT_THAT(finished.err, HasSubstr("--fan-out: only the broadcast nodes"));
}

}  // namespace
}  // namespace bruit::cli::reference_nodes_test

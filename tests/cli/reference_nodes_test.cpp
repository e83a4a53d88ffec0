// `bruit node --challenge`: the command contains a node for every challenge.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "bruit/workbench/workloads/challenge.h"
#include "cli/bruit_command.h"
#include "verdicts/virtual_time.h"

namespace bruit::cli::reference_nodes_test {
namespace {

using testing::HasSubstr;

class ReferenceNode : public testing::TestWithParam<std::string> {};

TEST_P(ReferenceNode, PassesTheWorkloadOfItsChallenge) {
  const workbench::TestOptions& options = workbench::find_in_series(GetParam())->options;
  const std::string nodes = options.load.nodes.size() == 1 ? "1" : "2";
  std::vector<std::string> flags{"-w",           std::string(to_string(options.load.workload)),
                                 "--node-count", nodes,
                                 "--time-limit", "1",
                                 "--rate",       "50"};
  if (workbench::has_transactions(options.load.workload)) {
    flags.insert(flags.end(), {"--consistency-models", options.policy.consistency_models});
  }
  if (options.load.workload == workbench::Workload::broadcast) {
    flags.insert(flags.end(), {"--recovery", "3"});
  }
  flags.insert(flags.end(),
               {"--no-report", "--bin", program("bruit"), "--", "node", "--challenge", GetParam()});
  const Finished finished = BruitCommand("test", in_virtual_time(flags)).finish();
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

TEST(ReferenceNodeFlags, ThatAreInvalidAreExplained) {
  const struct {
    std::vector<std::string> arguments;
    std::string expected;
  } cases[] = {
      {{"node", "--strategy", "carrier-pigeon"}, "expected one of flood, reliable-flood, tree"},
      {{"node", "--flush-interval", "200x"}, "is not a duration"},
      {{"node", "--flush-interval", "0ms"}, "too short"},
      {{"node", "--strategy", "tree", "--retry-first", "3s", "--retry-longest", "1s"},
       "--retry-longest"},
      {{"node", "--strategy", "tree", "--retry-longest", "25h"},
       "--retry-longest: 25h is too long; expected at most 24h"},
      {{"node", "--max-latency", "25h"}, "--max-latency: 25h is too long"},
      {{"node", "--queue-limit", "0"}, "--queue-limit"},
      {{"node", "--log-level", "loud"}, "expected trace, debug, info"},
      {{"node", "--colour", "red"}, "--colour"},
  };
  for (const auto& bad : cases) {
    maelstrom::Child node("bruit", bad.arguments);
    EXPECT_EQ(node.wait(), 254) << bad.expected;
    EXPECT_THAT(node.errors(), HasSubstr(bad.expected));
    EXPECT_EQ(node.rest(), "");
  }
}

}  // namespace
}  // namespace bruit::cli::reference_nodes_test

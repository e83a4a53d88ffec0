// One correct node of each workload in real time. tests/verdicts has the faulty nodes.
#include <gtest/gtest.h>

#include <algorithm>
#include <iterator>
#include <string>
#include <vector>

#include "bruit/workbench/options/test_options.h"
#include "cli/bruit_command.h"
#include "places.h"

namespace bruit::cli::each_workload_test {
namespace {

struct EachWorkload : testing::TestWithParam<std::string> {};

INSTANTIATE_TEST_SUITE_P(Workloads, EachWorkload, testing::ValuesIn(workbench::workload_list()),
                         [](const auto& tested) {
                           std::string name = tested.param;
                           std::ranges::replace(name, '-', '_');
                           return name;
                         });

// The last arguments of `bruit test`.
std::vector<std::string> correct_node(const std::string& workload) {
  if (workload == "echo" || workload == "unique-ids") return {"--bin", program(workload)};
  if (workload == "broadcast") return {"--bin", program("broadcast-3b")};
  const std::string script = test_data("wrong_nodes/right_node.py");
  if (workload == "g-set") return {"--bin", script, "--", "spreading", "set"};
  return {"--bin", script, "--", workload.ends_with("counter") ? "spreading" : "shared"};
}

TEST_P(EachWorkload, PassesWithACorrectNode) {
  std::vector<std::string> arguments{"-w",           GetParam(), "--node-count",  "2",
                                     "--rate",       "50",       "--concurrency", "4n",
                                     "--time-limit", "3",        "--recovery",    "2"};
  std::ranges::copy(correct_node(GetParam()), std::back_inserter(arguments));
  BruitCommand command("test", arguments);
  const Finished finished = command.finish();
  EXPECT_EQ(finished.code, 0) << finished.err;
  const auto results = command.results();
  EXPECT_FALSE(results.at("virtual-time").as_bool());
  EXPECT_TRUE(results.at_pointer("/workload/valid").as_bool());
  EXPECT_GT(results.at_pointer("/stats/ok-count").as_int64(), 0);
}

}  // namespace
}  // namespace bruit::cli::each_workload_test

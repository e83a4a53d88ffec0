// Operations of each workload as lines of a schedule.
#include "bruit/workbench/faults/invocation.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>

#include "bruit/workbench/faults/scenario_text.h"

namespace bruit::workbench::invocation_test {
namespace {

using testing::HasSubstr;

// As it is written again, or what is wrong with it.
std::string read_back(Workload workload, const std::string& text) {
  const auto names = numbered_nodes(1);
  try {
    const Scenario scenario =
        parse_scenario_body("0s client 0 " + text, {names, 1, std::chrono::seconds(1), workload});
    return to_text(scenario.operations->front().what);
  } catch (const ScenarioError& error) {
    return error.what();
  }
}

TEST(Invocation, IsWrittenAsItIsRead) {
  EXPECT_EQ(read_back(Workload::pn_counter, "add -3"), "add -3");
  EXPECT_EQ(read_back(Workload::lin_kv, "cas 0  3 3 # the same"), "cas 0 3 3");
  EXPECT_EQ(read_back(Workload::kafka, "assign 9 2"), "assign 9 2");
  EXPECT_EQ(read_back(Workload::txn_list_append, "txn r 1;append 2"), "txn r 1; append 2");
}

TEST(Invocation, OfAnotherWorkloadIsRefusedWithThoseThatThereAre) {
  EXPECT_EQ(read_back(Workload::g_counter, "broadcast"),
            "line 1: expected `client NUMBER add DELTA`, `client NUMBER read` or `client none`, "
            "since the workload is g-counter");
}

TEST(Invocation, HasTheArgumentsOfItsVerb) {
  for (const char* text : {"", "read", "write 0", "cas 0 1 2 3"}) {
    EXPECT_THAT(read_back(Workload::lin_kv, text), HasSubstr("cas KEY FROM TO")) << text;
  }
  for (const char* text : {"txn", "txn r", "txn r 1;", "txn r 1 , r 2", "txn append 1"}) {
    EXPECT_THAT(read_back(Workload::txn_rw_register, text), HasSubstr("r KEY; w KEY")) << text;
  }
  for (const char* text : {"add -1", "add 1.5", "add 2147483648", "add one"}) {
    EXPECT_THAT(read_back(Workload::g_counter, text), HasSubstr("from 0 to 2147483647")) << text;
  }
  EXPECT_THAT(read_back(Workload::kafka, "assign"), HasSubstr("assign KEY..."));
  EXPECT_THAT(read_back(Workload::kafka, "assign 1 2 1"), HasSubstr("key 1 is given twice"));
}

}  // namespace
}  // namespace bruit::workbench::invocation_test

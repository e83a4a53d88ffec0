#include "bruit/report/outline.h"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <sstream>
#include <string>
#include <string_view>

#include "report/failed_results.h"

#include "bruit/report/read_run.h"

namespace bruit::workbench::report::outline_test {
namespace {

using testing::HasSubstr;
using testing::Not;

// Process 0 adds 0 from the start until 50 ms. Process 1 adds N at N ms, for N from 1 to 100.
RunRecord hundred_additions() {
  std::string trace =
      R"({"at":0,"event":"start","workload":"g-counter","nodes":["n0","n1"],"options":{"concurrency":2}})"
      "\n";
  const auto add = [&](int milliseconds, std::string_view type, int process, int value) {
    trace += fmt::format(
        R"({{"at":{},"event":"operation","type":"{}","process":{},"f":"add","value":{}}})"
        "\n",
        milliseconds, type, process, value);
  };
  add(0, "invoke", 0, 0);
  for (int number = 1; number <= 100; ++number) {
    add(number, "invoke", 1, number);
    add(number, "ok", 1, number);
    if (number == 50) add(number, "ok", 0, 0);
  }
  std::istringstream in(trace);
  RunRecord record;
  read_trace(in, "trace", {}, record);
  return record;
}

TEST(Outline, EndsAtTheFailureAndShowsTheOperationThatTheVerdictNames) {
  RunRecord record = hundred_additions();
  record.results = results_with_violation(
      {.kind = "wrong-sum",
       .operations = {
           {.node = "n0", .completed = std::chrono::milliseconds(50), .text = "add 0 -> ok"}}});
  const std::string outline = outline_of(record, {}, 10);
  EXPECT_THAT(outline, HasSubstr(">> n0: add 0 -> ok at 50 ms\n               ... 40 more ...\n"));
  EXPECT_THAT(outline, HasSubstr("n1: add 50 -> ok at 50 ms\n               ... 50 more ...\n"));
}

TEST(Outline, ShowsTheLastEventsIfTheVerdictNamesNone) {
  const std::string outline = outline_of(hundred_additions(), {}, 10);
  EXPECT_THAT(outline, HasSubstr("... 91 more ...\n     91 ms  n1: add 91"));
  EXPECT_THAT(outline, Not(HasSubstr("n0: ")));
}

}  // namespace
}  // namespace bruit::workbench::report::outline_test

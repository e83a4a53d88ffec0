// Messages that arrived late, out of order or twice, and how the lists of events show them.
#include "bruit/report/messages/irregular_deliveries.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>
#include <string>

#include "bruit/report/outline.h"
#include "bruit/report/story.h"
#include "report/failed_results.h"
#include "report/written_trace.h"

namespace bruit::workbench::report::irregular_deliveries_test {
namespace {

using std::chrono::milliseconds;
using testing::ContainsRegex;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;

std::string put(int value) { return fmt::format(R"({{"type":"put","value":{}}})", value); }

RunRecord failing_at(const WrittenTrace& trace, int time) {
  RunRecord record = trace.record();
  record.results = results_with_violation(
      {.kind = "node-failure", .text = {"n1 exited"}, .node = "n1", .time = milliseconds(time)});
  return record;
}

TEST(IrregularDeliveries, AnOvertakenMessageIsListedAtItsSendingAndAtItsArrival) {
  WrittenTrace trace;
  trace.send(10, "n0", "n1", put(1), {500});
  trace.send(20, "n0", "n1", put(2), {20});
  EXPECT_EQ(whole_story_of(trace.record()),
            "     10 ms  n0 -> n1        put value=1                               "
            "LATE, OUT OF ORDER: arrives at 500 ms\n"
            "     20 ms  n0 -> n1        put value=2\n"
            "    500 ms  n1 <- n0        put value=1                               "
            "LATE, OUT OF ORDER: sent at 10 ms, overtaken by the put of 20 ms\n");
}

TEST(IrregularDeliveries, OrderCountsWithinALinkAtAnyDelay) {
  WrittenTrace trace;
  trace.send(10, "n0", "n1", put(1), {12});
  trace.send(10, "n2", "n1", put(2), {12});
  trace.send(11, "n0", "n1", put(3), {11});
  const RunRecord record = trace.record();
  EXPECT_EQ(describe_arrivals(record, 0), "OUT OF ORDER: arrives at 12 ms");
  EXPECT_EQ(record.irregular_deliveries.size(), 1U);
}

TEST(IrregularDeliveries, ALinkWhoseMessagesAreAllDelayedByAFaultIsLate) {
  WrittenTrace trace(100);
  trace.fault(0, "latency n0 -> n1 constant 400ms");
  for (int at = 10; at < 20; ++at) trace.send(at, "n0", "n1", put(at), {at + 400});
  trace.fault(30, "latency n0 -> n1 constant 100ms");
  trace.send(40, "n0", "n1", put(40), {419});  // It queues behind the others.
  const RunRecord record = trace.record();
  EXPECT_EQ(describe_arrivals(record, 0), "LATE: arrives at 410 ms");
  EXPECT_EQ(record.irregular_deliveries.size(), 11U);
}

TEST(IrregularDeliveries, TheUsualLatencyOfALinkIsNotLate) {
  WrittenTrace trace(100);
  trace.send(10, "n0", "n1", put(1), {110});
  trace.send(10, "n0", "n2", put(1), {410});  // n2 is in another region.
  EXPECT_THAT(trace.record().irregular_deliveries, IsEmpty());
  EXPECT_THAT(whole_story_of(trace.record()), Not(HasSubstr("arrives")));
  const std::string failed = whole_story_of(failing_at(trace, 500));
  EXPECT_THAT(failed, ContainsRegex("n1 +put value=1\n.*n2 +put value=1 +arrives at 410 ms\n"));
}

TEST(IrregularDeliveries, OnlyTheTailOfRandomLatenciesIsLate) {
  WrittenTrace trace(100, "exponential");
  trace.send(0, "n0", "n1", put(1), {300});
  trace.send(0, "n0", "n2", put(1), {600});
  EXPECT_EQ(describe_arrivals(trace.record(), 0), "");
  EXPECT_EQ(describe_arrivals(trace.record(), 1), "LATE: arrives at 600 ms");
}

TEST(IrregularDeliveries, ACopyHasItsOwnArrival) {
  WrittenTrace trace;
  trace.send(10, "n0", "n1", put(1), {10, 900});
  const std::string story = whole_story_of(trace.record());
  EXPECT_THAT(story, HasSubstr("DUPLICATED: arrives at 10 ms and again at 900 ms\n"));
  EXPECT_THAT(story, ContainsRegex("900 ms  n1 <- n0 +put value=1 +DUPLICATED: sent at 10 ms"));
}

TEST(IrregularDeliveries, APausedNodeReceivesWhenItResumesButNotIfItIsKilled) {
  WrittenTrace trace;
  trace.fault(5, "pause n1");
  trace.fault(5, "pause n2");
  trace.send(10, "n0", "n1", put(1), {10});
  trace.send(10, "n0", "n2", put(1), {10});
  trace.fault(200, "kill n2");
  trace.fault(300, "resume n1");
  trace.fault(300, "resume n2");
  trace.send(300, "n0", "n1", put(2), {300});
  const RunRecord record = trace.record();
  EXPECT_EQ(describe_arrivals(record, 0), "LATE: arrives at 300 ms");
  EXPECT_EQ(record.irregular_deliveries.size(), 1U);
}

TEST(IrregularDeliveries, AHeartbeatIsShownIfNewsOvertookIt) {
  WrittenTrace trace;
  for (int at = 1; at <= 3; ++at) trace.send(at, "n0", "n1", put(1), {at});
  trace.send(4, "n0", "n1", put(1), {50});
  trace.send(5, "n0", "n1", put(1), {200});
  trace.send(6, "n0", "n1", put(1), {6});
  trace.send(100, "n0", "n1", put(2), {100});
  const RunRecord record = trace.record();
  EXPECT_TRUE(record.messages[3].is_heartbeat);
  EXPECT_FALSE(record.messages[4].is_heartbeat);
}

TEST(IrregularDeliveries, AShortViewKeepsTheArrivalToWhichANodeReactedLongBeforeTheFailure) {
  WrittenTrace trace;
  trace.send(1, "n0", "n1", put(-1), {50});
  trace.send(2, "n0", "n1", put(-2), {2});
  for (int at = 100; at < 400; ++at) trace.send(at, "n2", "n0", put(at), {at, at});
  RunRecord record = failing_at(trace, 400);
  record.log = {{.at = milliseconds(50), .node = "n1", .next_message = 2, .text = "truncates"}};
  const std::string story = story_of(record, 16);
  EXPECT_THAT(story, ContainsRegex("50 ms  n1 <- n0 +put value=-1 +LATE[^\n]*\n +50 ms  n1 log"));
  EXPECT_LE(std::ranges::count(story, '\n'), 16);
  const std::string outline = outline_of(record, {}, 12);
  EXPECT_THAT(outline, ContainsRegex("50 ms  n1 <- n0 +put value=-1 +LATE"));
  EXPECT_THAT(outline, HasSubstr("This omits 299 of 301 "));
}

TEST(Selection, HasTheEventsOfItsNodesInItsIntervalAndTheFaultsInForce) {
  WrittenTrace trace;
  trace.fault(1, "cut n0 -> n2");
  trace.fault(2, "cut n2 -> n0");
  trace.fault(3, "mend n2 -> n0");
  trace.send(4, "n0", "n1", put(0), {4});
  trace.send(5, "n0", "n1", put(1), {25});
  trace.send(20, "n1", "n2", put(2), {20});
  trace.send(30, "n2", "n0", put(3), {30});
  trace.send(30, "n2", "n1", put(4), {30});
  trace.send(31, "n2", "n1", put(5), {31});
  RunRecord record = trace.record();
  record.log = {{.at = milliseconds(21), .node = "n1", .text = "mine"},
                {.at = milliseconds(21), .node = "n2", .text = "foreign"}};
  EXPECT_EQ(
      whole_story_of(record, {.nodes = {1}, .from = milliseconds(20), .to = milliseconds(30)}),
      "      1 ms  cut n0 -> n2\n"
      "     20 ms  n1 -> n2        put value=2\n"
      "     21 ms  n1 log:         mine\n"
      "     25 ms  n1 <- n0        put value=1                               "
      "LATE: sent at 5 ms\n"
      "     30 ms  n2 -> n1        put value=4\n");
}

}  // namespace
}  // namespace bruit::workbench::report::irregular_deliveries_test

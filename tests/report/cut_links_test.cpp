// The links that partitions and cuts have cut.
#include "bruit/report/cut_links.h"

#include <fmt/ranges.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "bruit/report/messages/irregular_deliveries.h"
#include "report/written_trace.h"

namespace bruit::workbench::report::cut_links_test {
namespace {

using testing::ElementsAre;

// For each period: its beginning, its end, and the senders and receivers of each group.
std::vector<std::string> periods_of(const WrittenTrace& trace, std::size_t count_max = 10) {
  std::vector<std::string> texts;
  for (const CutPeriod& period : cut_periods(trace.record(), count_max)) {
    std::string text =
        listed_time(period.from) + " to " + (period.to ? listed_time(*period.to) : "end");
    for (const auto& [senders, receivers] : period.groups) {
      text += fmt::format(" {}>{}", fmt::join(senders, ","), fmt::join(receivers, ","));
    }
    texts.push_back(text);
  }
  return texts;
}

TEST(CutLinks, HaveADirectionAndHealOneByOne) {
  WrittenTrace trace;
  trace.fault(10, "cut n1 <-> n0,n2");
  trace.fault(20, "mend n0,n2 -> n1");
  trace.fault(30, "mend n1 -> n0,n2");
  EXPECT_THAT(periods_of(trace), ElementsAre("10 ms to 20 ms 0,2>1 1>0,2", "20 ms to 30 ms 1>0,2"));
  EXPECT_THAT(periods_of(trace, 1), ElementsAre("10 ms to 20 ms 0,2>1 1>0,2"));
}

TEST(CutLinks, OutlastAPartition) {
  WrittenTrace trace;
  trace.fault(10, "partition one n0 drop n1,n2; n1,n2 drop n0");
  trace.fault(20, "cut n0 -> n1");
  trace.fault(30, "heal");
  EXPECT_THAT(periods_of(trace), ElementsAre("10 ms to 30 ms 1,2>0 0>1,2", "30 ms to end 0>1"));
}

TEST(CutLinks, AStallOfSomeLinksHasItsOwnPeriod) {
  WrittenTrace trace;
  trace.fault(10, "stall n0 -> n1,n2 5ms");
  trace.fault(20, "stall 5ms");
  const std::vector<CutPeriod> stalls = stall_periods(trace.record(), 10);
  ASSERT_EQ(stalls.size(), 1U);
  EXPECT_EQ(stalls[0].to, std::chrono::milliseconds(15));
  EXPECT_THAT(stalls[0].groups, ElementsAre(CutPeriod::Group{{0}, {1, 2}}));
  EXPECT_THAT(periods_of(trace), testing::IsEmpty());
}

TEST(CutLinks, IncludeThoseOfServices) {
  WrittenTrace trace;
  trace.send(1, "n0", "seq-kv", R"({"type":"read"})", {1});
  trace.fault(10, "cut n0 -> lin-kv,seq-kv");
  EXPECT_THAT(periods_of(trace), ElementsAre("10 ms to end 0>3"));
}

}  // namespace
}  // namespace bruit::workbench::report::cut_links_test

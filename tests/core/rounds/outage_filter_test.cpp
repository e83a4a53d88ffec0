// Which RTT samples count as those of an outage: rule P9.
#include "bruit/core/strategies/rounds/outage_filter.h"

#include <gtest/gtest.h>

#include <initializer_list>

namespace bruit::core::outage_filter_test {
namespace {

using namespace std::chrono_literals;

// A peer whose RTT has been 2 ms.
struct Link {
  RoundTrip estimate;
  rounds::OutageFilter filter;

  Link() {
    for (const Duration left : {1s, 2s, 3s, 4s}) receive(left, left + 2ms);
  }
  void receive(Duration left, Duration arrived) {
    if (filter.rejects(arrived - left, Time(arrived), estimate)) return;
    estimate.add(Time(left), Time(arrived), {});
  }
};

TEST(P9Outage, OutagesInARowChangeNoTimeout) {
  Link link;
  const Duration usual = link.estimate.timeout();
  for (const Duration begin : {10s, 13s, 16s}) {
    for (const Duration left : {0ms, 50ms, 150ms, 600ms}) link.receive(begin + left, begin + 2s);
    EXPECT_EQ(link.estimate.timeout(), usual);
  }
}

// The two directions of a link recover at different times.
TEST(P9Outage, ABunchIsFoundLongAfterASingleLateMessage) {
  Link link;
  link.receive(11s, 12s);
  link.receive(10s, 13s);
  EXPECT_TRUE(link.filter.rejects(2500ms, Time(13s), link.estimate));
}

TEST(P9Outage, ALongerRouteIsMeasured) {
  Link link;
  for (Duration left = 10s; left < 15s; left += 50ms) link.receive(left, left + 2s);
  EXPECT_EQ(link.estimate.smoothed(), 2s);
}

// The host reads its messages only every 120 ms.
TEST(P9Outage, TheBunchesOfABusyHostAreMeasured) {
  Link link;
  for (Duration turn = 10s; turn < 15s; turn += 120ms) {
    for (const Duration left : {0ms, 30ms, 60ms}) link.receive(turn + left, turn + 120ms);
  }
  EXPECT_GT(link.estimate.timeout(), 120ms);
}

}  // namespace
}  // namespace bruit::core::outage_filter_test

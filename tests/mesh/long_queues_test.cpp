// When the send queues of a member count as long.
#include "bruit/mesh/long_queues.h"

#include <gtest/gtest.h>

namespace bruit::mesh::long_queues_test {
namespace {

using namespace std::chrono_literals;

TEST(QueueDelay, IsTheTimeInTheQueueWhateverItsSize) {
  detail::QueueDelay delay;
  EXPECT_EQ(delay.sample(9000, 0, core::Time(1s)), 0s);
  EXPECT_EQ(delay.sample(9100, 9000, core::Time(30s)), 0s);
  EXPECT_EQ(delay.sample(9200, 9050, core::Time(32s)), 2s);
  EXPECT_EQ(delay.sample(9300, 9100, core::Time(33s)), 2s);
  EXPECT_EQ(delay.sample(9300, 9300, core::Time(34s)), 0s);
}

// Of one minute, in which the queues are long for the first `seconds` of every ten.
int count_reports(std::size_t long_queues, std::size_t queues, int seconds) {
  detail::LongQueues watch;
  int reports = 0;
  for (int second = 0; second < 60; ++second) {
    const std::size_t count = second % 10 < seconds ? long_queues : 0;
    if (watch.sample(count, queues, core::Time(1h + second * 1s))) ++reports;
  }
  return reports;
}

TEST(LongQueues, AreNeitherBurstsNorAFewSlowPeers) {
  EXPECT_GT(count_reports(3, 5, 8), 0);
  EXPECT_EQ(count_reports(5, 5, 4), 0);
  EXPECT_EQ(count_reports(2, 5, 10), 0);
  EXPECT_EQ(count_reports(1, 2, 10), 0);
}

}  // namespace
}  // namespace bruit::mesh::long_queues_test

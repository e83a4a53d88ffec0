#include "bruit/search/jobs/job_pace.h"

#include <gtest/gtest.h>

namespace bruit::workbench::job_pace_test {
namespace {

using std::chrono::seconds;

constexpr JobPace::Clock::time_point at(int second) {
  return JobPace::Clock::time_point(seconds(second));
}

TEST(JobPace, GrowsWhileTestsAreOnTime) {
  JobPace pace(9);
  EXPECT_EQ(pace.width(), 3U);
  for (int i = 0; i < 20; ++i) pace.ended(at(i), at(i + 5), seconds(1));
  EXPECT_EQ(pace.width(), 9U);
}

TEST(JobPace, GivesWayOnceForTestsThatWereLateTogether) {
  JobPace pace(24);
  for (int i = 0; i < 5; ++i) pace.ended(at(1), at(12), seconds(6));
  EXPECT_EQ(pace.width(), 6U);
  pace.ended(at(12), at(24), seconds(6));
  EXPECT_EQ(pace.width(), 4U);
}

TEST(JobPace, AlwaysHasOne) {
  JobPace pace(1);
  for (int i = 0; i < 5; ++i) pace.ended(at(i), at(i + 1), seconds(60));
  EXPECT_EQ(pace.width(), 1U);
}

}  // namespace
}  // namespace bruit::workbench::job_pace_test

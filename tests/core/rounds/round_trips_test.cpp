// How round trips are measured: the first samples, outliers, changes of latency, jitter, timeout.
#include "bruit/core/strategies/rounds/round_trips.h"

#include <gtest/gtest.h>

#include <initializer_list>
#include <random>
#include <utility>

namespace bruit::core::round_trips_test {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

// Samples one after the other: each left when the one before it had come.
struct Measured {
  RoundTrip round_trip{milliseconds(200)};
  Time now{seconds(100)};

  void add(Duration sample) {
    const Time sent = now;
    now += sample + milliseconds(1);
    round_trip.add(sent, now, milliseconds(1));
  }
  void add(std::initializer_list<int> samples_ms) {
    for (const int sample : samples_ms) add(milliseconds(sample));
  }
};

TEST(RoundTrip, IsAssumedUntilThereIsASample) {
  Measured it;
  EXPECT_FALSE(it.round_trip.known());
  EXPECT_EQ(it.round_trip.smoothed(), milliseconds(200));
  EXPECT_EQ(it.round_trip.one_way(), milliseconds(100));
  EXPECT_EQ(it.round_trip.deviation(), Duration::zero());
  it.add({40});
  EXPECT_TRUE(it.round_trip.known());
  EXPECT_EQ(it.round_trip.smoothed(), milliseconds(40));
}

TEST(RoundTrip, IsWhatThePeerDidNotHoldIt) {
  RoundTrip round_trip;
  const Time sent{seconds(1)};
  round_trip.add(sent, sent + milliseconds(500), milliseconds(460));
  EXPECT_EQ(round_trip.smoothed(), milliseconds(40));
  // Clocks that run apart may make it negative.
  RoundTrip other;
  other.add(sent, sent + milliseconds(10), milliseconds(11));
  EXPECT_EQ(other.smoothed(), Duration::zero());
}

// Whoever has just started is slow.
TEST(RoundTrip, TakesTheLowestOfTheFirstSamples) {
  for (const auto& samples :
       {std::initializer_list<int>{900, 40, 300}, {40, 900, 300}, {300, 900, 40}, {40, 300, 900}}) {
    Measured it;
    it.add(samples);
    EXPECT_EQ(it.round_trip.smoothed(), milliseconds(40));
    EXPECT_EQ(it.round_trip.deviation(), milliseconds(130)) << "half of what the next one differs";
  }
}

// As after the peer was frozen: it answers at once whatever came meanwhile.
// Who answers first may have been frozen for minutes.
TEST(RoundTrip, IsNotAsLongAsAFreezeBeforeTheFirstSample) {
  Measured it;
  it.add(seconds(300));
  EXPECT_EQ(it.round_trip.smoothed(), seconds(2));
  it.add({200});
  EXPECT_EQ(it.round_trip.smoothed(), milliseconds(200));
}

TEST(RoundTrip, IsNotConfirmedByWhatOneTroubleDelayed) {
  RoundTrip round_trip;
  const Time thaw{seconds(110)};
  for (int i = 0; i < 9; ++i) round_trip.add(Time{seconds(100 + i)}, thaw, {});
  EXPECT_FALSE(round_trip.confirmed());
  round_trip.add(thaw, thaw + milliseconds(200), {});
  EXPECT_EQ(round_trip.smoothed(), milliseconds(200));
}

TEST(RoundTrip, DoesNotMoveWhileNothingVaries) {
  Measured it;
  for (int i = 0; i < 50; ++i) it.add(milliseconds(100));
  EXPECT_EQ(it.round_trip.smoothed(), milliseconds(100));
  EXPECT_EQ(it.round_trip.deviation(), Duration::zero());
  EXPECT_EQ(it.round_trip.spread(), Duration::zero());
  EXPECT_EQ(it.round_trip.one_way_late(), milliseconds(50));
}

TEST(RoundTrip, FollowsWhatVariesALittle) {
  Measured it;
  it.add({100, 100, 100});
  it.add({108});
  EXPECT_EQ(it.round_trip.smoothed(), milliseconds(102)) << "a quarter of the difference";
  EXPECT_EQ(it.round_trip.deviation(), milliseconds(2));
}

TEST(RoundTrip, OneOutlierChangesNoPlan) {
  Measured it;
  for (int i = 0; i < 10; ++i) it.add(milliseconds(100));
  it.add({2000});
  EXPECT_EQ(it.round_trip.smoothed(), milliseconds(100));
  EXPECT_EQ(it.round_trip.deviation(), Duration::zero());
  EXPECT_GT(it.round_trip.spread(), Duration::zero()) << "but the next may have to be waited for";
  for (int i = 0; i < 30; ++i) it.add(milliseconds(100));
  EXPECT_LT(it.round_trip.spread(), milliseconds(1));
}

TEST(RoundTrip, TwoOutliersOfOneTroubleAreOne) {
  RoundTrip round_trip;
  Time now{seconds(1)};
  for (int i = 0; i < 10; ++i, now += milliseconds(200)) {
    round_trip.add(now, now + milliseconds(100), {});
  }
  // Both were under way when the host stalled.
  round_trip.add(now, now + milliseconds(1000), {});
  round_trip.add(now + milliseconds(50), now + milliseconds(1000), {});
  EXPECT_EQ(round_trip.smoothed(), milliseconds(100));
}

TEST(RoundTrip, ThreeEqualSamplesOfOneTroubleAreNoNewLatency) {
  Measured it;
  it.add({10, 10, 10, 10});
  for (int i = 0; i < 3; ++i) it.round_trip.add(it.now, it.now + seconds(2), {});
  EXPECT_EQ(it.round_trip.smoothed(), milliseconds(10));
}

TEST(RoundTrip, TwoOutliersOneAfterTheOtherAreANewLatency) {
  Measured up;
  for (int i = 0; i < 10; ++i) up.add(milliseconds(100));
  up.add({400, 420});
  EXPECT_EQ(up.round_trip.smoothed(), milliseconds(400)) << "the nearer of the two";
  EXPECT_EQ(up.round_trip.deviation(), milliseconds(10));

  Measured down;
  for (int i = 0; i < 10; ++i) down.add(milliseconds(400));
  down.add({100, 90});
  EXPECT_EQ(down.round_trip.smoothed(), milliseconds(100));
}

TEST(RoundTrip, TwoOutliersToDifferentSidesAreNoNewLatency) {
  Measured it;
  for (int i = 0; i < 10; ++i) it.add(milliseconds(200));
  it.add({500, 20});
  EXPECT_EQ(it.round_trip.smoothed(), milliseconds(200));
}

TEST(RoundTrip, OutliersNowAndThenOnlyMakeItVary) {
  Measured it;
  for (int i = 0; i < 10; ++i) it.add(milliseconds(100));
  for (int i = 0; i < 5; ++i) it.add({300, 100, 100});
  EXPECT_GT(it.round_trip.spread(), milliseconds(20));
  EXPECT_LT(it.round_trip.smoothed(), milliseconds(200));
}

TEST(RoundTrip, FollowsALatencyThatJumpsWithinThreeSamples) {
  for (const auto& [before, after] : {std::pair(40, 400), std::pair(400, 40), std::pair(5, 1000)}) {
    Measured it;
    for (int i = 0; i < 20; ++i) it.add(milliseconds(before));
    for (int i = 0; i < 3; ++i) it.add(milliseconds(after));
    EXPECT_EQ(it.round_trip.smoothed(), milliseconds(after)) << before << " to " << after;
    EXPECT_EQ(it.round_trip.spread(), Duration::zero());
  }
}

// However wide it took its latency to vary.
TEST(RoundTrip, ThreeSamplesThatAreAlikeAreTheLatency) {
  Measured it;
  it.add({100, 1000, 1000});
  ASSERT_GT(it.round_trip.deviation(), milliseconds(400));
  it.add({500, 504, 502});
  EXPECT_EQ(it.round_trip.smoothed(), milliseconds(502)) << "the middle one";
  EXPECT_EQ(it.round_trip.deviation(), milliseconds(2));
}

TEST(RoundTrip, FindsTheMeanOfALatencyThatVaries) {
  std::mt19937 random(3);
  Measured it;
  int late = 0;
  for (int i = 0; i < 2000; ++i) {
    const Duration sample = milliseconds(50 + random() % 200);
    if (i >= 100 && sample > 2 * it.round_trip.one_way_late()) ++late;
    it.add(sample);
    if (i < 100) continue;
    ASSERT_GT(it.round_trip.smoothed(), milliseconds(50)) << "after " << i;
    ASSERT_LT(it.round_trip.smoothed(), milliseconds(250)) << "after " << i;
  }
  EXPECT_LT(late, 1900 / 20) << "few exceed what is called late";
}

TEST(RoundTrip, TimeoutIsTheEstimateAndSomeSlack) {
  Measured it;
  EXPECT_EQ(it.round_trip.timeout(), milliseconds(200) + timing::timeout_slack_unmeasured);
  it.add({100, 100, 100, 100, 100});
  EXPECT_EQ(it.round_trip.timeout(), milliseconds(100) + timing::timeout_slack);
}

TEST(RoundTrip, HasStragglersOnlyWhileOutliersComeAgainAndAgain) {
  Measured it;
  it.add({200, 200, 200, 200, 290, 200, 200});
  EXPECT_EQ(it.round_trip.straggle(), Duration::zero()) << "a single one";
  it.add({260, 200});
  EXPECT_EQ(it.round_trip.straggle(), milliseconds(60));
  EXPECT_EQ(it.round_trip.one_way_late(), milliseconds(100)) << "no plan waits for them";
  for (int i = 0; i < 16; ++i) it.add({200});
  EXPECT_EQ(it.round_trip.straggle(), Duration::zero());
  it.add({290, 200});
  EXPECT_EQ(it.round_trip.straggle(), Duration::zero()) << "the last one was long ago";
}

TEST(RoundTrip, HasNoStragglersIfOneStallDelayedTwoMessages) {
  Measured it;
  it.add({200, 200, 200, 200});
  const Time sent = it.now;
  it.round_trip.add(sent, sent + milliseconds(500), {});
  it.round_trip.add(sent, sent + milliseconds(501), milliseconds(301));
  it.round_trip.add(sent + milliseconds(300), sent + milliseconds(700), {});
  it.now += seconds(1);
  it.add({200});
  EXPECT_EQ(it.round_trip.straggle(), Duration::zero());
}

TEST(RoundTrip, TimeoutGrowsWithJitter) {
  Measured it;
  it.add({100, 100, 100, 100, 100, 190});
  EXPECT_GT(it.round_trip.timeout(), milliseconds(190));
}

TEST(RoundTrip, TimeoutIsBounded) {
  Measured near;
  near.add({10, 10, 10, 100'000, 10, 200'000, 10, 10, 10});
  EXPECT_LE(near.round_trip.timeout(), milliseconds(3 * 10) + timing::timeout_slack);
  Measured far;
  for (int i = 0; i < 9; ++i) far.add(seconds(10) * (1 + i % 3));
  EXPECT_LE(far.round_trip.timeout(),
            far.round_trip.smoothed() + timing::timeout_variance_max + timing::timeout_slack);
}

}  // namespace
}  // namespace bruit::core::round_trips_test

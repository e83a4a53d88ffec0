// Rhythm alone: no tree and no logs. A test says what the tree is like and what happens, and sees
// when something leaves. One section for each rule of rhythm.h.
#include "bruit/core/strategies/rounds/rhythm.h"

#include <gtest/gtest.h>

#include <optional>

namespace bruit::core::rhythm_test {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

constexpr Time start{seconds(1000)};
constexpr Duration none = Duration::zero();

// Challenge 3d: a star, 100 ms from hop to hop. Up and down takes 200 ms of the 600 ms, and 3 % are
// kept in reserve, so a round may last for 382 ms.
constexpr Budget budget{.worst = milliseconds(600), .median = milliseconds(400)};
constexpr Duration hop = milliseconds(100);
constexpr Duration period = milliseconds(382);
constexpr Duration timeout = milliseconds(250);

RoundTrip measured(Duration sample) {
  RoundTrip result;
  for (int i = 0; i < 5; ++i) result.add(start + i * sample, start + (i + 1) * sample, none);
  return result;
}

Rhythm::Tree star(std::int64_t hops_to_root) {
  return {.depth = 1,
          .hops_to_root = hops_to_root,
          .hop = {hop, hop},
          .parent = hops_to_root > 0 ? measured(2 * hop) : RoundTrip{},
          .parent_timeout = hops_to_root > 0 ? timeout : none};
}

class RhythmTest : public testing::Test {
 protected:
  void wait(Duration duration) { now += duration; }
  void TearDown() override { rhythm.sanity_check(); }

  Rhythm rhythm{budget, true, start};
  Time now = start;
};

// A root that has just flushed, and told when it will next.
class Root : public RhythmTest {
 protected:
  Root() { rhythm.flush(true, tree, now); }
  bool news(Duration age) { return rhythm.on_news_at_root(age, tree, now); }
  Duration next() const {
    return rhythm.next_flush() ? *rhythm.next_flush() - now : Duration::max();
  }

  Rhythm::Tree tree = star(0);
};

class Child : public RhythmTest {
 protected:
  Child() { rhythm.begin_as_child(); }
  // The parent's word: it collects and scatters after that.
  void told(Duration in, Duration each = period) {
    rhythm.on_scatter(Scatter::Phase{in, in, each}, tree, now);
  }
  void news(Duration age = none) {
    rhythm.on_news_at_child(age, now);
    rhythm.plan_gather(tree, now);
  }
  void own_value() {
    rhythm.on_own_value(now);
    news();
  }
  Rhythm::Told gather(bool asks = false) { return rhythm.gather(true, asks, tree, now); }
  // The parent speaks; it heard this when it had last heard anything.
  void answer(Time echo, bool progress, bool all, Duration held = none, bool to_question = false) {
    const Timestamps times{.sent_at = now, .echo = echo, .echo_held = held};
    rhythm.on_answer(times, {progress, to_question, all}, tree, now);
  }
  Duration leaves() const {
    return rhythm.gather_at() ? *rhythm.gather_at() - now : Duration::max();
  }
  Duration due() const {
    return rhythm.answer_due() ? *rhythm.answer_due() - now : Duration::max();
  }

  Rhythm::Tree tree = star(1);
};

// How much before the parent's flush a gather arrives.
constexpr Duration early = milliseconds(2);
// In time for a flush that the parent has told will be then: this takes up and, before, down.
constexpr Duration in_time_for(Duration flush) { return flush - 2 * hop - early; }

// --- R1: rounds, if there is time for them and something to gather ---

using RhythmR1 = RhythmTest;

TEST_F(RhythmR1, GoesInRoundsWhileThereIsTime) {
  const Plan plan = rhythm.plan(star(0));
  EXPECT_EQ(plan.mode, Plan::Mode::rounds);
  EXPECT_EQ(plan.period, period);
  EXPECT_TRUE(plan.budget_met);
}

TEST_F(RhythmR1, SendsStraightWhenThereIsNoTime) {
  Rhythm::Tree slow = star(0);
  slow.hop = {milliseconds(300), milliseconds(300)};
  EXPECT_EQ(rhythm.plan(slow).mode, Plan::Mode::direct);
  EXPECT_TRUE(rhythm.plan(slow).budget_met);
}

TEST_F(RhythmR1, WhereFanOutIsLimitedNothingGoesStraightAndTheBudgetIsMissed) {
  Rhythm::Tree slow = star(0);
  slow.hop = {milliseconds(300), milliseconds(300)};
  const Plan plan = Rhythm(budget, false, start).plan(slow);
  EXPECT_EQ(plan.mode, Plan::Mode::rounds);
  EXPECT_FALSE(plan.budget_met);
}

// --- R2: a root flushes at once when it is idle, and then once in a period ---

using RhythmR2 = Root;

TEST_F(RhythmR2, AnIdleRootCutsAtOnce) {
  Rhythm idle(budget, true, start);
  EXPECT_FALSE(idle.next_flush());
  EXPECT_TRUE(idle.on_news_at_root(none, tree, now));
}

TEST_F(RhythmR2, WhileValuesFlowItCutsOnceInAPeriod) {
  EXPECT_EQ(next(), period);
  wait(milliseconds(100));
  EXPECT_FALSE(news(none));
  EXPECT_EQ(next(), period - milliseconds(100)) << "there is time";
  wait(next());
  rhythm.flush(true, tree, now);
  EXPECT_EQ(next(), period);
}

TEST_F(RhythmR2, ARoundWithNothingNewEndsTheRhythm) {
  wait(next());
  rhythm.flush(false, tree, now);
  EXPECT_FALSE(rhythm.next_flush());
  EXPECT_FALSE(rhythm.phase(now));
  wait(seconds(1));
  EXPECT_TRUE(news(none)) << "idle again";
}

TEST_F(RhythmR2, EachScatterTellsWhenItWillNext) {
  wait(milliseconds(50));
  const auto phase = rhythm.phase(now);
  ASSERT_TRUE(phase);
  EXPECT_EQ(phase->collect_in, period - milliseconds(50));
  EXPECT_EQ(phase->scatter_in, period - milliseconds(50));
  EXPECT_EQ(phase->period, period);
}

TEST_F(RhythmR2, WithoutTimeForRoundsWhatComesAtNearlyTheSameTimeGoesTogether) {
  tree.hop = {milliseconds(320), milliseconds(320)};
  wait(next());
  rhythm.flush(true, tree, now);
  ASSERT_FALSE(rhythm.next_flush());
  wait(milliseconds(5));
  EXPECT_FALSE(news(none));
  EXPECT_EQ(next(), milliseconds(15)) << "a sixteenth of a hop after the last";
}

TEST_F(RhythmR2, ANewRootHasNoRhythm) {
  rhythm.search();
  EXPECT_FALSE(rhythm.is_root());
  EXPECT_FALSE(rhythm.next_flush());
  rhythm.become_root();
  EXPECT_TRUE(rhythm.is_root());
  EXPECT_FALSE(rhythm.next_flush());
}

// --- R3: a child gathers just in time for its parent's next flush ---

using RhythmR3 = Child;

TEST_F(RhythmR3, GathersJustInTimeForTheNextFlush) {
  told(milliseconds(300));
  news();
  EXPECT_EQ(leaves(), in_time_for(milliseconds(300)));
}

TEST_F(RhythmR3, ArrivesEarlierWhereLatencyVaries) {
  for (int i = 0; i < 30; ++i) {
    const Time sent = start + i * seconds(1);
    tree.parent.add(sent, sent + milliseconds(i % 2 ? 196 : 204), none);
  }
  ASSERT_GT(tree.parent.spread(), milliseconds(2));
  told(milliseconds(300));
  news();
  EXPECT_EQ(leaves(),
            milliseconds(300) - tree.parent.smoothed() - early - 4 * tree.parent.spread());
}

// A round trip of 300 ms among those of 200 makes a margin of 100 ms.
class RhythmR3Margin : public Child {
 protected:
  RhythmR3Margin() {
    tree.parent.add(now, now + milliseconds(300), none);
    told(period);
    wait(in_time_for(period) - milliseconds(80));
  }
};

TEST_F(RhythmR3Margin, WhatIsNewWithinItLeavesHalfwayToItsEnd) {
  news();
  EXPECT_EQ(leaves(), milliseconds(40));
  wait(milliseconds(30));
  news();
  EXPECT_EQ(leaves(), milliseconds(10)) << "more values do not hold it up";
}

TEST_F(RhythmR3Margin, AThousandValuesWithinItTakeTenGathersAtMost) {
  int gathers = 0;
  for (int value = 0; value < 1000; ++value) {
    news();
    wait(std::chrono::microseconds(80));
    if (leaves() > none) continue;
    gather();
    ++gathers;
  }
  EXPECT_GT(gathers, 1);
  EXPECT_LE(gathers, 10);
}

TEST_F(RhythmR3, GathersAtOnceIfItIsToldNothing) {
  news();
  EXPECT_EQ(leaves(), none);
}

TEST_F(RhythmR3, WhatIsNewWhenAScatterTellsOfACutThatIsTooNearIsBetterLateThanARoundLater) {
  told(milliseconds(150));
  news();
  EXPECT_EQ(leaves(), none);
}

TEST_F(RhythmR3, WhatIsNewAfterTheGatherForACutLeftWaitsForTheScatterThatTellsTheNext) {
  told(milliseconds(210));
  wait(milliseconds(50));
  news();
  EXPECT_EQ(leaves(), milliseconds(160) + RoundTrips::slack);
}

// So many rounds are under way at once that a gather is always for a later one.
TEST_F(RhythmR3, AFlushThatWasNeverToldIsTakenToBeAPeriodAfterTheLast) {
  const Duration each = milliseconds(160);
  told(milliseconds(150), each);
  news();
  EXPECT_EQ(leaves(), in_time_for(milliseconds(150)) + each);
}

TEST_F(RhythmR3, AWordThatIsLongPastTellsNothing) {
  told(milliseconds(300));
  wait(milliseconds(300) + timeout + milliseconds(1));
  news();
  EXPECT_EQ(leaves(), none);
}

TEST_F(RhythmR3, WithoutAWordItWaitsForTheAnswerThatIsUnderWay) {
  news();
  gather();
  wait(milliseconds(10));
  news();
  EXPECT_EQ(leaves(), due()) << "that will tell";
}

TEST_F(RhythmR3, PassesTheRhythmOn) {
  told(milliseconds(300));
  wait(milliseconds(10));
  const auto phase = rhythm.phase(now);
  ASSERT_TRUE(phase);
  EXPECT_EQ(phase->collect_in, in_time_for(milliseconds(300)) - milliseconds(10))
      << "what comes by then goes with its own gather";
  EXPECT_EQ(phase->scatter_in, milliseconds(290));
  EXPECT_EQ(phase->period, period);
}

// --- R4: a value that would be late does not wait ---

// When a value leaves a child so that it is everywhere after 600 ms: two hops, and a reserve of 1
// %.
constexpr Duration latest_at_child = milliseconds(600 - 2 * 100 - 6);
constexpr Duration latest_at_root = milliseconds(600 - 100 - 6);

using RhythmR4Child = Child;
using RhythmR4Root = Root;

TEST_F(RhythmR4Child, AValueThatWouldBeLateLeavesEarly) {
  told(milliseconds(900), seconds(1));
  wait(milliseconds(1));
  own_value();
  EXPECT_EQ(leaves(), latest_at_child);
}

TEST_F(RhythmR4Child, SoDoesOneFromBelow) {
  told(milliseconds(900), seconds(1));
  wait(milliseconds(1));
  news(milliseconds(150));
  EXPECT_EQ(leaves(), latest_at_child - milliseconds(150));
}

TEST_F(RhythmR4Child, WhoLearnsItFromAScatterGathersAtOnce) {
  told(milliseconds(900), seconds(1));
  news(milliseconds(150));
  EXPECT_EQ(leaves(), none);
}

TEST_F(RhythmR4Child, WhatIsTooLateAlreadyMayWait) {
  told(milliseconds(300));
  news(milliseconds(450));
  EXPECT_EQ(leaves(), in_time_for(milliseconds(300)));
}

TEST_F(RhythmR4Root, AValueThatWouldBeLateBringsTheCutForward) {
  EXPECT_FALSE(news(milliseconds(300)));
  EXPECT_EQ(next(), latest_at_root - milliseconds(300));
  wait(next());
  const Duration rest = period - (latest_at_root - milliseconds(300));
  rhythm.flush(true, tree, now);
  EXPECT_EQ(next(), rest) << "the rhythm that was told stays";
}

TEST_F(RhythmR4Root, ACutThatComesALittleEarlyReplacesTheOneThatWasTold) {
  wait(period - milliseconds(5));
  rhythm.flush(true, tree, now);
  EXPECT_EQ(next(), milliseconds(5) + period);
}

TEST_F(RhythmR4Root, WhatIsTooLateAlreadyMayWait) {
  EXPECT_FALSE(news(milliseconds(620)));
  EXPECT_EQ(next(), period);
}

TEST_F(RhythmR4Root, WhatIsLaterThanLostMessagesExplainIsFlushedAfterAQuarterOfAHop) {
  wait(milliseconds(100));
  EXPECT_FALSE(news(milliseconds(1099)));
  EXPECT_EQ(next(), period - milliseconds(100));
  EXPECT_FALSE(news(milliseconds(1100)));
  EXPECT_EQ(next(), milliseconds(25)) << "two messages in a row were lost";
  wait(milliseconds(10));
  EXPECT_FALSE(news(milliseconds(1100)));
  EXPECT_EQ(next(), milliseconds(15)) << "one flush for all of them";
}

// --- R5: a gather is answered by the first scatter that can have left after it came ---

using RhythmR5 = Child;

TEST_F(RhythmR5, WaitsForTheScatterThatWasTold) {
  told(milliseconds(300));
  news();
  wait(leaves());
  gather();
  EXPECT_EQ(now + due(), start + milliseconds(300) + timeout - 2 * hop);
  EXPECT_FALSE(rhythm.gather_at());
}

TEST_F(RhythmR5, WithoutAWordWaitsForARoundTrip) {
  news();
  gather();
  EXPECT_EQ(due(), timeout);
}

TEST_F(RhythmR5, WhoAsksWaitsForARoundTripWhateverTheRhythm) {
  told(milliseconds(300));
  news();
  gather(true);
  EXPECT_EQ(due(), timeout);
}

TEST_F(RhythmR5, WhatIsOverdueDoesNotBecomeLessSoByGatheringMore) {
  news();
  gather();
  wait(milliseconds(100));
  news();
  gather();
  EXPECT_EQ(due(), timeout - milliseconds(100));
}

TEST_F(RhythmR5, NothingIsDueWhenAllIsAcknowledged) {
  news();
  gather();
  const Time left = now;
  wait(2 * hop);
  answer(left, true, true);
  EXPECT_FALSE(rhythm.answer_due());
}

// Whether the parent had heard the question is the link's to say.
TEST_F(RhythmR5, WhoAskedWaitsUntilThatIsAnsweredToo) {
  const Time before = now;
  wait(milliseconds(50));
  news();
  gather(true);
  const Time asked = now;
  wait(milliseconds(60));
  answer(before, true, false);
  EXPECT_TRUE(rhythm.answer_due());
  wait(milliseconds(140));
  answer(asked, true, true, none, true);
  EXPECT_FALSE(rhythm.answer_due());
}

TEST_F(RhythmR5, AScatterThatLeftBeforeTheGatherCamePutsItOffOnce) {
  news();
  gather();
  const Duration first = due();
  const Time before = now - milliseconds(50);
  wait(milliseconds(100));
  answer(before, false, false);
  const Time later = now + due();
  EXPECT_GT(later, start + first);
  wait(milliseconds(100));
  answer(before, false, false);
  EXPECT_EQ(now + due(), later);
  answer(before, true, false);
  EXPECT_GT(now + due(), later) << "but with progress again";
}

TEST_F(RhythmR5, WhoseParentShouldHaveHeardTheGatherWhenItSpokeKnowsThatItIsLost) {
  const Time before = now;
  wait(milliseconds(500));
  news();
  gather();
  wait(2 * hop);
  // It had held what it heard last until 10 ms after the gather left here.
  answer(before, false, false, milliseconds(510));
  EXPECT_EQ(due(), none);
  // Not so if it spoke before the gather can have come.
  rhythm.begin_as_child();
  const Time earlier = now;
  wait(milliseconds(500));
  news();
  gather();
  wait(hop);
  answer(earlier, false, false, milliseconds(400));
  EXPECT_GT(due(), none);
}

TEST_F(RhythmR5, AsksOnceMoreAndThenTheParentIsSilent) {
  news();
  gather();
  wait(due());
  EXPECT_TRUE(rhythm.would_ask_again());
  rhythm.ask_again();
  EXPECT_FALSE(rhythm.answer_due());
  gather(true);
  wait(due());
  EXPECT_FALSE(rhythm.would_ask_again());
  answer(now, true, true);
  EXPECT_TRUE(rhythm.would_ask_again()) << "it was there after all";
}

TEST_F(RhythmR5, ExpectsAnAnswerToWhatIsNotAcknowledgedAndNothingElse) {
  told(milliseconds(300));
  rhythm.expect_answer(tree, now);
  EXPECT_EQ(due(), period + timeout);
  wait(milliseconds(10));
  rhythm.expect_answer(tree, now);
  EXPECT_EQ(due(), period + timeout - milliseconds(10));
}

TEST_F(RhythmR5, WhatWaitedForAParentHasWaitedEnough) {
  rhythm.search();
  EXPECT_FALSE(rhythm.answer_due());
  EXPECT_FALSE(rhythm.would_ask_again());
  rhythm.become_child(now);
  EXPECT_EQ(gather(true).oldest_age, 2 * budget.worst);
}

// --- R6: acknowledgements ride on gathers ---

using RhythmR6 = Child;

constexpr Duration alone = milliseconds(800);

TEST_F(RhythmR6, WithoutAGatherAnAcknowledgementLeavesAfterAWhile) {
  EXPECT_EQ(rhythm.acknowledgement_wait(25), alone);
}

TEST_F(RhythmR6, WhileRoundsAreLongItWaitsForAFewOfThem) {
  told(seconds(5), seconds(5));
  EXPECT_EQ(rhythm.acknowledgement_wait(25), 2 * seconds(5));
  EXPECT_EQ(rhythm.acknowledgement_wait(1000), 4 * seconds(5)) << "few have something to gather";
}

// --- R7: the median is kept by an account of early and late values ---

class RhythmR7 : public Root {
 protected:
  // Challenge 3e: here it is the median that limits the period.
  RhythmR7() { rhythm = Rhythm({.worst = seconds(2), .median = seconds(1)}, true, start); }

  // A round of which so many of a hundred values are late.
  void round(std::uint64_t late) {
    wait(milliseconds(1));
    if (rhythm.next_flush()) now = *rhythm.next_flush();
    rhythm.on_gathered(100, late, none, now);
    rhythm.flush(true, tree, now);
  }
};

TEST_F(RhythmR7, RoundsAreShorterWhileTooManyValuesAreLate) {
  round(50);
  const Duration usual = milliseconds(1570);
  for (int i = 0; i < 3; ++i) round(80);
  EXPECT_LT(next(), usual - milliseconds(200));
  const Duration shortened = next();
  for (int i = 0; i < 10; ++i) round(0);
  EXPECT_GT(next(), shortened);
  EXPECT_GE(next(), usual);
  EXPECT_LE(next(), milliseconds(1740)) << "never more than the worst case allows";
}

TEST_F(RhythmR7, RoundsAreShorterWhereSomeScatterIsMostlyLate) {
  const auto with = [&](Duration straggle) {
    rhythm = Rhythm({.worst = seconds(2), .median = seconds(1)}, true, start);
    tree.hop.straggle = straggle;
    for (int i = 0; i < 5; ++i) round(45);
    return next();
  };
  EXPECT_LT(with(milliseconds(80)), with(none) - milliseconds(100));
  EXPECT_EQ(with(seconds(1)), with(hop)) << "at most another hop";
}

TEST_F(RhythmR7, AValueOfTheRootItselfIsLateIfItHasWaitedForTooLong) {
  const auto after = [&](Duration waited) {
    rhythm = Rhythm({.worst = seconds(2), .median = seconds(1)}, true, start);
    now = start;
    rhythm.flush(true, tree, now);
    for (int i = 0; i < 5; ++i) {
      now = *rhythm.next_flush() - waited;
      for (int k = 0; k < 100; ++k) rhythm.on_own_value(now);
      wait(waited);
      rhythm.flush(true, tree, now);
    }
    return next();
  };
  EXPECT_GT(after(milliseconds(890)), after(milliseconds(910))) << "100 ms are its way";
}

TEST_F(RhythmR7, AValueThatComesEarlyForTheCutMayBecomeLateHere) {
  const auto after = [&](Duration before_flush) {
    rhythm = Rhythm({.worst = seconds(2), .median = seconds(1)}, true, start);
    now = start;
    rhythm.flush(true, tree, now);
    for (int i = 0; i < 5; ++i) {
      now = *rhythm.next_flush() - before_flush;
      rhythm.on_gathered(100, 0, none, now);
      wait(before_flush);
      rhythm.flush(true, tree, now);
    }
    return next();
  };
  EXPECT_GT(after(milliseconds(890)), after(milliseconds(910)));
}

class RhythmR7Child : public Child {};

TEST_F(RhythmR7Child, TellsHowManyOfItsValuesWillBeLate) {
  told(milliseconds(900), seconds(1));
  own_value();
  own_value();
  wait(milliseconds(100));
  own_value();
  // Two hops, and two milliseconds early: who has waited for more than 198 ms misses 400 ms.
  wait(milliseconds(99));
  EXPECT_EQ(gather().late, 2U);
  EXPECT_EQ(gather().late, 0U) << "each once";
}

// --- R8: a timer that comes late says that the node was frozen ---

using RhythmR8 = Child;

TEST_F(RhythmR8, NoticesByATimerThatComesLate) {
  EXPECT_EQ(rhythm.thawed_at(), start);
  EXPECT_FALSE(rhythm.is_thawing(now));
  wait(seconds(1));
  rhythm.notice_freeze(std::nullopt, now);
  rhythm.notice_freeze(now - milliseconds(100), now);
  EXPECT_EQ(rhythm.thawed_at(), start) << "a busy machine";
  rhythm.notice_freeze(now - milliseconds(101), now);
  EXPECT_EQ(rhythm.thawed_at(), now);
  EXPECT_TRUE(rhythm.is_thawing(now));
  EXPECT_TRUE(rhythm.is_thawing(now + milliseconds(9)));
  EXPECT_FALSE(rhythm.is_thawing(now + milliseconds(10))) << "what had piled up has been read";
}

}  // namespace
}  // namespace bruit::core::rhythm_test

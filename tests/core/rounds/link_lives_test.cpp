// Link alone: which lives talk, by rules L1 and L4 of link.h.
#include "bruit/core/strategies/rounds/link.h"

#include <gtest/gtest.h>

#include "core/rounds/link_pair.h"

namespace bruit::core::link_lives_test {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;
using Hearing = Link::Hearing;

// --- L1: positions and acknowledgements mean something only between two lives ---

using LinkL1 = LinkTest;

TEST_F(LinkL1, EveryMessageNamesBothLives) {
  const Letter first = a.write(next());
  EXPECT_EQ(first.envelope.sender, 10U);
  EXPECT_EQ(first.envelope.receiver, unknown_incarnation);
  EXPECT_EQ(b.read(first, now), Hearing::counts) << "who has heard no life relies on none";
  const Letter answer = b.write(next());
  EXPECT_EQ(answer.envelope.sender, 20U);
  EXPECT_EQ(answer.envelope.receiver, 10U);
}

TEST_F(LinkL1, EchoesTheLatestStampAndHowLongItWasHeld) {
  EXPECT_FALSE(a.write(next()).envelope.times.echo);
  const Letter earlier = b.write(next());
  const Letter later = b.write(next());
  a.read(later, now);
  a.read(earlier, now + milliseconds(3));
  const Timestamps times = a.write(now + milliseconds(5)).envelope.times;
  EXPECT_EQ(times.echo, later.envelope.times.sent_at);
  EXPECT_EQ(times.echo_held, Duration(milliseconds(5)));
}

TEST_F(LinkL1, DoesNotSayHowLongItHeldWhatMayHaveWaited) {
  a.read(b.write(next()), now, true);
  const Timestamps times = a.write(next()).envelope.times;
  EXPECT_TRUE(times.echo);
  EXPECT_FALSE(times.echo_held);
  a.read(b.write(next()), now);
  EXPECT_TRUE(a.write(next()).envelope.times.echo_held);
}

TEST_F(LinkL1, OfTwoMessagesThatLeaveAtOneMomentTheSecondIsTheLaterOne) {
  const Letter first = a.write(now);
  const Letter second = a.write(now);
  EXPECT_LT(first.envelope.times.sent_at, second.envelope.times.sent_at);
  b.read(second, now);
  EXPECT_TRUE(b.link.is_latest(second.envelope));
  b.read(first, now);
  EXPECT_FALSE(b.link.is_latest(first.envelope));
}

TEST_F(LinkL1, ALifeThatWasNeverHeardOfReplacesTheOneThatWasKnown) {
  meet();
  a.add();
  b.read(a.write(next()), now);
  a.read(b.write(next()), now);
  ASSERT_EQ(a.link.acknowledged(), 1U);
  ASSERT_TRUE(a.link.met());

  b.restart(5);  // a smaller number: a clock was set back
  EXPECT_EQ(a.read(b.write(next()), now), Hearing::counts);
  EXPECT_EQ(a.link.peer_incarnation(), 5U);
  EXPECT_FALSE(a.link.met());
  EXPECT_EQ(a.link.acknowledged(), 0U) << "what a former life got does not count";
  EXPECT_FALSE(a.link.unacknowledged_since());
  EXPECT_EQ(texts(a.write(next())), Texts{"0.10.0"});
}

TEST_F(LinkL1, WhatAFormerLifeSentTheNewOneMayLack) {
  meet();
  b.add();
  a.read(b.write(next()), now);
  ASSERT_FALSE(a.owes());
  b.restart(21);
  a.read(b.write(next()), now);
  EXPECT_EQ(texts(a.write(next())), Texts{"1.20.0"});
}

TEST_F(LinkL1, WhatIsStillUnderWayFromAFormerLifeBringsEntriesAndNothingElse) {
  meet();
  a.add();
  const Letter sent = a.write(next());
  b.read(sent, now);
  b.add();
  const Letter acknowledgement = b.write(next());
  ASSERT_EQ(acknowledgement.sync.received, 1U);
  b.restart(21);
  const Letter reborn = b.write(next());
  ASSERT_EQ(a.read(reborn, now), Hearing::counts);

  EXPECT_EQ(a.read(acknowledgement, now), Hearing::of_former_life);
  EXPECT_EQ(a.link.peer_incarnation(), 21U);
  EXPECT_EQ(a.link.acknowledged(), 0U);
  EXPECT_FALSE(a.link.is_latest(acknowledgement.envelope));
  EXPECT_EQ(texts(a.write(next())), (Texts{"0.10.0", "1.20.0"}))
      << "and the entry that it brought is lacking, too";
}

TEST_F(LinkL1, AnAcknowledgementForAFormerLifeNeverCounts) {
  meet();
  a.add();
  a.add();
  b.read(a.write(next()), now);
  const Letter acknowledgement = b.write(next());
  ASSERT_EQ(acknowledgement.sync.received, 2U);
  a.restart(11);
  a.add();
  a.add();
  EXPECT_EQ(a.read(acknowledgement, now), Hearing::for_another_life);
  EXPECT_FALSE(a.link.met());
  EXPECT_EQ(a.link.acknowledged(), 0U);
  EXPECT_EQ(texts(a.write(next())), (Texts{"0.11.0", "0.11.1"}));
}

TEST_F(LinkL1, APositionOfAFormerLifeSkipsNothingOfTheNewOne) {
  meet();
  a.add();
  b.read(a.write(next()), now);
  ASSERT_EQ(b.write(next()).sync.received, 1U);
  a.restart(11);
  a.add();
  const Letter lost = a.write(next());
  a.add();
  b.read(a.write(next()), now);
  EXPECT_TRUE(b.link.gap_since()) << "the first of the new life is missing";
  EXPECT_EQ(b.write(next()).sync.received, 0U);
}

TEST_F(LinkL1, OneThatWasReplacedComesBackOnlyByEchoingSomethingThatWasSentSince) {
  meet();
  // A message of a life that is dead, and was never heard, comes late.
  End dead{.id = NodeId{1}, .peer = NodeId{0}, .life = 19};
  const Letter late = dead.write(next());
  const Letter before = b.write(next());
  a.add();
  ASSERT_EQ(a.read(late, now), Hearing::counts);
  ASSERT_EQ(a.link.peer_incarnation(), 19U);

  EXPECT_EQ(a.read(before, now), Hearing::of_former_life) << "it echoes only what was sent before";
  const Letter since = a.write(next());
  EXPECT_EQ(b.read(since, now), Hearing::for_another_life);
  EXPECT_EQ(a.read(b.write(next()), now), Hearing::counts);
  EXPECT_EQ(a.link.peer_incarnation(), 20U);
  EXPECT_EQ(a.link.acknowledged(), 0U) << "from the beginning";
  EXPECT_TRUE(a.link.has_news(a.log));
  EXPECT_EQ(a.read(late, now), Hearing::of_former_life) << "and the other one is dead again";
}

TEST_F(LinkL1, AnEchoOfAnotherLifeOfThisNodeBringsNobodyBack) {
  meet();
  End other_life = a;
  b.read(other_life.write(now + seconds(50)), now);  // its clock is ahead
  const Letter for_former = b.write(next());
  a.restart(11);
  a.link.hear(from_life(20), a.life, 0, false, now);
  a.link.hear(from_life(21), a.life, 0, false, now);
  ASSERT_EQ(for_former.envelope.receiver, 10U);
  EXPECT_EQ(a.read(for_former, next()), Hearing::of_former_life);
}

// Bug: the one that forgot begins at 0, the one that was forgotten goes on where it was, whatever
// the other asks for. Only a digest that comes by chance ends it.
TEST_F(LinkL1, OneThatCameBackIsFollowedFromTheBeginning) {
  meet();
  b.add();
  a.read(b.write(next()), now);
  b.read(a.write(next()), now);
  ASSERT_EQ(b.link.acknowledged(), 1U);
  End dead{.id = NodeId{1}, .peer = NodeId{0}, .life = 19};
  a.read(dead.write(next()), now);
  b.read(a.write(next()), now);
  ASSERT_EQ(a.read(b.write(next()), now), Hearing::counts);
  ASSERT_EQ(a.link.peer_incarnation(), 20U);
  for (int i = 0; i < 10 && a.link.has_gap(a.log); ++i) {
    a.link.ask_for_gap();
    b.read(a.write(next()), now);
    a.read(b.write(next()), now);
  }
  EXPECT_FALSE(a.link.has_gap(a.log));
}

// Each took a dead life of the other for the present one, and writes for that.
TEST_F(LinkL1, TwoThatBothTakeADeadLifeForTheOtherFindEachOtherByChallenges) {
  End dead_a{.id = NodeId{0}, .peer = NodeId{1}, .life = 9};
  End dead_b{.id = NodeId{1}, .peer = NodeId{0}, .life = 19};
  const Letter late_a = dead_a.write(next());
  const Letter late_b = dead_b.write(next());
  meet();
  a.read(late_b, now);
  b.read(late_a, now);
  ASSERT_EQ(a.read(b.write(next()), now), Hearing::of_former_life);
  ASSERT_TRUE(a.link.wants_challenge());
  EXPECT_EQ(b.read({a.link.challenge(a.life, next()), {}}, now), Hearing::counts);
  EXPECT_EQ(a.read(b.write(next()), now), Hearing::counts);
  EXPECT_EQ(a.link.peer_incarnation(), b.life);
  EXPECT_EQ(b.link.peer_incarnation(), a.life);
}

TEST_F(LinkL1, ALifeThatIsForgottenIsTakenForNewAndReplacedAgain) {
  for (Incarnation life = 100; life < 200; ++life) {
    next();
    a.link.hear(from_life(life), a.life, 0, false, now);
  }
  ASSERT_EQ(a.read(b.write(next()), now), Hearing::counts);
  EXPECT_EQ(a.link.hear(from_life(199), a.life, 0, false, now), Hearing::of_former_life);
  EXPECT_EQ(a.link.hear(from_life(100), a.life, 0, false, now), Hearing::counts);
  b.read(a.write(next()), now);
  EXPECT_EQ(a.read(b.write(next()), now), Hearing::counts);
  EXPECT_EQ(a.link.peer_incarnation(), 20U);
}

// --- L4: whether the peer has met this life ---

using LinkL4 = LinkTest;

TEST_F(LinkL4, IsMetByWhoWritesForThisLife) {
  EXPECT_FALSE(a.link.met());
  a.read(b.write(next()), now);
  EXPECT_FALSE(a.link.met()) << "it has not heard this life";
  b.read(a.write(next()), now);
  EXPECT_TRUE(b.link.met());
  a.read(b.write(next()), now);
  EXPECT_TRUE(a.link.met());
}

TEST_F(LinkL4, IsNotMetByWhoWritesForAnotherLife) {
  meet();
  const Letter for_former = b.write(next());
  a.restart(11);
  EXPECT_EQ(a.read(for_former, now), Hearing::for_another_life);
  EXPECT_FALSE(a.link.met());
}

TEST_F(LinkL4, ANewLifeOfThePeerHasNotMetThisOne) {
  meet();
  ASSERT_TRUE(a.link.met());
  b.restart(21);
  a.read(b.write(next()), now);
  EXPECT_FALSE(a.link.met());
}

}  // namespace
}  // namespace bruit::core::link_lives_test

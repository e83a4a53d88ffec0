// Link alone: what is owed, missing or waited for, by rule L3 of link.h.
#include "bruit/core/strategies/rounds/link.h"

#include <gtest/gtest.h>

#include "core/rounds/link_pair.h"

namespace bruit::core::link_acknowledgement_test {
namespace {

// --- L3: what is not acknowledged has a timer at one end ---

using LinkL3 = LinkTest;

TEST_F(LinkL3, AQuestionIsOpenUntilThePeerSpeaksThatHasHeardIt) {
  meet();
  const Letter before = b.write(next());
  const Letter question = a.write(next());
  a.link.ask();
  EXPECT_EQ(a.link.asked(), now);
  a.read(before, next());
  EXPECT_TRUE(a.link.asked()) << "it was written before the question came";
  b.read(question, next());
  a.read(b.write(next()), next());
  EXPECT_FALSE(a.link.asked());
}

TEST_F(LinkL3, TellsSinceWhenSomethingIsNotAcknowledgedOrNotTheNextPartOfIt) {
  meet();
  a.add();
  const Letter first = a.write(next());
  const Time since = now;
  a.add();
  a.write(next());  // lost
  EXPECT_EQ(a.link.unacknowledged_since(), since);
  b.read(first, next());
  a.read(b.write(next()), now);
  EXPECT_EQ(a.link.unacknowledged_since(), now) << "there was progress";
}

TEST_F(LinkL3, WhoReadsSomethingOwesAnAcknowledgementUntilItWrites) {
  meet();
  EXPECT_FALSE(b.link.owes_since());
  a.add();
  b.read(a.write(next()), now);
  const Time since = now;
  a.add();
  b.read(a.write(next()), now);
  EXPECT_EQ(b.link.owes_since(), since);
  b.write(next());
  EXPECT_FALSE(b.link.owes_since());
}

TEST_F(LinkL3, AMessageThatBringsNothingNeedsNoAcknowledgement) {
  meet();
  b.read(a.write(next()), now);
  EXPECT_FALSE(b.link.owes_since());
}

TEST_F(LinkL3, WhatThePeerWaitsForIsLeftToThePeer) {
  meet();
  b.add();
  a.read(b.write(next()), now);
  ASSERT_TRUE(a.link.peer_waits());
  a.add();
  const Letter answer = a.write(next(), {.awaited = true});
  EXPECT_TRUE(answer.sync.awaited);
  EXPECT_FALSE(a.link.peer_waits());
  EXPECT_FALSE(a.link.unacknowledged_since()) << "no timer here";
  EXPECT_TRUE(b.link.unacknowledged_since()) << "but there";
  // It is lost. The peer asks again, and so gets it again.
  b.link.rewind();
  a.read(b.write(next()), now);
  a.link.rewind();
  const Letter again = a.write(next(), {.awaited = true});
  EXPECT_EQ(texts(again), Texts{"0.10.0"});
  b.read(again, now);
  EXPECT_FALSE(b.link.unacknowledged_since());
  EXPECT_FALSE(b.link.owes_since()) << "no acknowledgement, please";
  EXPECT_TRUE(equal(a, b));
}

TEST_F(LinkL3, AnAnswerThatBringsNothingIsNotAwaited) {
  meet();
  b.add();
  a.read(b.write(next()), now);
  EXPECT_FALSE(a.write(next(), {.awaited = true}).sync.awaited);
}

TEST_F(LinkL3, WhoRepeatsWhatItWasToldOfDoesNotWait) {
  meet();
  b.add();
  const Letter letter = b.write(next());
  a.read(letter, now);
  a.write(next());
  a.read(letter, now);
  EXPECT_FALSE(a.link.peer_waits());
  EXPECT_TRUE(a.link.owes_since()) << "but the acknowledgement may have been lost";
}

TEST_F(LinkL3, AGapIsSeenByTheNextMessageAndClosedByTheMissingOne) {
  meet();
  a.add();
  const Letter first = a.write(next());
  a.add();
  const Letter second = a.write(next());
  b.read(second, next());
  EXPECT_EQ(b.link.gap_since(), now);
  EXPECT_EQ(b.write(next()).sync.received, 0U) << "a position is only what all before it is";
  b.read(first, now);
  EXPECT_FALSE(b.link.gap_since());
  EXPECT_EQ(b.write(next()).sync.received, 2U);
}

TEST_F(LinkL3, AMessageWithoutEntriesTellsOfAGap) {
  meet();
  a.add();
  a.write(next());  // lost
  b.read(a.write(next()), now);
  EXPECT_TRUE(b.link.gap_since());
}

TEST_F(LinkL3, WhoHasAGapAsksForIt) {
  meet();
  a.add();
  a.write(next());  // lost
  a.add();
  b.read(a.write(next()), now);
  b.link.ask_for_gap();
  const Letter asks = b.write(next());
  EXPECT_TRUE(asks.sync.gap);
  EXPECT_FALSE(b.write(next()).sync.gap) << "once";
  a.read(asks, now);
  const Letter again = a.write(next());
  EXPECT_EQ(texts(again), (Texts{"0.10.0", "0.10.1"}));
  b.read(again, now);
  EXPECT_FALSE(b.link.has_gap(b.log));
  EXPECT_TRUE(equal(a, b));
}

TEST_F(LinkL3, WhatWasTakenBackLeavesNoGap) {
  meet();
  a.learn(0);
  a.write(next());  // lost
  b.read(a.write(next()), now);
  ASSERT_TRUE(b.link.gap_since());
  b.learn(0);
  a.read(b.write(next(), {.digest = true, .entries = false}), now);
  const Letter latest = a.write(next());
  ASSERT_EQ(latest.sync.to, 0U) << "nothing has to be sent";
  b.read(latest, now);
  EXPECT_FALSE(b.link.gap_since());
}

TEST_F(LinkL3, RemembersALimitedNumberOfMessagesAfterAGap) {
  meet();
  a.add();
  a.write(next());  // lost
  for (int i = 0; i < 100; ++i) {
    a.add();
    b.read(a.write(next()), now);
  }
  EXPECT_EQ(b.log.size(), 100U) << "what they brought is kept";
  b.link.ask_for_gap();
  a.read(b.write(next()), now);
  b.read(a.write(next()), now);
  EXPECT_FALSE(b.link.has_gap(b.log));
  EXPECT_EQ(b.write(next()).sync.received, 101U);
}

}  // namespace
}  // namespace bruit::core::link_acknowledgement_test

// Link alone: what one end sends of its log, by rule L2 of link.h.
#include "bruit/core/strategies/rounds/link.h"

#include <gtest/gtest.h>

#include "core/rounds/link_pair.h"

namespace bruit::core::link_sending_test {
namespace {

// --- L2: what is not known to be held is sent until it is acknowledged ---

using LinkL2 = LinkTest;

TEST_F(LinkL2, WhatIsNewIsSentOnceAndAcknowledged) {
  meet();
  EXPECT_FALSE(a.owes());
  a.add();
  a.add();
  EXPECT_TRUE(a.link.has_news(a.log));
  const Letter letter = a.write(next());
  EXPECT_EQ(texts(letter), (Texts{"0.10.0", "0.10.1"}));
  EXPECT_FALSE(a.owes());
  EXPECT_EQ(a.link.unacknowledged_since(), now);
  EXPECT_EQ(a.link.first_owed(a.log), 0U);

  b.read(letter, next());
  a.read(b.write(next()), now);
  EXPECT_EQ(a.link.acknowledged(), 2U);
  EXPECT_FALSE(a.link.unacknowledged_since());
  EXPECT_EQ(a.link.first_owed(a.log), 2U);
  EXPECT_TRUE(equal(a, b));
}

TEST_F(LinkL2, WhatThePeerSentItselfIsNotSentBack) {
  meet();
  b.add();
  a.read(b.write(next()), now);
  EXPECT_FALSE(a.owes());
  a.add();
  EXPECT_EQ(texts(a.write(next())), Texts{"0.10.0"});
}

TEST_F(LinkL2, WhatCameByAnotherWayIsSent) {
  meet();
  a.learn(0);
  EXPECT_EQ(texts(a.write(next())), Texts{"7.0"});
}

TEST_F(LinkL2, WhatCameByAnotherWayChangesNoPosition) {
  meet();
  b.learn(0);
  b.learn(1);
  b.write(next());  // lost
  b.learn(2);
  const Letter second = b.write(next());
  a.learn(0);
  a.learn(1);
  a.read(second, now);
  EXPECT_EQ(a.write(next()).sync.received, 0U);
  EXPECT_TRUE(a.link.has_gap(a.log));
}

TEST_F(LinkL2, AMessageThatIsSentAgainBringsTheSameEntriesAgain) {
  meet();
  a.add();
  a.write(next());  // lost
  a.add();
  a.write(next());  // lost
  a.link.rewind();
  EXPECT_TRUE(a.link.has_news(a.log));
  const Letter again = a.write(next());
  EXPECT_EQ(texts(again), (Texts{"0.10.0", "0.10.1"}));
  b.read(again, now);
  EXPECT_TRUE(equal(a, b));
}

TEST_F(LinkL2, OnlyWhatIsNotAcknowledgedIsSentAgain) {
  meet();
  a.add();
  b.read(a.write(next()), now);
  a.read(b.write(next()), now);
  a.add();
  a.write(next());  // lost
  a.link.rewind();
  EXPECT_EQ(texts(a.write(next())), Texts{"0.10.1"});
}

TEST_F(LinkL2, AnAcknowledgementThatComesAfterItWasTakenBackIsStillOne) {
  meet();
  a.add();
  b.read(a.write(next()), now);
  a.link.rewind();
  a.read(b.write(next()), now);
  EXPECT_FALSE(a.owes());
}

TEST_F(LinkL2, AnAcknowledgementOfMoreThanThereIsIsOneOfAllThereIs) {
  meet();
  a.add();
  a.write(next());
  Letter absurd = b.write(next());
  absurd.sync.received = 1000;
  a.read(absurd, now);
  EXPECT_EQ(a.link.acknowledged(), 1U);
  a.add();
  EXPECT_TRUE(a.link.has_news(a.log));
}

TEST_F(LinkL2, WhatADigestNamesIsNotSent) {
  meet();
  for (std::uint64_t i = 0; i < 4; ++i) a.learn(i);
  b.learn(1);
  b.learn(2);
  a.read(b.write(next(), {.digest = true, .entries = false}), now);
  EXPECT_EQ(texts(a.write(next())), (Texts{"7.0", "7.3"}));
  EXPECT_FALSE(a.link.lacks_something());
}

TEST_F(LinkL2, ADigestThatNamesEverythingLeavesNothingToAcknowledge) {
  meet();
  a.add();
  const Letter letter = a.write(next());
  b.read(letter, now);
  Letter digest = b.write(next(), {.digest = true});
  digest.sync.received = 0;  // even so
  a.read(digest, now);
  EXPECT_FALSE(a.owes());
  EXPECT_FALSE(a.link.unacknowledged_since());
  EXPECT_EQ(a.link.first_owed(a.log), 1U);
}

TEST_F(LinkL2, ADigestThatLeftBeforeWhatIsUnderWayIsNoAnswerToIt) {
  meet();
  a.learn(0);
  b.learn(0);
  const Letter digest = b.write(next(), {.digest = true, .entries = false});
  a.write(next());
  a.read(digest, now);
  EXPECT_TRUE(a.link.unacknowledged_since()) << "the answer is still to come";
  EXPECT_FALSE(a.owes()) << "and it is not sent a second time meanwhile";
}

// Bug: otherwise a message goes that brings nothing, and an acknowledgement of it is waited for.
TEST_F(LinkL2, WhatADigestNamesIsNotNamedEvenWhileSomethingElseIsUnderWay) {
  meet();
  const Entry straight = b.add(true);
  const Letter digest = b.write(next(), {.digest = true, .entries = false});
  a.add();
  a.write(next());
  a.log.add(straight, Log::nobody, true);
  EXPECT_TRUE(a.owes());
  a.read(digest, now);
  EXPECT_FALSE(a.owes());
}

// Bug: once it is taken back nothing of it is to be sent, so no message reaches the position that
// is waited for, and only another digest ends it. (Rounds takes the peer for silent meanwhile.)
TEST_F(LinkL2, WhatIsLostAndWasNamedMeanwhileIsNotWaitedFor) {
  meet();
  a.learn(0);
  b.learn(0);
  const Letter digest = b.write(next(), {.digest = true, .entries = false});
  a.write(next());  // lost
  a.read(digest, now);
  for (int i = 0; i < 10 && a.link.unacknowledged_since(); ++i) {
    a.link.rewind();
    b.read(a.write(next()), now);
    a.read(b.write(next()), now);
  }
  EXPECT_FALSE(a.link.unacknowledged_since());
}

TEST_F(LinkL2, ADigestTellsThatWhatWasSentBeforeItIsLost) {
  meet();
  a.add();
  a.write(next());  // lost
  a.add();
  const Letter empty = a.write(next(), {.entries = false});
  b.read(empty, now);
  const Letter digest = b.write(next(), {.digest = true});
  ASSERT_EQ(digest.envelope.times.echo, empty.envelope.times.sent_at);
  a.read(digest, now);
  EXPECT_FALSE(a.link.unacknowledged_since());
  EXPECT_EQ(texts(a.write(next())), (Texts{"0.10.0", "0.10.1"}));
}

TEST_F(LinkL2, WhatComesAfterADigestIsSentAsAlways) {
  meet();
  a.read(b.write(next(), {.digest = true}), now);
  a.add();
  EXPECT_EQ(texts(a.write(next())), Texts{"0.10.0"});
}

TEST_F(LinkL2, WhoLacksWhatADigestNamesOwesItsOwn) {
  meet();
  b.add();
  const Letter digest = b.write(next(), {.digest = true, .entries = false});
  EXPECT_EQ(digest.sync.entries, nullptr);
  EXPECT_EQ(digest.sync.named, nullptr) << "a digest names it all";
  a.read(digest, now);
  ASSERT_TRUE(a.link.lacks_something());
  const Letter own = a.write(next(), {.digest = true});
  EXPECT_FALSE(a.link.lacks_something());
  b.read(own, now);
  a.read(b.write(next()), now);
  EXPECT_TRUE(equal(a, b));
}

TEST_F(LinkL2, ADigestThatIsHeldIsAcknowledgedByPosition) {
  meet();
  b.learn(0);
  a.learn(0);
  a.read(b.write(next(), {.digest = true, .entries = false}), now);
  EXPECT_EQ(a.write(next()).sync.received, 1U);
}

TEST_F(LinkL2, OneMessageCarriesALimitedNumberOfEntries) {
  meet();
  const std::size_t count = Link::most_entries + 5;
  for (std::size_t i = 0; i < count; ++i) a.learn(i);
  const Letter first = a.write(next());
  EXPECT_EQ(first.sync.entries->size(), Link::most_entries);
  EXPECT_TRUE(a.link.has_news(a.log));
  const Letter second = a.write(next());
  EXPECT_EQ(second.sync.from, first.sync.to);
  EXPECT_EQ(second.sync.entries->size(), 5U);
  b.read(first, now);
  b.read(second, now);
  EXPECT_EQ(b.write(next()).sync.received, count);
}

TEST_F(LinkL2, WhatWentStraightToEverybodyIsNamed) {
  meet();
  b.log.add(a.add(true), Log::nobody, true);
  EXPECT_FALSE(a.link.has_news(a.log));
  EXPECT_TRUE(a.link.has_names(a.log));
  const Letter letter = a.write(next());
  EXPECT_EQ(letter.sync.entries, nullptr);
  ASSERT_TRUE(letter.sync.named);
  EXPECT_FALSE(a.owes());
  EXPECT_TRUE(a.link.unacknowledged_since());
  b.read(letter, now);
  EXPECT_FALSE(b.link.gap_since());
  a.read(b.write(next()), now);
  EXPECT_FALSE(a.link.unacknowledged_since());
}

TEST_F(LinkL2, WhatWentStraightGoesByValueToWhoSaysThatItLacksIt) {
  meet();
  a.add(true);
  b.read(a.write(next()), now);
  ASSERT_TRUE(b.link.gap_since());
  EXPECT_TRUE(b.link.misses_named(b.log));
  b.link.ask_for_gap();
  a.read(b.write(next(), {.digest = true}), now);
  const Letter again = a.write(next());
  EXPECT_EQ(texts(again), Texts{"0.10.0"});
  b.read(again, now);
  EXPECT_FALSE(b.link.has_gap(b.log));
  EXPECT_TRUE(equal(a, b));
}

TEST_F(LinkL2, WhatWentStraightGoesByValueWhenItIsSentAgain) {
  meet();
  a.add(true);
  a.write(next());  // lost
  a.link.rewind();
  EXPECT_TRUE(a.link.has_news(a.log));
  EXPECT_EQ(texts(a.write(next())), Texts{"0.10.0"});
}

TEST_F(LinkL2, WhatWentStraightGoesByValueToWhoseDigestLacksIt) {
  meet();
  a.add(true);
  a.read(b.write(next(), {.digest = true}), now);
  EXPECT_EQ(texts(a.write(next())), Texts{"0.10.0"});
}

TEST_F(LinkL2, WhatComesStraightAfterItWasNamedFillsTheGap) {
  meet();
  const Entry entry = a.add(true);
  b.read(a.write(next()), now);
  ASSERT_TRUE(b.link.gap_since());
  b.log.add(entry, Log::nobody, true);
  EXPECT_FALSE(b.link.has_gap(b.log));
  EXPECT_EQ(b.write(next()).sync.received, 1U);
}

TEST_F(LinkL2, NamesAndValuesOfOneStretchGoTogether) {
  meet();
  const Entry straight = a.add(true);
  a.add();
  EXPECT_TRUE(a.link.has_news(a.log));
  const Letter letter = a.write(next());
  EXPECT_EQ(texts(letter), Texts{"0.10.1"});
  ASSERT_TRUE(letter.sync.named);
  EXPECT_EQ(letter.sync.named->front().ranges, (std::vector<SequenceRange>{{0, 1}}));
  b.read(letter, now);
  EXPECT_TRUE(b.link.gap_since());
  b.log.add(straight, Log::nobody, true);
  EXPECT_FALSE(b.link.has_gap(b.log));
}

TEST_F(LinkL2, NothingGoesToWhoMayNotBeThere) {
  meet();
  a.add();
  const Letter letter = a.write(next(), {.entries = false});
  EXPECT_EQ(letter.sync.entries, nullptr);
  EXPECT_TRUE(a.owes());
  EXPECT_FALSE(a.link.unacknowledged_since());
}

}  // namespace
}  // namespace bruit::core::link_sending_test

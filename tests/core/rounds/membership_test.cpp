// Whom a node has around it and keeps in touch with: a section for each of the rules M1 and M8 to
// M11 of membership.h.
#include <gtest/gtest.h>

#include <algorithm>
#include <vector>

#include "core/rounds/membership_node.h"

namespace bruit::core::membership_test {
namespace {

using namespace membership_alone;

// --- M1: the layout, and greetings ---

TEST(MembershipM1, TheLayoutGivesAParentAndChildrenWithoutAWord) {
  const Node node(1, tree_count, tree_fan_out);
  EXPECT_EQ(node->parent(), NodeId{0});
  EXPECT_EQ(node->children(), path({3, 4}));
  EXPECT_EQ(node->root(), NodeId{0});
  EXPECT_EQ(node->hops_to_root(), 1);
  EXPECT_TRUE(node->is_in_layout());
  const Node root(0, tree_count, tree_fan_out);
  EXPECT_TRUE(root->is_root());
  EXPECT_EQ(root->children(), path({1, 2}));
  EXPECT_EQ(root->standing(start).path, path({0}));
  EXPECT_EQ(root->standing(start).epoch, (RootEpoch{own_life, start}));
}

TEST(MembershipM1, AChildGreetsItsParentUntilItHasAnswered) {
  Node node(5, tree_count, tree_fan_out);
  node.run(milliseconds(999));
  EXPECT_TRUE(node.wants_nothing()) << "who is started with it may greet first";
  node.run(seconds(20));
  EXPECT_GE(node.wanted<AskParent>().size(), 4U);
  node.meet(2);
  node.forget();
  node.run(seconds(119));
  EXPECT_TRUE(node.wants_nothing());
  node.run(hours(1));
  EXPECT_EQ(node.wanted<AskParent>().size(), 1U) << "M12";
  EXPECT_EQ(node->next_tick(), std::nullopt);
}

TEST(MembershipM1, ALifeThatReplacesAChildsMustEchoSomethingSentSince) {
  InTree node(2);
  const Time before = node.now();
  node.wait(seconds(10));
  for (const std::uint32_t child : {5U, 6U}) node.new_life(child);
  node.hello(at({0, 1, 5}, before), before);
  node.meet(6);
  node.run(milliseconds(1500));
  EXPECT_TRUE(node->is_silent(NodeId{5}));
  node.run(seconds(60));
  EXPECT_TRUE(node->is_silent(NodeId{5})) << "that it hangs elsewhere may be a dead life's word";
  EXPECT_FALSE(node.asked(6));
}

TEST(MembershipM1, GreetsAChildThatHasOnlyToldAnotherLifeThatItHangsElsewhere) {
  Node node(2, tree_count, tree_fan_out);
  for (const std::uint32_t other : {0U, 6U}) node.meet(other);
  node.hello(at({0, 1, 5}, node.now()), std::nullopt);
  node.run(seconds(5));
  EXPECT_TRUE(node.asked(5));
}

TEST(MembershipM1, AParentGreetsOneChildAndThenTheOthers) {
  Node node(0, 5, 4);
  node.run(milliseconds(2100));
  EXPECT_EQ(node.asked(), Ids{1});
  EXPECT_EQ(node.wanted<Ask>().front().with, Ask::With::digest);
  node.meet(1);
  node.run(milliseconds(1));
  EXPECT_EQ(node.asked(), (Ids{1, 2, 3, 4}));
}

TEST(MembershipM1, AParentGreetsAllChildrenIfTheFirstDoesNotAnswer) {
  Node node(0, 5, 4);
  node.run(seconds(30));
  for (const std::uint32_t child : {1U, 2U, 3U, 4U}) {
    const auto times = node.asked_at(child);
    ASSERT_GE(times.size(), 3U);
    for (std::size_t i = 1; i < times.size(); ++i) EXPECT_LE(times[i] - times[i - 1], 7000);
  }
}

TEST(MembershipM1, WhoIsJustHeardIsAboutToBeMet) {
  Node node(0, 2, 1);
  node.run(milliseconds(1900));
  node.hear(1, std::nullopt);
  node.run(milliseconds(200));
  EXPECT_TRUE(node.wants_nothing());
  node.run(seconds(5));
  EXPECT_TRUE(node.asked(1)) << "but it was not";
}

TEST(MembershipM1, ANewLifeIsGreetedLikeTheFirst) {
  InTree node(2);
  node.new_life(5);
  node.run(seconds(10));
  EXPECT_TRUE(node.asked(5));
  EXPECT_FALSE(node.asked(6));
}

TEST(MembershipM1, ANewLifeOfTheParentDoesNotKnowItsChild) {
  InTree node(5);
  node.new_life(2);
  EXPECT_TRUE(node.wants<Join>());
}

TEST(MembershipM1, ALayoutChildThatSaysThatItHangsElsewhereIsNoneUntilItSaysOtherwise) {
  InTree node(2);
  node.hello(at({0, 1, 5}, node.now()));
  EXPECT_EQ(node->children(), path({6}));
  node.hello(at({0, 2, 5}, node.now()));
  EXPECT_EQ(node->children(), path({5, 6}));
  node.hello(at({0, 1, 5}, node.now()));
  node.gather(at({0, 2, 5}, node.now()));
  EXPECT_EQ(node->children(), path({5, 6}));
}

TEST(MembershipM1, AChildThatThinksItsParentStandsElsewhereIsTold) {
  InTree node(2);
  node.hello(at({1, 2, 5}, node.now()));
  ASSERT_EQ(node.wanted<TellChild>().size(), 1U);
  EXPECT_EQ(node.wanted<TellChild>().front().child, NodeId{5});
  node.forget();
  node.hello(at({0, 2, 5}, node.now()));
  EXPECT_TRUE(node.wants_nothing());
}

TEST(MembershipM1, WhoTakesThisNodeForItsChildIsToldThatItIsNot) {
  InTree node(5);
  node.scatter(at({0, 1}, node.now()));
  EXPECT_TRUE(node.answered(1));
  EXPECT_EQ(node->parent(), NodeId{2});
}

// --- M8: who is silent is asked again and again ---

TEST(MembershipM8, ARootNeverGivesUpAndAsksAsOftenAfterHours) {
  InTree node(0);
  node.child_is_silent(1);
  EXPECT_TRUE(node->is_silent(NodeId{1}));
  EXPECT_FALSE(node->is_served(NodeId{1}));
  node.run(hours(2));
  EXPECT_TRUE(node->is_child(NodeId{1}));
  const auto times = node.asked_at(1);
  for (std::size_t i = 1; i < times.size(); ++i) ASSERT_LE(times[i] - times[i - 1], 1250);
  EXPECT_GT(times.back(), 2 * 3600 * 1000 - 1250);
}

TEST(MembershipM8, AsksOftenInTheFirstSecond) {
  InTree node(0);
  node.child_is_silent(1);
  node.run(seconds(1));
  EXPECT_EQ(node.asked_at(1), (std::vector<long>{0, 250, 500, 750, 1000}));
}

TEST(MembershipM8, ALayoutsParentNeverGivesUpItsChild) {
  InTree node(2);
  node.child_is_silent(5);
  node.run(seconds(120));
  node.forget();
  node.run(hours(2));
  EXPECT_TRUE(node->is_child(NodeId{5}));
  const auto times = node.asked_at(5);
  for (std::size_t i = 1; i < times.size(); ++i) ASSERT_LE(times[i] - times[i - 1], 1250);
  EXPECT_GT(times.back(), 2 * 3600 * 1000 - 1250);
}

TEST(MembershipM8, AGuestIsGivenUpSoon) {
  InTree node(2);
  node.gather(at({0, 2, 4}, node.now()));
  ASSERT_TRUE(node->is_child(NodeId{4}));
  node.child_is_silent(4);
  node.run(milliseconds(1900));
  EXPECT_TRUE(node->is_child(NodeId{4}));
  node.run(milliseconds(500));
  EXPECT_FALSE(node->is_child(NodeId{4}));
  EXPECT_FALSE(node->is_silent(NodeId{4}));
}

TEST(MembershipM8, WhoIsHeardAgainMustHaveHeardThisNodeSince) {
  InTree node(0);
  const Time before = node.now();
  node.wait(milliseconds(10));
  node.child_is_silent(1);
  node.wait(milliseconds(10));
  node.hear(1, before);
  EXPECT_TRUE(node->is_silent(NodeId{1}));
  node.hear(1, std::nullopt);
  EXPECT_TRUE(node->is_silent(NodeId{1}));
  node.hear(1, node.now());
  EXPECT_FALSE(node->is_silent(NodeId{1}));
}

TEST(MembershipM8, AChildThatAsksIsNotSilent) {
  InTree node(2);
  node.child_is_silent(5);
  node.gather(at({0, 2, 5}, node.now()), false, std::nullopt);
  EXPECT_TRUE(node->is_silent(NodeId{5}));
  node.gather(at({0, 2, 5}, node.now()), true, std::nullopt);
  EXPECT_FALSE(node->is_silent(NodeId{5})) << "or it would not ask";
}

TEST(MembershipM8, OneAnswerFromTheFarSideIsReasonToAskEverybodyThere) {
  Node node(0, 9, 8);
  for (std::uint32_t child = 1; child < 9; ++child) node.meet(child);
  node.wait(seconds(10));
  for (const std::uint32_t child : {1U, 2U, 3U, 4U, 5U}) node.child_is_silent(child);
  node.run(seconds(60));
  node.wait(milliseconds(101));
  node.forget();
  node.hear(3);
  EXPECT_EQ(node.asked(), (Ids{1, 2, 4, 5}));
  EXPECT_EQ(node.wanted<Ask>().front().with, Ask::With::news);
  node.forget();
  node.wait(milliseconds(101));
  node.hear(4);
  EXPECT_TRUE(node.wants_nothing()) << "they have just been asked";
}

TEST(MembershipM8, WhoAsksWhileItIsTakenToBeDeafIsAskedBack) {
  InTree node(0);
  EXPECT_FALSE(node.asks_back(1)) << "the answer will do";
  node.child_is_silent(1);
  node.run(seconds(1));
  node.wait(milliseconds(200));
  EXPECT_TRUE(node.asks_back(1));
  EXPECT_FALSE(node.asks_back(1)) << "it has just been";
  node.hear(1);
  node.wait(seconds(1));
  EXPECT_FALSE(node.asks_back(1)) << "it hears this node";
}

TEST(MembershipM8, AGuestThatIsGivenUpIsToldWhereThisNodeStands) {
  InTree node(1);
  node.gather(at({0, 1, 5}, node.now()));
  ASSERT_TRUE(node->is_child(NodeId{5}));
  node.child_is_silent(5);
  node.forget();
  node.run(seconds(5));
  EXPECT_FALSE(node->is_child(NodeId{5}));
  const auto asked = node.wanted<Ask>();
  ASSERT_FALSE(asked.empty());
  EXPECT_EQ(asked.back().to, NodeId{5});
  EXPECT_EQ(asked.back().with, Ask::With::nothing) << "perhaps it hears, and is not heard";
}

// --- M9: leases, and the way back ---

TEST(MembershipM9, BelowAnotherParentItRenewsItsLease) {
  BelowOne node;
  node.run(seconds(20));
  EXPECT_TRUE(node.wants<AskParent>());
  EXPECT_FALSE(node.wants<Leave>());
  node.forget();
  for (int i = 0; i < 20; ++i) {
    node.scatter(at({0, 1}, node.now()));
    node.run(seconds(1));
  }
  EXPECT_FALSE(node.wants<AskParent>()) << "what it hears renews it, too";
}

TEST(MembershipM9, BelowTheLayoutsParentThereIsNoLease) {
  InTree node(5);
  node.run(seconds(120));
  EXPECT_EQ(node.wanted<AskParent>().size(), 1U) << "M12";
  node.forget();
  node.run(hours(1));
  EXPECT_TRUE(node.wants_nothing());
}

TEST(MembershipM9, AsksTheLayoutsParentAtGrowingIntervals) {
  InTree node(5);
  // It has left a parent that was never silent.
  node.scatter(at({0, 5, 2}, node.now()));
  ASSERT_TRUE(node->is_searching());
  node.hello(at({0, 1}, node.now() + milliseconds(1)));
  ASSERT_EQ(node->parent(), NodeId{1});
  ASSERT_FALSE(node->is_silent(NodeId{2}));
  node.forget();
  node.run(seconds(30));
  EXPECT_EQ(node.asked_at(2),
            (std::vector<long>{1000, 2000, 4000, 8000, 13'500, 19'000, 24'500, 30'000}));
}

TEST(MembershipM9, AsksTheLayoutsParentAtOnceWhenItsTreeHasAnotherRoot) {
  BelowOne node;
  node.wait(milliseconds(500));
  node.scatter(at({3, 1}, node.now()));
  ASSERT_EQ(node.wanted<Ask>().size(), 1U);
  EXPECT_EQ(node.wanted<Ask>().front().to, NodeId{2});
  EXPECT_EQ(node.wanted<Ask>().front().with, Ask::With::news);
}

TEST(MembershipM9, ARootThatHasAParentInTheLayoutAsksItToo) {
  InTree node(5);
  node.scatter(at({6, 2}, node.now()));
  ASSERT_TRUE(node->is_root());
  node.forget();
  node.run(seconds(5));
  const auto times = node.asked_at(2);
  ASSERT_GE(times.size(), 3U);
  EXPECT_EQ(times.front(), 250);
  for (std::size_t i = 1; i < times.size(); ++i) EXPECT_LE(times[i] - times[i - 1], 2000);
}

// --- M10: children that may not know that they are cut off ---

TEST(MembershipM10, OthersSeekAChildThatIsSilent) {
  Node node(0, 5, 4);
  for (const std::uint32_t child : {1U, 2U, 3U, 4U}) node.meet(child);
  node.child_is_silent(1);
  node.run(milliseconds(300));
  const auto seeks = node.wanted<SeekThrough>();
  ASSERT_EQ(seeks.size(), 2U) << "half of the others";
  for (const SeekThrough& seek : seeks) {
    EXPECT_NE(seek.helper, NodeId{1});
    EXPECT_EQ(seek.nodes, path({1}));
    EXPECT_GT(seek.hops_left, 0U);
  }
  EXPECT_NE(seeks[0].helper, seeks[1].helper);
  node.forget();
  node.run(seconds(1));
  ASSERT_FALSE(node.wanted<SeekThrough>().empty());
  EXPECT_NE(node.wanted<SeekThrough>().front().helper, seeks[1].helper) << "others, each time";
}

TEST(MembershipM10, SeeksAtGrowingIntervals) {
  Node node(0, 3, 2);
  for (const std::uint32_t child : {1U, 2U}) node.meet(child);
  node.child_is_silent(1);
  node.run(seconds(60));
  const std::size_t first = node.wanted<SeekThrough>().size();
  node.run(seconds(60));
  EXPECT_LE(first, 16U);
  EXPECT_LE(node.wanted<SeekThrough>().size() - first, 13U);
  EXPECT_GE(node.wanted<SeekThrough>().size() - first, 11U) << "but never stops";
}

TEST(MembershipM10, WhoIsAskedToSeekTellsTheSoughtOfItsOwnTree) {
  InTree node(2);
  node.seek(0, {1, 5, 2, 0}, 2);
  EXPECT_TRUE(node.answered(1));
  EXPECT_EQ(node.wanted<Answer>().size(), 1U) << "not its child, itself, or its parent";
  const auto seeks = node.wanted<SeekThrough>();
  ASSERT_EQ(seeks.size(), 2U) << "and its children do so";
  EXPECT_EQ(seeks.front().helper, NodeId{5});
  EXPECT_EQ(seeks.front().nodes, path({1, 2, 0})) << "a child is here, sought or not";
  EXPECT_EQ(seeks.back().helper, NodeId{6});
  EXPECT_EQ(seeks.back().nodes, path({1, 5, 2, 0}));
  EXPECT_EQ(seeks.front().hops_left, 1U);
}

TEST(MembershipM10, ASeekEndsWhereItHasNoHopsLeft) {
  InTree node(2);
  node.seek(0, {1}, 0);
  EXPECT_TRUE(node.answered(1));
  EXPECT_FALSE(node.wants<SeekThrough>());
}

TEST(MembershipM10, ThoseBelowASilentChildAreAsked) {
  Node node(0, 15, 2);
  for (const std::uint32_t child : {1U, 2U}) node.meet(child);
  node.run(seconds(10));
  node.forget();
  node.child_is_silent(1);
  node.run(milliseconds(300));
  EXPECT_TRUE(node.asked(3));
  EXPECT_TRUE(node.asked(4));
  EXPECT_FALSE(node.asked(5)) << "its parent is there";
  EXPECT_FALSE(node.asked(7)) << "its parent is asked";
  node.hear(4);
  for (const std::uint32_t child : {3U, 4U}) node.gather(at({0, child}, node.now()));
  node.forget();
  node.run(seconds(60));
  EXPECT_EQ(node.asked(), Ids(node.asked().size(), 1)) << "who hangs here hears all";
}

TEST(MembershipM10, WhoIsBelowTwoSilentChildrenIsAskedOnce) {
  Node node(0, 15, 2);
  for (const std::uint32_t child : {1U, 2U}) node.meet(child);
  node.gather(at({0, 3}, node.now()));  // a guest, from below node 1
  for (const std::uint32_t child : {1U, 3U}) node.child_is_silent(child);
  node.run(seconds(1));
  const auto times = node.asked_at(7);
  ASSERT_FALSE(times.empty());
  EXPECT_EQ(std::adjacent_find(times.begin(), times.end()), times.end());
}

// --- M11: news that its parent should have passed on ---

TEST(MembershipM11, WhoIsAskedFromAnotherTreeWhileItsParentIsSilentMakesSureOfIt) {
  InTree node(5);
  node.run(seconds(10));
  node.hello(at({1, 3}, node.now()));
  EXPECT_EQ(node.wanted<AskParent>().size(), 1U);
  EXPECT_EQ(node->parent(), NodeId{2});
}

TEST(MembershipM11, DoesNotIfItHasJustHeardItsParent) {
  InTree node(5);
  node.run(seconds(10));
  node.hear(2);
  node.hello(at({1, 3}, node.now()));
  EXPECT_FALSE(node.wants<AskParent>());
  EXPECT_TRUE(node.answered(3)) << "M6: its own tree has a higher-ranked root";
}

TEST(MembershipM11, WhoHearsElsewhereThatItsRootHasSpokenMakesSureOfItsParent) {
  InTree node(5);
  node.run(seconds(10));
  node.hello(at({0, 1}, node.now()));
  EXPECT_EQ(node.wanted<AskParent>().size(), 1U);
  EXPECT_EQ(node->parent(), NodeId{2}) << "it may only have had nothing to say";
}

TEST(MembershipM11, DoesNotForAWordThatItsParentHasPassedOn) {
  InTree node(5);
  const Time last = node->standing(node.now()).epoch.spoken;
  node.run(seconds(10));
  node.hello(at({0, 1}, last));
  EXPECT_TRUE(node.wants_nothing());
}

TEST(MembershipM11, WhoHearsSomebodyAboveItsParentMakesSureOfThat) {
  InTree node(5);
  const Time last = node->standing(node.now()).epoch.spoken;
  node.run(seconds(10));
  node.hello(at({0}, last));
  EXPECT_EQ(node.wanted<AskParent>().size(), 1U);
}

// --- In reaction ---

TEST(MembershipReactions, NoChainOfQuestionsGoesOnForEver) {
  InTree node(5);
  for (int i = 0; i < 50; ++i) node.scatter(at({0, 1}, node.now()));
  EXPECT_EQ(node.wanted<Answer>().size(), 1U);
  node.wait(milliseconds(100));
  node.scatter(at({0, 1}, node.now()));
  EXPECT_EQ(node.wanted<Answer>().size(), 2U) << "once in a round trip";
}

}  // namespace
}  // namespace bruit::core::membership_test

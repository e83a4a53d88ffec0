// Where a node hangs: a section for each of the rules M2 to M7 of membership.h.
#include <gtest/gtest.h>

#include "core/rounds/membership_node.h"

namespace bruit::core::membership_place_test {
namespace {

using namespace membership_alone;

// --- M2: a node whose parent stays silent searches ---

TEST(MembershipM2, AsksTheWayToTheRootThenWhomItHasJustHeardThenTheMostSenior) {
  Node node(20, 40, 2);
  node.wait(seconds(20));
  node.hear(13);
  node.wait(seconds(20));
  node.hear(15);
  node.hear(25);  // not ranked above it
  node.parent_is_silent();
  EXPECT_TRUE(node->is_searching());
  EXPECT_EQ(node->parent(), std::nullopt);
  EXPECT_EQ(node->root(), NodeId{20}) << "who searches stands for nobody but itself";
  EXPECT_EQ(node.asked(), (Ids{9, 4, 1, 0, 15, 2, 3, 5}));
  EXPECT_EQ(node.wanted<Ask>().front().with, Ask::With::nothing);
}

TEST(MembershipM2, AsksMoreIfNoneOfTheFirstIsOfUse) {
  Node node(39, 40, 2);
  node.parent_is_silent();
  ASSERT_EQ(node.asked().size(), 8U);
  node.hello(at({39, 0}, node.now()));  // it has its root from this node
  node.end_search();
  EXPECT_TRUE(node->is_searching());
  EXPECT_EQ(node.asked().size(), 24U);
  node.hello(at({0, 5}, node.now()));
  EXPECT_EQ(node->parent(), NodeId{5});
}

TEST(MembershipM2, FindsSomebodyThoughHalfOfALargeClusterIsAway) {
  Node node(150, 200, 199);
  node.parent_is_silent();
  node.run(seconds(2));
  for (const std::uint32_t near : {149U, 148U, 146U, 142U, 134U, 118U}) {
    EXPECT_TRUE(node.asked(near)) << near;
  }
  EXPECT_FALSE(node.asked(100)) << "not everybody";
}

TEST(MembershipM2, TakesTheTreeWithTheMostSeniorRootAndThereThePlaceClosestToIt) {
  Node node(20, 40, 2);
  node.scatter(at({0, 1, 4, 9}, node.now()));
  node.parent_is_silent();
  node.hello(at({2, 3}, node.now()));
  node.hello(at({1, 4, 9, 5}, node.now()));
  node.hello(at({1, 4, 15}, node.now()));
  EXPECT_TRUE(node->is_searching()) << "somebody may know of the root itself";
  node.end_search();
  EXPECT_EQ(node->parent(), NodeId{15});
  EXPECT_EQ(node->root(), NodeId{1});
  EXPECT_TRUE(node.wants<Join>());
  EXPECT_TRUE(node.wants<TellChildren>());
}

TEST(MembershipM2, DoesNotWaitForMoreIfNoAnswerCouldBeBetter) {
  InTree node(5);
  node.parent_is_silent();
  node.wait(milliseconds(50));
  node.hello(at({0, 1}, node.now()));
  EXPECT_EQ(node->parent(), NodeId{1});
}

TEST(MembershipM2, GoesBackToItsParentIfThatAnswers) {
  InTree node(5);
  const Time before = node.now();
  node.parent_is_silent();
  node.wait(milliseconds(50));
  node.hello(at({0, 2}, before), node.now());
  EXPECT_EQ(node->parent(), NodeId{2});
  EXPECT_TRUE(node->is_in_layout());
}

TEST(MembershipM2, AParentThatDoesNotHearThisNodeIsOfNoUse) {
  InTree node(5);
  node.parent_is_silent();
  const Time asked = node.now();
  node.wait(milliseconds(50));
  node.hello(at({0, 2}, node.now()), asked - milliseconds(1));
  EXPECT_TRUE(node->is_searching());
}

TEST(MembershipM2, AnAnswerToWhatItWasAskedLastIsNotTooLate) {
  InTree node(5);
  const Time asked = node.now();
  node.wait(milliseconds(150));
  node.parent_is_silent(asked);
  node.hello(at({0, 2}, node.now()), asked);
  EXPECT_EQ(node->parent(), NodeId{2});
}

TEST(MembershipM2, NeverTakesWhoHangsBelowIt) {
  InTree node(2);
  node.parent_is_silent();
  node.hello(at({0, 2, 1}, node.now()));
  node.end_search();
  EXPECT_NE(node->parent(), NodeId{1});
}

TEST(MembershipM2, WhoWasAskedAndSaidNothingIsSilent) {
  InTree node(2);
  node.parent_is_silent();
  node.hello(at({6}, node.now()));
  node.end_search();
  ASSERT_TRUE(node->is_root());
  EXPECT_TRUE(node->is_silent(NodeId{0}));
  EXPECT_TRUE(node->is_silent(NodeId{1}));
}

// --- M3: news of a root is current if it is newer than its last word here ---

TEST(MembershipM3, AnOldWordOfALostRootIsNoReasonToStandBelowIt) {
  InTree node(5);
  const Time last = node->standing(node.now()).epoch.spoken;
  node.parent_is_silent();
  node.wait(milliseconds(10));
  node.hello(at({0, 1}, last));
  EXPECT_TRUE(node->is_searching());
  node.hello(at({3, 4}, node.now()));
  node.end_search();
  EXPECT_EQ(node->parent(), NodeId{4}) << "current news of whomever is better";
}

TEST(MembershipM3, ALaterWordIsCurrent) {
  InTree node(5);
  const Time last = node->standing(node.now()).epoch.spoken;
  node.parent_is_silent();
  node.wait(milliseconds(10));
  node.hello(at({0, 1}, last + Duration(1)));
  EXPECT_EQ(node->parent(), NodeId{1});
}

TEST(MembershipM3, ALifeOfTheRootThatWasNeverHeardOfIsNews) {
  InTree node(5);
  const Time last = node->standing(node.now()).epoch.spoken;
  node.parent_is_silent();
  node.wait(milliseconds(10));
  node.hello(at({0, 1}, last - hours(1), 77));
  EXPECT_EQ(node->parent(), NodeId{1}) << "its clock was set back";
}

TEST(MembershipM3, IfNobodyHasNewsTheMostSeniorThatAnsweredIsTheParent) {
  InTree node(5);
  const Time last = node->standing(node.now()).epoch.spoken;
  node.parent_is_silent();
  node.wait(milliseconds(10));
  node.hello(at({0, 1, 3, 4}, last));
  node.hello(at({0, 2, 1, 3}, last));
  node.hello(at({0, 6}, last));  // junior to this node
  node.end_search();
  EXPECT_EQ(node->parent(), NodeId{3});
}

// --- M4: a node that finds nobody ranked above it is a root ---

TEST(MembershipM4, TellsItsChildrenAndAtOnceAsksThoseRankedBelowIt) {
  InTree node(1);
  const Time last = node->standing(node.now()).epoch.spoken;
  node.hear(3);
  node.parent_is_silent();
  node.hello(at({0, 2, 6}, last));  // of no use: junior, and it does not know yet
  node.forget();
  node.hear(3);
  node.end_search();
  ASSERT_TRUE(node->is_root());
  EXPECT_EQ(node->root(), NodeId{1});
  EXPECT_TRUE(node.wants<TellChildren>());
  EXPECT_FALSE(node->is_silent(NodeId{3}));
  for (const std::uint32_t other : {2U, 4U, 5U, 6U}) EXPECT_TRUE(node.asked(other)) << other;
  node.run(seconds(1));
  EXPECT_FALSE(node.asked(3)) << "a child, and it hears it";
}

TEST(MembershipM4, IsInNoHurryIfNobodyAnswers) {
  InTree node(1);
  node.parent_is_silent();
  node.forget();
  node.run(milliseconds(700));
  ASSERT_TRUE(node->is_root());
  EXPECT_LE(node.asked().size(), 2U);
  node.run(seconds(10));
  for (const std::uint32_t other : {0U, 2U, 5U, 6U}) EXPECT_TRUE(node.asked(other)) << other;
}

// --- M5: if nobody answers a search, the network has stalled ---

TEST(MembershipM5, AQuestionThatWasHeldUpGivesAnswersAnotherHop) {
  InTree node(1);
  node.parent_is_silent();
  node.run(InTree::timeout - milliseconds(1));
  node.hello(at({2}, node.now()));
  node.run(InTree::timeout / 2 - milliseconds(1));
  EXPECT_TRUE(node->is_searching());
  node.run(milliseconds(1));
  EXPECT_TRUE(node->is_root());
}

TEST(MembershipM5, WaitsOnceIfNobodyAnswersAtAll) {
  InTree node(1);
  node.parent_is_silent();
  node.end_search();
  EXPECT_TRUE(node->is_searching());
  node.run(milliseconds(499));
  EXPECT_TRUE(node->is_searching());
  node.run(milliseconds(1));
  EXPECT_TRUE(node->is_root());
}

TEST(MembershipM5, TakesAnAnswerThatComesMeanwhile) {
  InTree node(5);
  node.parent_is_silent();
  node.run(milliseconds(400));
  node.hello(at({1, 4}, node.now()));
  node.run(milliseconds(400));
  EXPECT_EQ(node->parent(), NodeId{4});
}

TEST(MembershipM5, DoesNotWaitIfSomebodyAnswered) {
  InTree node(1);
  node.parent_is_silent();
  node.hello(at({6}, node.now()));
  node.end_search();
  EXPECT_TRUE(node->is_root());
}

// --- M6: trees with a higher-ranked root, and better places ---

TEST(MembershipM6, ARootJoinsATreeWithAMoreSeniorRoot) {
  InTree node(2);
  node.parent_is_silent();
  node.run(seconds(1));
  ASSERT_TRUE(node->is_root());
  node.forget();
  node.hello(at({1, 4}, node.now()));
  EXPECT_EQ(node->parent(), NodeId{4});
  EXPECT_EQ(node->root(), NodeId{1});
  EXPECT_TRUE(node.wants<Join>());
  EXPECT_TRUE(node.wants<TellChildren>());
}

TEST(MembershipM6, WhoDoesNotHearThisNodeHasToAnswerFirst) {
  InTree node(2);
  node.parent_is_silent();
  node.run(seconds(1));
  ASSERT_TRUE(node->is_root());
  ASSERT_TRUE(node->is_silent(NodeId{1}));
  node.forget();
  node.hello(at({1}, node.now()), std::nullopt);
  EXPECT_TRUE(node->is_root());
  EXPECT_TRUE(node.asked(1));
  node.wait(milliseconds(100));
  node.hello(at({1}, node.now()), node.now());
  EXPECT_EQ(node->parent(), NodeId{1});
}

TEST(MembershipM6, ATreeThatIsOnlyRememberedIsNotJoined) {
  InTree node(2);
  const Time last = node->standing(node.now()).epoch.spoken;
  node.parent_is_silent();
  node.run(seconds(1));
  ASSERT_TRUE(node->is_root());
  node.hello(at({0, 4}, last));
  EXPECT_TRUE(node->is_root());
  node.hello(at({0, 4}, node.now()));
  EXPECT_EQ(node->parent(), NodeId{4});
}

TEST(MembershipM6, ATreeWithALessSeniorRootIsNotJoined) {
  InTree node(5);
  node.hello(at({1, 4}, node.now()));
  EXPECT_EQ(node->parent(), NodeId{2});
}

TEST(MembershipM6, TheLayoutsPlaceIsTheBetterOne) {
  BelowOne node;
  node.hello(at({0, 2}, node.now()));
  EXPECT_EQ(node->parent(), NodeId{2});
  EXPECT_TRUE(node->is_in_layout());
  ASSERT_EQ(node.wanted<Leave>().size(), 1U);
  EXPECT_EQ(node.wanted<Leave>().front().former_parent, NodeId{1});
}

TEST(MembershipM6, TheLayoutsPlaceIsNotBetterIfItIsDeeperThanItShouldBe) {
  BelowOne node;
  node.hello(at({0, 1, 4, 2}, node.now()));
  EXPECT_EQ(node->parent(), NodeId{1});
}

TEST(MembershipM6, ATreeIsNotReorderedWhileItIsAsFlatAsTheLayout) {
  InTree node(5);
  node.hello(at({0, 1}, node.now()));
  node.hello(at({0}, node.now()));
  EXPECT_EQ(node->parent(), NodeId{2});
}

TEST(MembershipM6, InATreeThatIsTooDeepThePlaceCloserToTheRootIsBetter) {
  InTree node(5);
  node.scatter(at({0, 1, 4, 2}, node.now()));
  ASSERT_EQ(node->hops_to_root(), 4);
  EXPECT_TRUE(node.asked(4)) << "whoever is above, where it should hang at the deepest";
  node.hello(at({0, 1, 4}, node.now()));
  EXPECT_EQ(node->parent(), NodeId{4});
}

// --- M7: circles, and roots that are lower-ranked ---

TEST(MembershipM7, WhoFindsItselfOnThePathOfItsParentSearches) {
  InTree node(2);
  node.scatter(at({1, 2, 0}, node.now()));
  EXPECT_TRUE(node->is_searching());
}

TEST(MembershipM7, WhoFollowsARootLessSeniorThanItselfBecomesOne) {
  InTree node(5);
  node.scatter(at({6, 2}, node.now()));
  EXPECT_TRUE(node->is_root());
  EXPECT_TRUE(node.wants<TellChildren>());
}

TEST(MembershipM7, FollowsARootThatIsSenior) {
  InTree node(5);
  node.scatter(at({1, 2}, node.now()));
  EXPECT_EQ(node->parent(), NodeId{2});
  EXPECT_EQ(node->root(), NodeId{1});
  EXPECT_TRUE(node.wants<TellChildren>()) << "so no circle stays unnoticed";
}

TEST(MembershipM7, OfTwoThatTakeEachOtherForTheirParentTheSeniorIsTheRoot) {
  InTree higher(1);
  higher.gather(at({1, 0}, higher.now()));  // it hangs below this node
  EXPECT_EQ(higher->parent(), NodeId{0});
  EXPECT_FALSE(higher->is_child(NodeId{0})) << "here the other ranks higher, and will be the root";

  InTree node(1);
  node.parent_is_silent();
  node.hello(at({2}, node.now()));
  node.end_search();
  ASSERT_TRUE(node->is_root()) << "it ranks above the other tree";
  node.gather(at({1, 2}, node.now()));
  EXPECT_TRUE(node->is_child(NodeId{2}));
}

}  // namespace
}  // namespace bruit::core::membership_place_test

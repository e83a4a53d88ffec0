// Membership: cuts that nobody notices by themselves, since whoever could has nothing to say.
#include <gtest/gtest.h>

#include <algorithm>

#include "core/rounds/membership_node.h"

namespace bruit::core::membership_alone::membership_hidden_cuts_test {
namespace {

TEST(MembershipM8, WhoIsLedIntoAnotherTreeAsksItsOwnChildren) {
  InTree node(2);
  node.child_is_silent(5);
  node.parent_is_silent();
  node.run(seconds(2));
  ASSERT_TRUE(node->is_root());
  node.wait(milliseconds(200));
  node.forget();
  node.hello(at({0}, node.now()));
  ASSERT_EQ(node->parent(), NodeId{0});
  EXPECT_TRUE(node.asked(5)) << "it may not know that it was cut off";
  EXPECT_FALSE(node.asked(1)) << "the root does that";
}

TEST(MembershipM8, WhoDoesNotAnswerAGreetingIsSilent) {
  Node node(0, 3, 2);
  node.run(seconds(60));
  EXPECT_TRUE(node->is_silent(NodeId{1}));
  node.forget();
  node.run(seconds(60));
  const auto times = node.asked_at(1);
  ASSERT_FALSE(times.empty());
  for (std::size_t i = 1; i < times.size(); ++i) EXPECT_LE(times[i] - times[i - 1], 2000);
}

TEST(MembershipM9, ARootAsksThoseAgainWhoHadOldNewsOfAHigherRankedOne) {
  InTree node(5);
  node.scatter(at({6, 2}, node.now()));
  ASSERT_TRUE(node->is_root());
  node.hello(at({0, 1}, start));
  ASSERT_TRUE(node->is_root()) << "the news is old";
  node.forget();
  node.run(seconds(5));
  EXPECT_TRUE(node.asked(1));
  node.hello(at({0, 1}, node.now()));
  EXPECT_EQ(node->parent(), NodeId{1});
}

TEST(MembershipM10, ARootHasItsChildrenSeekTheOldOne) {
  InTree node(2);
  node.parent_is_silent();
  node.run(seconds(2));
  ASSERT_TRUE(node->is_root());
  node.forget();
  for (int i = 0; i < 10; ++i) {
    node.hear(5);
    node.hear(6);
    node.run(seconds(1));
  }
  const auto seeks = node.wanted<SeekThrough>();
  EXPECT_TRUE(std::any_of(seeks.begin(), seeks.end(), [](const SeekThrough& seek) {
    return std::find(seek.nodes.begin(), seek.nodes.end(), NodeId{0}) != seek.nodes.end();
  }));
}

TEST(MembershipM10, WhoSeeksANodeAboveItsRootAsksIt) {
  InTree node(5);
  node.scatter(at({2}, node.now()));
  ASSERT_EQ(node->root(), NodeId{2});
  node.forget();
  node.seek(2, {0}, 0);
  EXPECT_TRUE(node.asked(0)) << "to join its tree";
  EXPECT_FALSE(node.answered(0));
}

TEST(MembershipM11, AQuestionGoesUpAndItsAnswerComesDown) {
  InTree node(2);
  const Time last = node.now();
  node.scatter(at({0}, last));
  node.gather(at({0, 2, 5}, node.now()), true, node.now());
  EXPECT_FALSE(node.wants<AskParent>()) << "there has just been news of the root";
  node.run(seconds(3));
  node.forget();
  for (const std::uint32_t child : {5U, 6U}) {
    node.gather(at({0, 2, child}, node.now()), true, node.now());
  }
  EXPECT_TRUE(node.wants<AskParent>());
  node.wait(milliseconds(100));
  node.scatter(at({0}, last));
  EXPECT_FALSE(node.wants<TellChild>()) << "that is old: the parent may ask in its turn";
  node.scatter(at({0}, node.now()));
  const auto told = node.wanted<TellChild>();
  ASSERT_EQ(told.size(), 2U);
  EXPECT_EQ(told.front().child, NodeId{5});
  EXPECT_EQ(told.back().child, NodeId{6});
}

TEST(MembershipM11, WhoHasNeverHeardItsParentPassesNothingOn) {
  Node node(2, tree_count, tree_fan_out);
  node.gather(at({0, 2, 5}, start), true, std::nullopt);
  EXPECT_TRUE(node.wants_nothing()) << "it greets its parent anyway";
}

TEST(MembershipM11, AQuestionIsAnsweredWhenAllChildrenAreTold) {
  InTree node(2);
  node.run(seconds(3));
  node.gather(at({0, 2, 5}, node.now()), true, node.now());
  node.parent_is_silent();
  node.run(seconds(2));
  ASSERT_TRUE(node->is_root());
  node.hear(5);
  node.hello(at({0}, node.now()));
  ASSERT_EQ(node->parent(), NodeId{0});
  node.forget();
  node.wait(milliseconds(100));
  node.scatter(at({0}, node.now()));
  EXPECT_FALSE(node.wants<TellChild>());
}

// --- M12: neighbours that may have died with something undone ---

TEST(MembershipM12, AsksItsParentOnceAfterItsLastNews) {
  InTree node(5);
  node.learn();
  node.run(seconds(60));
  node.learn();
  node.run(seconds(119));
  EXPECT_FALSE(node.wants<AskParent>());
  node.run(seconds(1));
  EXPECT_EQ(node.wanted<AskParent>().size(), 1U);
  node.forget();
  node.run(hours(1));
  EXPECT_FALSE(node.wants<AskParent>());
}

TEST(MembershipM12, AsksItsParentWhenThatHasStoppedSeeking) {
  InTree node(2);
  for (int i = 0; i < 20; ++i) {
    node.seek(0, {1}, 2);
    node.run(seconds(10));
  }
  EXPECT_FALSE(node.wants<AskParent>());
  node.run(seconds(110));
  EXPECT_EQ(node.wanted<AskParent>().size(), 1U);
}

// n1 has n3 and n4 below it, and n2 has nobody.
TEST(MembershipM12, AsksChildrenThatHaveChildren) {
  Node node(0, 5, 2);
  for (const std::uint32_t child : {1U, 2U}) node.meet(child);
  node.learn();
  node.run(seconds(120));
  EXPECT_TRUE(node.asked(1));
  EXPECT_FALSE(node.asked(2));
  node.run(seconds(1));
  EXPECT_TRUE(node->is_silent(NodeId{1})) << "it has not answered";
}

}  // namespace
}  // namespace bruit::core::membership_alone::membership_hidden_cuts_test

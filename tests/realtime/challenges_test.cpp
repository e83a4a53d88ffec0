// The challenges 3d and 3e with real processes, in real time, half a minute each.
//
// Counts of messages of the baselines are tested against what Maelstrom 0.2.4 counts for the same
// protocols; those of `rounds` against twice what it costs in virtual time, since a busy machine
// makes messages late. Times depend on the machine: they are printed, and only the challenge's own
// limits are demanded. The clusters of 25 nodes run beside each other, and nothing else beside
// them.
#include <gtest/gtest.h>

#include "cli/challenge_attempt.h"

namespace bruit::cli::challenges_test {
namespace {

TEST(LargeClusters, PassTheirChallengesAndBaselinesCostWhatTheyCostUnderMaelstrom) {
  Attempt ours_3d("3d");
  Attempt ours_3e("3e");
  Attempt tree("3d", {"--strategy", "tree"});
  Attempt batched_tree("3e", {"--strategy", "batched-tree"});
  EXPECT_LE(ours_3d.finish(), 2.2);
  EXPECT_LE(ours_3e.finish(), 0.7);
  EXPECT_NEAR(tree.finish(), 25.1, 2);
  EXPECT_NEAR(batched_tree.finish(), 3.4, 0.27);
}

}  // namespace
}  // namespace bruit::cli::challenges_test

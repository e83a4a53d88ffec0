// The promises of `rounds` on random clusters. properties.h describes each check.
#include "core/rounds/properties.h"

#include <gtest/gtest.h>

namespace bruit::core::test_cluster::properties_test {
namespace {

void for_seeds(std::uint64_t seeds, const std::function<std::string(std::uint64_t)>& check) {
  for (std::uint64_t seed = 0; seed < seeds; ++seed) ASSERT_EQ(check(seed), "") << "seed " << seed;
}

TEST(RoundsProperties, ConnectedGraphsConvergeWithinTheBound) {
  for_seeds(1000, [](std::uint64_t seed) { return check_connected_graph(seed, make_strategy); });
}

TEST(RoundsProperties, ConnectedGraphsConvergeWithoutTheFastPath) {
  for_seeds(1000, [](std::uint64_t seed) { return check_connected_graph(seed, KernelOnly::make); });
}

TEST(RoundsProperties, RandomSoftStateLosesNothing) { for_seeds(300, check_scrambled_state); }

TEST(RoundsProperties, EachValueIsDeliveredOrInAGap) { for_seeds(300, check_retention); }

TEST(RoundsProperties, TheOnlyCopyOfAValueIsKept) { for_seeds(50, check_own_entries_are_kept); }

TEST(RoundsProperties, NoAbsenceHidesALossOrRepeatsAValue) { for_seeds(200, check_horizon); }

}  // namespace
}  // namespace bruit::core::test_cluster::properties_test

// Which tree of shortest paths from the centre of the 5 x 5 grid spreads the load best: the figures
// of docs/broadcast/classic.md.
#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <cstdlib>
#include <functional>
#include <numeric>
#include <vector>

#include "bruit/core/strategies/grid_tree.h"

namespace bruit::core::tree_load_test {
namespace {

constexpr int width = 5;
constexpr int count = width * width;
constexpr int centre = count / 2;

using Parents = std::array<int, count>;  // That of the centre is the centre.
using Loads = std::array<int, count>;    // the numbers of children, largest first

// clang-format off
constexpr Parents pinwheel{ 5,  6,  7,  2,  3,
                           10, 11, 12,  7,  8,
                           11, 12, 12, 12, 13,
                           16, 17, 12, 13, 14,
                           21, 22, 17, 18, 19};
// clang-format on

int distance(int one, int other) {
  return std::abs(one / width - other / width) + std::abs(one % width - other % width);
}

std::vector<Parents> all_trees_of_shortest_paths() {
  std::vector<Parents> trees(1);
  trees[0].fill(centre);
  for (int node = 0; node < count; ++node) {
    if (node == centre) continue;
    std::vector<Parents> extended;
    for (int parent = 0; parent < count; ++parent) {
      if (distance(node, parent) != 1 || distance(parent, centre) > distance(node, centre))
        continue;
      for (Parents tree : trees) {
        tree[static_cast<std::size_t>(node)] = parent;
        extended.push_back(tree);
      }
    }
    trees = std::move(extended);
  }
  return trees;
}

Loads loads_of(const Parents& tree) {
  Loads loads{};
  for (const int parent : tree) ++loads[static_cast<std::size_t>(parent)];
  --loads[centre];
  std::ranges::sort(loads, std::greater());
  return loads;
}

int sum_of_squares(const Parents& tree) {
  const Loads loads = loads_of(tree);
  return std::inner_product(loads.begin(), loads.end(), loads.begin(), 0);
}

TEST(TreeLoad, TheTreeOfRowAndColumnsHas52AndAPinwheel44) {
  Parents columns{};
  for (std::uint32_t node = 0; node < columns.size(); ++node) {
    columns[node] = static_cast<int>(GridTree(count).parent({node}).value_or(NodeId{node}).index);
  }
  const std::vector<Parents> trees = all_trees_of_shortest_paths();
  EXPECT_EQ(std::ranges::count(trees, columns), 1);
  EXPECT_EQ(std::ranges::count(trees, pinwheel), 1);
  EXPECT_EQ(sum_of_squares(columns), 52);
  EXPECT_EQ(sum_of_squares(pinwheel), 44);
}

// By Karamata's inequality, that holds if the k busiest nodes of the pinwheel have no more children
// than those of any other tree, for every k.
TEST(TreeLoad, ThePinwheelMinimisesEverySumOfAConvexFunction) {
  const std::vector<Parents> trees = all_trees_of_shortest_paths();
  ASSERT_EQ(trees.size(), 65'536U);
  const Loads best = loads_of(pinwheel);
  for (const Parents& tree : trees) {
    const Loads loads = loads_of(tree);
    int excess = 0;
    for (std::size_t rank = 0; rank < loads.size(); ++rank) {
      excess += loads[rank] - best[rank];
      ASSERT_GE(excess, 0) << testing::PrintToString(tree);
    }
  }
}

}  // namespace
}  // namespace bruit::core::tree_load_test

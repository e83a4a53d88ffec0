#include "bruit/basics/sort_by.h"

#include <gtest/gtest.h>

#include <memory>

namespace bruit::workbench::sort_by_test {
namespace {

// More than the 16 up to which std::sort is stable, too.
TEST(SortBy, ItemsWithEqualKeysKeepTheirOrderInBothDirections) {
  std::vector<int> items;
  std::vector<int> even_first;
  std::vector<int> odd_first;
  for (int i = 0; i < 100; ++i) {
    items.push_back(i);
    even_first.push_back(i % 50 * 2 + i / 50);
    odd_first.push_back(i % 50 * 2 + 1 - i / 50);
  }
  const auto parity = [](int item) { return item % 2; };
  sort_by(items, parity);
  EXPECT_EQ(items, even_first);
  sort_by(items, parity, std::greater());
  EXPECT_EQ(items, odd_first);
}

TEST(SortBy, TakesAMemberAndCopiesNothing) {
  struct Item {
    int key;
    std::unique_ptr<char> owned;
  };
  std::vector<Item> items;
  items.push_back({2, std::make_unique<char>('b')});
  items.push_back({1, std::make_unique<char>('a')});
  sort_by(items, &Item::key);
  EXPECT_EQ(*items.at(0).owned, 'a');
  EXPECT_EQ(*items.at(1).owned, 'b');
}

}  // namespace
}  // namespace bruit::workbench::sort_by_test

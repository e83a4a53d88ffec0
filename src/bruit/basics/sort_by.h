// A stable sort by a key, compiled once for all types.
//
// Each use of std::stable_sort is some 8 KB of code. That pays for lists as long as a history; this
// is for the others.
#pragma once

#include <cstddef>
#include <functional>
#include <utility>
#include <vector>

namespace bruit::workbench {

// The positions from 0 to `count` - 1, sorted by `is_before`. Equal ones ascend.
std::vector<std::size_t> sorted_positions(
    std::size_t count, const std::function<bool(std::size_t, std::size_t)>& is_before);

// Sorts by `key`, a member or a function of an item. Items with equal keys keep their order.
// O(n log n) calls of `key`; each item is moved once. Pointers to items become invalid.
template <typename Item, typename Key, typename Order = std::less<>>
void sort_by(std::vector<Item>& items, Key key, Order order = {}) {
  if (items.size() < 2) return;
  const auto is_before = [&](std::size_t a, std::size_t b) {
    return order(std::invoke(key, items[a]), std::invoke(key, items[b]));
  };
  std::vector<Item> sorted;
  sorted.reserve(items.size());
  for (const std::size_t position : sorted_positions(items.size(), is_before)) {
    sorted.push_back(std::move(items[position]));
  }
  items.swap(sorted);
}

}  // namespace bruit::workbench

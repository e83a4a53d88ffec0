// What a user meant who misspelt a name.
#pragma once

#include <algorithm>
#include <cstddef>
#include <numeric>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace bruit {

// Letters to add, leave out or replace, and neighbours to swap (Damerau, 1964).
inline std::size_t edit_distance(std::string_view a, std::string_view b) {
  std::vector<std::size_t> before(b.size() + 1);  // the row above `above`
  std::vector<std::size_t> above(b.size() + 1);
  std::vector<std::size_t> row(b.size() + 1);
  std::iota(row.begin(), row.end(), std::size_t{0});
  for (std::size_t i = 1; i <= a.size(); ++i) {
    before = std::exchange(above, row);
    row[0] = i;
    for (std::size_t j = 1; j <= b.size(); ++j) {
      const std::size_t replaced = above[j - 1] + (a[i - 1] == b[j - 1] ? 0 : 1);
      row[j] = std::min({replaced, above[j] + 1, row[j - 1] + 1});
      const bool swapped = i > 1 && j > 1 && a[i - 1] == b[j - 2] && a[i - 2] == b[j - 1];
      if (swapped) row[j] = std::min(row[j], before[j - 2] + 1);
    }
  }
  return row.back();
}

// The name that begins with `written`, or else the one that takes the fewest changes of a letter,
// if these are few for its length. It is empty if there is none.
inline std::string nearest_name(std::string_view written, std::span<const std::string> names) {
  const std::size_t dashes = std::min(written.find_first_not_of('-'), written.size());
  const std::size_t letters = written.size() - dashes;
  const auto longer = std::find_if(names.begin(), names.end(), [&](const std::string& name) {
    return letters > 2 && name.starts_with(written);
  });
  if (longer != names.end()) return *longer;
  // With more than a third of its letters changed it is another word, as "parts" is for "faults".
  std::size_t best = std::max<std::size_t>(1, letters / 3) + 1;
  std::string nearest;
  for (const std::string& name : names) {
    const std::size_t changes = edit_distance(written, name);
    if (changes >= best) continue;
    best = changes;
    nearest = name;
  }
  return nearest;
}

}  // namespace bruit

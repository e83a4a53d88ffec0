#include "bruit/basics/sort_by.h"

#include <algorithm>
#include <numeric>

namespace bruit::workbench {

std::vector<std::size_t> sorted_positions(
    std::size_t count, const std::function<bool(std::size_t, std::size_t)>& is_before) {
  std::vector<std::size_t> positions(count);
  std::iota(positions.begin(), positions.end(), std::size_t{0});
  std::stable_sort(positions.begin(), positions.end(),
                   [&](std::size_t a, std::size_t b) { return is_before(a, b); });
  return positions;
}

}  // namespace bruit::workbench

// RegisterTrail: the orders that a search for a linearization has tried, as a tree of steps.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <vector>

namespace bruit::workbench {

class RegisterTrail {
 public:
  // The end of an order. `start` is the empty order.
  using Step = std::uint32_t;
  static constexpr Step start = UINT32_MAX;

  // The order that ends with `previous`, followed by `operation`.
  Step append(Step previous, std::uint32_t operation) {
    entries_.push_back({previous, operation});
    return static_cast<Step>(entries_.size() - 1);
  }

  // The operations up to `end`, the first one first. Linear in their number.
  std::vector<std::size_t> operations_until(Step end) const {
    std::vector<std::size_t> operations;
    for (Step step = end; step != start; step = entries_[step].previous) {
      operations.push_back(entries_[step].operation);
    }
    std::ranges::reverse(operations);
    return operations;
  }

  std::size_t size() const { return entries_.size(); }

 private:
  struct Entry {
    Step previous;
    std::uint32_t operation;
  };
  std::vector<Entry> entries_;
};

}  // namespace bruit::workbench

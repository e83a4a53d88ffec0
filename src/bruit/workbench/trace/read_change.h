// ReadChange: what a read of a set returns, as its difference from an earlier read. Each read lists
// all values, so a trace with the lists themselves would grow with the square of its length.
#pragma once

#include <boost/json/value.hpp>
#include <cstddef>
#include <optional>
#include <span>
#include <vector>

#include "bruit/checkers/history/element_list.h"

namespace bruit::workbench {

// A trace has the shorter lists themselves.
inline constexpr std::size_t long_read_size_min = 101;

// A value counts as often as a list has it. The order of a list is lost.
template <typename Value>
struct ReadChange {
  std::vector<Value> added{};
  std::vector<Value> removed{};
};

// Linear in the lists. `Value` is ElementId or boost::json::value.
template <typename Value>
ReadChange<Value> change_between(std::span<const Value> before, std::span<const Value> after);

// Returns nothing if `before` lacks a removed value. If none is removed, the result shares its
// memory with `before`.
std::optional<ElementList> list_after(ElementList before, const ReadChange<ElementId>& change);

}  // namespace bruit::workbench

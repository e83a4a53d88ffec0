#include "bruit/workbench/trace/read_change.h"

#include <algorithm>
#include <boost/unordered/unordered_flat_map.hpp>
#include <functional>

namespace bruit::workbench {

template <typename Value>
ReadChange<Value> change_between(std::span<const Value> before, std::span<const Value> after) {
  // Most nodes list their values in the same order each time.
  const auto [in_before, in_after] = std::ranges::mismatch(before, after);
  before = {in_before, before.end()};
  after = {in_after, after.end()};
  boost::unordered_flat_map<Value, std::size_t, std::hash<Value>> unmatched(before.size());
  for (const Value& value : before) ++unmatched[value];
  const auto take = [&](const Value& value) {
    const auto found = unmatched.find(value);
    if (found == unmatched.end() || found->second == 0) return false;
    --found->second;
    return true;
  };
  ReadChange<Value> change;
  for (const Value& value : after) {
    if (!take(value)) change.added.push_back(value);
  }
  if (before.size() + change.added.size() == after.size()) return change;
  for (const Value& value : before) {
    if (take(value)) change.removed.push_back(value);
  }
  return change;
}

template ReadChange<ElementId> change_between(std::span<const ElementId>,
                                              std::span<const ElementId>);
template ReadChange<boost::json::value> change_between(std::span<const boost::json::value>,
                                                       std::span<const boost::json::value>);

std::optional<ElementList> list_after(ElementList before, const ReadChange<ElementId>& change) {
  if (!change.removed.empty()) {
    const auto rest = change_between<ElementId>(change.removed, before);
    if (!rest.removed.empty()) return std::nullopt;
    before = {};
    for (const ElementId element : rest.added) before.push_back(element);
  }
  for (const ElementId element : change.added) before.push_back(element);
  return before;
}

}  // namespace bruit::workbench

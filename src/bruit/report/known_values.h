// KnownValues: numbers of values by their JSON. Nearly all are small integers, of which no text is
// made.
#pragma once

#include <boost/json/value.hpp>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "bruit/checkers/history/history.h"
#include "bruit/maelstrom/json.h"

namespace bruit::workbench::report {

class KnownValues {
 public:
  explicit KnownValues(ElementTable& table) : table_(table) {}

  ElementId intern(const boost::json::value& value) {
    const auto* number = small(value);
    if (number == nullptr) return table_.intern(text(value));
    const auto index = static_cast<std::size_t>(*number);
    if (index >= by_number_.size()) by_number_.resize(index + 1, unknown);
    if (by_number_[index] == unknown) by_number_[index] = table_.intern(text(value));
    return by_number_[index];
  }

  // The value as one that was broadcast; nothing if it was not.
  std::optional<ElementId> find_broadcast(const boost::json::value& value) {
    const auto* number = small(value);
    std::optional<ElementId> found;
    if (number == nullptr) {
      found = table_.find(text(value));
    } else if (static_cast<std::size_t>(*number) < by_number_.size() &&
               by_number_[static_cast<std::size_t>(*number)] != unknown) {
      found = by_number_[static_cast<std::size_t>(*number)];
    }
    if (!found || *found >= broadcast_.size() || !broadcast_[*found]) return std::nullopt;
    return found;
  }

  void mark_broadcast(ElementId element) {
    if (element >= broadcast_.size()) broadcast_.resize(element + 1);
    broadcast_[element] = true;
  }

 private:
  static constexpr ElementId unknown = 0xffff'ffff;

  static const std::int64_t* small(const boost::json::value& value) {
    const auto* number = value.if_int64();
    return number != nullptr && *number >= 0 && *number < (1 << 20) ? number : nullptr;
  }
  static std::string text(const boost::json::value& value) {
    return maelstrom::canonical_json(value);
  }

  ElementTable& table_;
  std::vector<ElementId> by_number_;
  std::vector<bool> broadcast_;
};

}  // namespace bruit::workbench::report

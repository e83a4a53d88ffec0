// DropRecord: the position of the latest value that the feed has dropped, by topic, in bounded
// memory. It lets the reader of a quiet topic keep its cursor while other topics fill the log.
//
// The answer is never too low, so no loss is hidden. It is exact for a topic from the first time
// that a reader asks for it. Before that, and when more than `watched_max` topics are read, it
// comes from a table that all topics share, and is too high if other topics have taken both of the
// topic's slots: for one topic in 300 when 1,000 others had values dropped.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

namespace bruit::mesh::detail {

struct TextHash {
  using is_transparent = void;
  std::size_t operator()(std::string_view text) const {
    return std::hash<std::string_view>{}(text);
  }
};

class DropRecord {
 public:
  // Values of any topic may have been dropped up to `position`.
  explicit DropRecord(std::uint64_t position) : of_any_topic_(position) {}

  // The positions of these two calls ascend.
  void add(std::string_view topic, std::uint64_t position);
  void add_for_any_topic(std::uint64_t position) { of_any_topic_ = position; }

  std::uint64_t latest(std::string_view topic);

 private:
  static constexpr std::size_t slot_count = std::size_t{1} << 15;
  static constexpr std::size_t watched_max = std::size_t{1} << 14;

  static std::array<std::size_t, 2> slots_of(std::string_view topic);

  std::uint64_t of_any_topic_;
  std::vector<std::uint64_t> slots_ = std::vector<std::uint64_t>(slot_count);
  std::unordered_map<std::string, std::uint64_t, TextHash, std::equal_to<>> watched_;
};

}  // namespace bruit::mesh::detail

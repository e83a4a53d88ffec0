// The id of a stream entry, which is a cursor in the notation of Redis.
#pragma once

#include <array>
#include <charconv>
#include <compare>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <optional>
#include <string_view>

#include "bruit/agent/protocol/text.h"
#include "bruit/text/read_number.h"

namespace bruit::agent {

struct StreamId {
  static constexpr std::uint64_t part_max = std::numeric_limits<std::uint64_t>::max();
  static constexpr std::size_t text_size_max = 41;

  std::uint64_t run = 0;
  std::uint64_t position = 0;

  // Reads "RUN-POSITION", or "RUN" with `missing_position`.
  static std::optional<StreamId> parse(std::string_view text, std::uint64_t missing_position = 0) {
    const std::size_t dash = text.find('-');
    const auto first = read_number<std::uint64_t>(text.substr(0, dash));
    const auto second = dash == std::string_view::npos
                            ? std::optional(missing_position)
                            : read_number<std::uint64_t>(text.substr(dash + 1));
    if (!first || !second) return std::nullopt;
    return StreamId{.run = *first, .position = *second};
  }

  friend auto operator<=>(const StreamId&, const StreamId&) = default;
};

// An id as text, without an allocation.
class StreamIdText {
 public:
  explicit StreamIdText(StreamId id) {
    char* end = std::to_chars(text_.data(), text_.data() + 20, id.run).ptr;
    *end++ = '-';
    end = std::to_chars(end, end + 20, id.position).ptr;
    size_ = static_cast<std::size_t>(end - text_.data());
  }
  std::string_view view() const { return {text_.data(), size_}; }

 private:
  std::array<char, StreamId::text_size_max> text_{};
  std::size_t size_ = 0;
};

}  // namespace bruit::agent

// The rolling checksum of an origin's values, which exposes a fork (R5). Journals store it, so a
// change needs a new journal format. It is not cryptographic: members trust each other.
#pragma once

#include <array>
#include <bit>
#include <cstdint>
#include <cstring>
#include <string_view>

#include "bruit/core/mix.h"

namespace bruit::core::anti_entropy {

// Of a row that was restored without a checksum. It stays unknown, and agrees with every other.
inline constexpr std::uint64_t unknown_checksum = 0;
// Marks the row of a notice, which counts one entry that has never existed.
inline constexpr std::uint64_t notice_checksum = 1;
// Of no values. Every checksum of values has this bit, so it equals neither of the two above.
inline constexpr std::uint64_t empty_checksum = 2;

// Returns the checksum of the values that `checksum` covers, followed by `value`.
inline std::uint64_t roll(std::uint64_t checksum, std::string_view value) {
  static_assert(std::endian::native == std::endian::little);
  if (checksum == unknown_checksum) return unknown_checksum;
  // Each step is a bijection of the state, so two values that differ in one word never collide.
  const auto absorb = [](std::uint64_t state, std::uint64_t word) {
    state = (state ^ word) * 0x9e3779b97f4a7c15;
    return state ^ state >> 32;
  };
  std::uint64_t state = absorb(checksum, value.size());
  std::uint64_t word = 0;
  // A long value is absorbed in independent lanes, which a processor computes at the same time.
  if (std::array<std::uint64_t, 8> lanes{}; value.size() >= 2 * sizeof(lanes)) {
    lanes.fill(state);
    while (value.size() >= sizeof(lanes)) {
      for (std::uint64_t& lane : lanes) {
        std::memcpy(&word, value.data(), sizeof(word));
        value.remove_prefix(sizeof(word));
        lane = absorb(lane, word);
      }
    }
    for (const std::uint64_t lane : lanes) state = absorb(state, lane);
  }
  for (; value.size() >= sizeof(word); value.remove_prefix(sizeof(word))) {
    std::memcpy(&word, value.data(), sizeof(word));
    state = absorb(state, word);
  }
  word = 0;
  for (const char byte : value) word = word << 8 | static_cast<unsigned char>(byte);
  return mix(state ^ word) | empty_checksum;
}

inline bool agree(std::uint64_t one, std::uint64_t other) {
  return one == other || one == unknown_checksum || other == unknown_checksum;
}

}  // namespace bruit::core::anti_entropy

// Utf16Decoder: converts UTF-16 to UTF-8, piece by piece.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "bruit/workbench/basics/utf8.h"

namespace bruit::workbench {

constexpr bool is_high_surrogate(std::uint32_t unit) { return unit >= 0xd800 && unit <= 0xdbff; }
constexpr bool is_low_surrogate(std::uint32_t unit) { return unit >= 0xdc00 && unit <= 0xdfff; }

constexpr std::uint32_t join_surrogates(std::uint32_t high, std::uint32_t low) {
  return 0x10000 + ((high - 0xd800) << 10U) + (low - 0xdc00);
}

class Utf16Decoder {
 public:
  explicit Utf16Decoder(bool is_big_endian) : is_big_endian_(is_big_endian) {}

  // Appends the UTF-8 form of the next bytes to `out`. A piece may end anywhere. Returns false for
  // an unpaired surrogate.
  [[nodiscard]] bool decode(std::string_view bytes, std::string& out) {
    for (const char each : bytes) {
      const std::uint32_t byte = static_cast<unsigned char>(each);
      const auto first = std::exchange(first_byte_, std::nullopt);
      if (!first) {
        first_byte_ = byte;
      } else if (!append(is_big_endian_ ? *first << 8U | byte : byte << 8U | *first, out)) {
        return false;
      }
    }
    return true;
  }

  bool is_within_character() const { return first_byte_ || high_surrogate_ != 0; }

 private:
  bool append(std::uint32_t unit, std::string& out) {
    const std::uint32_t high = std::exchange(high_surrogate_, 0);
    if (is_low_surrogate(unit) != (high != 0)) return false;
    if (is_high_surrogate(unit)) {
      high_surrogate_ = unit;
    } else {
      append_utf8(out, high != 0 ? join_surrogates(high, unit) : unit);
    }
    return true;
  }

  bool is_big_endian_;
  std::optional<std::uint32_t> first_byte_;
  std::uint32_t high_surrogate_ = 0;
};

}  // namespace bruit::workbench

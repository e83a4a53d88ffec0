// mix(): spreads the bits of a number (the finaliser of SplitMix64). It is not cryptographic.
#pragma once

#include <cstdint>

namespace bruit::core {

constexpr std::uint64_t mix(std::uint64_t bits) {
  bits = (bits ^ bits >> 30) * 0xbf58476d1ce4e5b9;
  bits = (bits ^ bits >> 27) * 0x94d049bb133111eb;
  return bits ^ bits >> 31;
}

// Returns a number below 2^count. `count` is from 1 to 64.
constexpr std::uint64_t top_bits(std::uint64_t bits, int count) { return bits >> (64 - count); }

// Returns a start for a counter that is so far below 2^64 that the counter never wraps around.
constexpr std::uint64_t counter_start(std::uint64_t random) {
  constexpr int start_bits = 62;
  return top_bits(random, start_bits);
}

// Returns a number that is not zero, which stands for none, and is below 2^53, so that a JSON
// parser that uses doubles reads it exactly.
constexpr std::uint64_t mix_to_id(std::uint64_t bits) {
  constexpr int exact_bits = 53;
  return top_bits(mix(bits), exact_bits) | 1;
}

}  // namespace bruit::core

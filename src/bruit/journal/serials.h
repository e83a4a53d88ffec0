// Serials: a multiset of numbers that is compact if they are close together and rarely repeat.
#pragma once

#include <cstdint>
#include <unordered_map>

namespace bruit::journal {

class Serials {
 public:
  std::uint64_t size() const { return size_; }  // with repeats
  bool empty() const { return size_ == 0; }

  std::uint64_t count(std::uint64_t serial) const {
    const auto word = words_.find(serial / word_bits);
    if (word == words_.end() || (word->second & bit_of(serial)) == 0) return 0;
    const auto repeats = repeats_.find(serial);
    return repeats == repeats_.end() ? 1 : 1 + repeats->second;
  }

  void insert(std::uint64_t serial) {
    ++size_;
    std::uint64_t& word = words_[serial / word_bits];
    if ((word & bit_of(serial)) != 0) ++repeats_[serial];
    word |= bit_of(serial);
  }

  // Erases one occurrence, which must exist.
  void erase(std::uint64_t serial) {
    --size_;
    if (const auto repeats = repeats_.find(serial); repeats != repeats_.end()) {
      if (--repeats->second == 0) repeats_.erase(repeats);
      return;
    }
    std::uint64_t& word = words_.at(serial / word_bits);
    word &= ~bit_of(serial);
    if (word == 0) words_.erase(serial / word_bits);
  }

 private:
  static constexpr std::uint64_t word_bits = 64;
  static std::uint64_t bit_of(std::uint64_t serial) {
    return std::uint64_t{1} << serial % word_bits;
  }

  std::unordered_map<std::uint64_t, std::uint64_t> words_;    // one bit for each serial
  std::unordered_map<std::uint64_t, std::uint64_t> repeats_;  // the occurrences beyond the first
  std::uint64_t size_ = 0;
};

}  // namespace bruit::journal

// WaitScope: which values of one caller a wait for copies must find outside every gap.
//
// Those are its values since its previous wait. A wait that follows no write repeats the previous
// one, and so has the same values.
#pragma once

#include <algorithm>
#include <cstdint>
#include <limits>
#include <utility>

namespace bruit::mesh::detail {

class WaitScope {
 public:
  // `published` is Mesh::published() before the write.
  void note_write(bool has_values, std::uint64_t published) {
    if (std::exchange(has_waited_, false)) first_value_ = none;
    if (has_values) first_value_ = std::min(first_value_, published);
  }
  // Returns the argument for CopyOptions::first_value.
  std::uint64_t begin_wait() {
    has_waited_ = true;
    return first_value_;
  }

 private:
  static constexpr std::uint64_t none = std::numeric_limits<std::uint64_t>::max();

  std::uint64_t first_value_ = none;
  bool has_waited_ = false;  // since the latest write
};

}  // namespace bruit::mesh::detail

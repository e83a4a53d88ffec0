// JobPace: how many tests of a hunt a machine carries at once.
//
// Tests may wait for most of their time, but nodes have to start, and some take a second of
// computing for it. If too many do at once, none answers in time, and nothing can be told. So a
// hunt begins with a few, has one more after each test that was on time, and a quarter less when
// one was late.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>

namespace bruit::workbench {

class JobPace {
 public:
  using Clock = std::chrono::steady_clock;

  // At most `most` at once, and at least one.
  explicit JobPace(std::size_t most) : most_(most), now_(std::max<std::size_t>(most / 3, 1)) {}

  std::size_t width() const { return now_; }

  // A test took `late` longer than it had to wait.
  void ended(Clock::time_point began, Clock::time_point end, Clock::duration late) {
    if (late < on_time) {
      now_ = std::min(now_ + 1, most_);
    } else if (late > too_late && began >= lessened_) {  // others of that time say the same
      now_ = std::max<std::size_t>(now_ * 3 / 4, 1);
      lessened_ = end;
    }
  }

 private:
  // Guesses: Python starts in a tenth of a second, Java in one.
  static constexpr Clock::duration on_time = std::chrono::seconds(2);
  static constexpr Clock::duration too_late = std::chrono::seconds(4);

  std::size_t most_;
  std::size_t now_;
  Clock::time_point lessened_{};
};

}  // namespace bruit::workbench

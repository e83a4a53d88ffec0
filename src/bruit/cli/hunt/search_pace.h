// SearchPace: estimates the time between the ends of two tests of a search.
#pragma once

#include <cstdint>

namespace bruit::cli {

// The baseline run has the machine to itself, so until further tests have ended, each is expected
// to take as long on one core. With tapes, that run records the starts that the others only play,
// and takes 1.5 to 3 times as long as they do.
class SearchPace {
 public:
  SearchPace(unsigned cores, bool has_tapes) : share_((has_tapes ? 0.45 : 1) / cores) {}

  // So many runs have ended after so many seconds.
  void note(std::uint64_t runs, double seconds) {
    if (runs_ == 0) baseline_ = seconds;
    runs_ = runs;
    seconds_ = seconds;
  }

  // The baseline run counts for about as many tests as a first pass has, because those end at
  // uneven times and take longer than the later ones.
  double seconds_per_test() const {
    constexpr double weight = 16;
    return (seconds_ - baseline_ + weight * share_ * baseline_) /
           (static_cast<double>(runs_) - 1 + weight);
  }

 private:
  double share_;  // of the baseline run's time, by which a later test lengthens the search
  std::uint64_t runs_ = 0;
  double baseline_ = 0;
  double seconds_ = 0;
};

}  // namespace bruit::cli

// ShrinkQueue: which smaller tests are tried next. Runs of programs are dear, so the order matters.
#pragma once

#include <cstddef>
#include <vector>

#include "bruit/search/hunt_case.h"

namespace bruit::workbench {

class ShrinkQueue {
 public:
  // From now on it holds what is smaller than `test`, whose operations are listed.
  void restart_from(const HuntCase& test);
  // `test` did not show the mistake. It is not tried again, and parts of it only when nothing else
  // is left: they seldom show more.
  void note_passed(const HuntCase& test);
  // Up to `count` tests, from the smallest to the largest in even steps: so one round tells how
  // much can go at once. None if all were taken.
  std::vector<HuntCase> take(std::size_t count);

 private:
  std::vector<HuntCase> likely_;    // the smallest first
  std::vector<HuntCase> unlikely_;  // parts of those that passed
  std::vector<HuntCase> passed_;
};

}  // namespace bruit::workbench

// Reruns: how often tests show the mistake that a search has found.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "bruit/search/trials.h"

namespace bruit::workbench {

class Reruns {
 public:
  // What became of a test: how often it failed, and one time that it did.
  struct Tally {
    std::uint32_t runs = 0;  // that have ended
    std::uint32_t failed = 0;
    std::optional<TestOutcome> outcome;
  };

  // A run fails if it shows one of `mistakes`, since another mistake has a smallest test of its
  // own. Without `mistakes`, any failure counts. `trials` outlives the object.
  Reruns(Trials& trials, FailureKeys failures) : trials_(trials), failures_(std::move(failures)) {}

  Tally repeat(const HuntCase& test, std::uint32_t times);
  // Runs each test `at_once` times, and if all of these fail, until there were `tries`. Ends when
  // it is known which is the first that fails each time, or once `is_over` returns true.
  std::vector<Tally> run_all(std::span<const HuntCase> tests, std::uint32_t at_once,
                             std::uint32_t tries, const std::function<bool()>& is_over);

 private:
  bool has_failed(const TestOutcome& outcome) const;

  Trials& trials_;
  FailureKeys failures_;
};

}  // namespace bruit::workbench

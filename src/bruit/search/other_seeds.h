// One test with other seeds. A shrunk test has no slack, so a harmless edit of the program can make
// it pass. The original test mostly keeps failing with some of its other seeds.
#pragma once

#include <cstdint>
#include <functional>
#include <span>
#include <vector>

#include "bruit/search/trials.h"

namespace bruit::workbench {

// A rate of failure is stated as the number of failures in so many seeds.
inline constexpr std::uint32_t other_seed_count = 20;

// The test that a search has found, without what would be unfair to a changed program: a short time
// to recover, and a check of recovery that was not violated, since its terms were measured.
HuntCase original_of(const FailedTest& found);

// `test` with each of the `count` seeds that follow its own.
std::vector<HuntCase> with_other_seeds(const HuntCase& test, std::uint32_t count);

// Runs `tests`, and passes their outcomes to `take` in order, until `take` returns false or
// `is_over` returns true. `is_over` may be empty.
void run_in_order(Trials& trials, std::span<const HuntCase> tests,
                  const std::function<bool(Trial)>& take,
                  const std::function<bool()>& is_over = {});

// Returns how many of `other_seed_count` other seeds of `original` fail as `found` did. It stops at
// the fifth failure, and scales the count. Seeds for which the budget has no room count as passed.
// Returns 0 without HuntLimits::counts_other_seeds, and for a test in real time, which is too slow.
std::uint32_t count_failing_seeds(Trials& trials, const HuntCase& original,
                                  const TestOutcome& found);

}  // namespace bruit::workbench

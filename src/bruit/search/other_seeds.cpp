#include "bruit/search/other_seeds.h"

#include <algorithm>
#include <optional>
#include <utility>

namespace bruit::workbench {

HuntCase original_of(const FailedTest& found) {
  HuntCase test = found.test;
  test.recovery = std::max(test.recovery, full_recovery(test));
  // A load that its seed generates has no moments to aim at again.
  if (!test.scenario.operations && !test.is_of_application()) test.aims.clear();
  if (!found.outcome.has_failure_of_kind(finding_kinds::no_recovery))
    test.expected_recovery.reset();
  return test;
}

std::vector<HuntCase> with_other_seeds(const HuntCase& test, std::uint32_t count) {
  std::vector<HuntCase> tests(count, test);
  for (std::uint32_t i = 0; i < count; ++i) tests[i].seed += i + 1;
  return tests;
}

void run_in_order(Trials& trials, std::span<const HuntCase> tests,
                  const std::function<bool(Trial)>& take, const std::function<bool()>& is_over) {
  while (tests.size() + trials.pending() > 0 && !trials.must_stop() && !(is_over && is_over())) {
    while (!tests.empty() &&
           trials.running() < trials.jobs().undisturbed_width(tests.front().time)) {
      trials.start({.test = tests.front()});
      tests = tests.subspan(1);
    }
    std::optional<Trial> trial = trials.next();
    if (!trial) continue;
    ++trials.progress().runs;
    if (!take(*std::move(trial))) break;
  }
  if (trials.pending() > 0) trials.cancel();
}

std::uint32_t count_failing_seeds(Trials& trials, const HuntCase& original,
                                  const TestOutcome& found) {
  constexpr std::uint32_t failures_enough = 5;
  constexpr int budget_divisor = 4;
  const HuntLimits& limits = trials.limits();
  const bool is_quick = found.is_repeatable() || original.time == HuntTime::virtual_time;
  // Another seed would move an aimed crash off its moment.
  if (!limits.counts_other_seeds || !is_quick || !original.aims.empty()) return 0;
  std::uint64_t seeds = other_seed_count;
  if (limits.shrinking_tests_max) {
    seeds = std::min(seeds, *limits.shrinking_tests_max / budget_divisor);
  }
  trials.begin(HuntProgress::Phase::shrink);
  const auto began = Trials::Clock::now();
  std::uint32_t runs = 0;
  std::uint32_t failures = 0;
  run_in_order(
      trials, with_other_seeds(original, static_cast<std::uint32_t>(seeds)),
      [&](const Trial& trial) {
        ++runs;
        if (trial.outcome.shows_one_of(found.failures)) ++failures;
        return failures < failures_enough;
      },
      [&] {
        return has_run_out(Trials::Clock::now() - began, limits.shrinking_time / budget_divisor,
                           runs, limits.shrinking_tests_min / budget_divisor);
      });
  return failures == failures_enough ? failures * other_seed_count / runs : failures;
}

}  // namespace bruit::workbench

#include "bruit/search/shrinker.h"

#include <algorithm>
#include <array>
#include <string>
#include <string_view>
#include <utility>

#include "bruit/basics/sort_by.h"
#include "bruit/search/draw_case.h"
#include "bruit/search/milder_faults.h"
#include "bruit/search/plainer_disk_cases.h"
#include "bruit/search/shorter_cases.h"
#include "bruit/search/smaller_cases.h"

namespace bruit::workbench {
namespace {

// Such tests run few at once, but so fast that a round can have more. The number is fixed, so that
// shrinking takes the same course on every machine.
constexpr std::size_t repeatable_tests_per_round = 20;

}  // namespace

struct HuntShrinker::Pass {
  enum class Mode : std::uint8_t {
    once,           // Its candidates run together, and only in the first sweep of the table.
    once_in_turn,   // The same, but the first one that fails makes the later ones needless.
    in_turn,        // Likewise, and it goes on from each failure.
    until_empty,    // It proposes several at a time, until it has none.
    once_per_sweep  // It proposes several, from which the earlier passes may go on.
  };

  std::string_view name;
  Mode mode;
  bool (*applies)(const HuntCase&);
  Tests (HuntShrinker::*propose)();
};

// The disk faults come early, because the later passes may use up the budget.
std::span<const HuntShrinker::Pass> HuntShrinker::passes() {
  using Mode = Pass::Mode;
  constexpr auto always = [](const HuntCase&) { return true; };
  constexpr auto is_listed = [](const HuntCase& test) {
    return test.scenario.operations.has_value();
  };
  constexpr auto is_long = [](const HuntCase& test) { return test.time_scale.has_value(); };
  constexpr auto is_aimed = [](const HuntCase& test) { return !test.aims.empty(); };
  static constexpr auto table = std::to_array<Pass>({
      {"cut_off", Mode::once, is_listed, &HuntShrinker::cut_off},
      {"earlier_crash", Mode::once_in_turn, is_listed, &HuntShrinker::earlier_crash},
      {"shorter_series", Mode::in_turn, is_aimed, &HuntShrinker::shorter_series},
      {"milder_faults", Mode::in_turn, is_aimed, &HuntShrinker::milder_faults},
      {"earlier_check", Mode::in_turn, always, &HuntShrinker::earlier_check},
      {"shorter_delay", Mode::in_turn, always, &HuntShrinker::shorter_delay},
      {"smaller_burst", Mode::in_turn, always, &HuntShrinker::smaller_burst},
      {"one_link", Mode::in_turn, always, &HuntShrinker::one_link},
      {"plainer_disk_faults", Mode::in_turn, always, &HuntShrinker::plainer_disk_faults},
      {"longer_disk_faults", Mode::once_in_turn, is_listed, &HuntShrinker::longer_disk_faults},
      {"named_operations", Mode::once, is_listed, &HuntShrinker::named_operations},
      {"beginnings", Mode::once, is_long, &HuntShrinker::beginnings},
      {"endings", Mode::once, is_long, &HuntShrinker::endings},
      {"single_keys", Mode::once, is_long, &HuntShrinker::single_keys},
      {"smaller_tests", Mode::until_empty, is_listed, &HuntShrinker::smaller_tests},
      {"other_tests", Mode::once_per_sweep, is_listed, &HuntShrinker::other_tests},
  });
  return table;
}

HuntShrinker::HuntShrinker(const HuntPlan& plan, std::uint64_t next_drawn, Trials& trials,
                           const FailedTest& found)
    : plan_(plan),
      next_drawn_(next_drawn),
      trials_(trials),
      found_(found),
      reruns_(trials, found.outcome.failures),
      runs_before_(trials.progress().runs),
      failed_{found},
      best_(found.listed()) {
  if (!found.outcome.has_failure_of_kind(finding_kinds::no_recovery))
    best_.expected_recovery.reset();
  if (!best_.scenario.operations) return;
  queue_.restart_from(best_);
  is_exhausted_ = false;
}

bool HuntShrinker::is_over() const {
  const HuntLimits& limits = trials_.limits();
  const std::uint64_t tests = trials_.progress().runs - runs_before_;
  return trials_.must_stop(limits.counting_time) ||
         (limits.shrinking_tests_max && tests >= *limits.shrinking_tests_max) ||
         has_run_out(Trials::Clock::now() - began_, limits.shrinking_time, tests,
                     limits.shrinking_tests_min);
}

std::vector<FailedTest> HuntShrinker::run() {
  trials_.begin(HuntProgress::Phase::shrink);
  bool has_candidates = true;
  for (bool is_first_sweep = true; has_candidates && !is_over(); is_first_sweep = false) {
    has_candidates = false;
    for (const Pass& pass : passes()) {
      const bool is_spent = !is_first_sweep && (pass.mode == Pass::Mode::once ||
                                                pass.mode == Pass::Mode::once_in_turn);
      if (!is_spent && pass.applies(best_) && run_pass(pass)) has_candidates = true;
    }
  }
  trials_.progress().is_shrinking_cut_short =
      !is_exhausted_ || (!best_.scenario.operations && is_over());
  std::ranges::reverse(failed_);
  sort_by(failed_, [](const FailedTest& failure) { return weight_of(failure.test); });
  return std::move(failed_);
}

bool HuntShrinker::run_pass(const Pass& pass) {
  using Mode = Pass::Mode;
  const bool is_in_turn = pass.mode == Mode::in_turn || pass.mode == Mode::once_in_turn;
  bool has_tried = false;
  while (!is_over() && (is_in_turn || rounds_ < trials_.limits().shrinking_rounds)) {
    Tests tests = (this->*pass.propose)();
    std::erase_if(tests, [&](const HuntCase& test) {
      return test == best_ || (is_in_turn && std::ranges::contains(tried_alone_, test));
    });
    if (tests.empty()) break;
    if (is_in_turn) {
      tests.resize(1);
      tried_alone_.push_back(tests.front());
    } else {
      ++rounds_;
    }
    has_tried = true;
    const std::uint64_t before = trials_.progress().runs;
    const bool has_failed = try_out(std::move(tests));
    PassProgress& counts = trials_.progress().passes[std::string(pass.name)];
    counts.tests += trials_.progress().runs - before;
    if (has_failed) ++counts.successes;
    if (pass.propose == &HuntShrinker::cut_off) is_cut_off_ = has_failed;
    if (pass.mode == Mode::once || pass.mode == Mode::once_per_sweep) break;
    if (pass.mode == Mode::once_in_turn && has_failed) break;
  }
  return has_tried;
}

std::size_t HuntShrinker::round_size() const {
  const bool is_repeatable = best_.time == HuntTime::virtual_time || found_.outcome.is_repeatable();
  return is_repeatable ? repeatable_tests_per_round : trials_.jobs().width(best_.time);
}

// One run makes every later candidate cheaper.
HuntShrinker::Tests HuntShrinker::cut_off() {
  if (!found_.outcome.traits.failed_at || !found_.outcome.is_repeatable()) return {};
  std::optional<HuntCase> cut = cut_off_after(best_, *found_.outcome.traits.failed_at);
  return cut ? Tests{*std::move(cut)} : Tests();
}

HuntShrinker::Tests HuntShrinker::earlier_crash() {
  return with_earlier_crash(best_, found_.outcome.record.seen.disks.syncs);
}

HuntShrinker::Tests HuntShrinker::shorter_series() {
  return with_shorter_series(best_, tried_alone_);
}

HuntShrinker::Tests HuntShrinker::milder_faults() { return with_milder_faults(best_); }

HuntShrinker::Tests HuntShrinker::earlier_check() {
  return with_earlier_check(best_, tried_alone_);
}

HuntShrinker::Tests HuntShrinker::shorter_delay() {
  return with_shorter_delay(best_, tried_alone_);
}

HuntShrinker::Tests HuntShrinker::smaller_burst() {
  return with_smaller_burst(best_, tried_alone_);
}

HuntShrinker::Tests HuntShrinker::one_link() {
  return with_one_fragmented_link(best_, found_.outcome.record.seen.packets);
}

HuntShrinker::Tests HuntShrinker::plainer_disk_faults() {
  return with_plainer_disk_faults(best_, failed_.back().outcome.record.seen.disks.damaged_files);
}

HuntShrinker::Tests HuntShrinker::longer_disk_faults() { return with_longer_disk_faults(best_); }

// The operations that the verdict names are the best guess.
HuntShrinker::Tests HuntShrinker::named_operations() {
  const TestOutcome& outcome = found_.outcome;
  Tests tests =
      near_named_operations(best_, outcome.traits.named_operations, outcome.traits.named_end);
  tests.push_back(around_faults(best_));
  return tests;
}

HuntShrinker::Tests HuntShrinker::beginnings() {
  return is_cut_off_ ? Tests() : beginnings_of(best_);
}
HuntShrinker::Tests HuntShrinker::endings() { return endings_of(best_); }
HuntShrinker::Tests HuntShrinker::single_keys() { return with_one_key(best_); }

HuntShrinker::Tests HuntShrinker::smaller_tests() {
  Tests tests = queue_.take(round_size());
  for (HuntCase& guess : std::exchange(guesses_, {})) {
    if (guess != best_) tests.push_back(std::move(guess));
  }
  is_exhausted_ = tests.empty();
  return tests;
}

// For a test that stays large: it may be one that seldom fails.
HuntShrinker::Tests HuntShrinker::other_tests() {
  HuntPlan plan = plan_;
  plan.virtual_time = best_.time == HuntTime::virtual_time;
  Tests tests;
  while (size_of(best_).operations > few_operations && tests.size() < round_size()) {
    HuntCase& test = tests.emplace_back(draw_case(plan, next_drawn_++));
    test.time = best_.time;
    test.recovery = best_.recovery < quiet_period ? best_.recovery : full_recovery(test);
  }
  return tests;
}

bool HuntShrinker::try_out(Tests tests) {
  const std::uint32_t tries = found_.outcome.is_repeatable() ? 1 : trials_.limits().tries;
  std::erase_if(tests, [](const HuntCase& test) { return !is_fair(test); });
  std::ranges::for_each(tests, drop_unfair_expectations);
  sort_by(tests, weight_of);
  std::vector<Reruns::Tally> tallies =
      reruns_.run_all(tests, 1, tries, [this] { return is_over(); });
  // What there was no time to try again is counted afterwards, like any other.
  const std::uint32_t enough = is_over() ? 1 : tries;
  const std::size_t before = failed_.size();
  std::vector<HuntCase> promising;  // as far as they were tried
  for (std::size_t i = tests.size(); i-- > 0;) {
    auto& [runs, failures, outcome] = tallies[i];
    if (failures < runs) queue_.note_passed(tests[i]);
    if (!outcome || failures < runs) continue;
    promising.push_back(tests[i]);
    if (failures < enough) continue;
    failed_.push_back({std::move(tests[i]), *std::move(outcome), found_.found_after});
  }
  if (failed_.size() == before) return false;
  const HuntCase from = std::exchange(best_, failed_.back().listed());  // the smallest of them
  trials_.progress().smallest = size_of(best_);
  if (!best_.scenario.operations) return true;
  queue_.restart_from(best_);
  is_exhausted_ = false;
  guesses_ = {without_each(best_, from, promising)};
  return true;
}

}  // namespace bruit::workbench

#include "bruit/workbench/hunt/coverage.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <variant>

#include "bruit/workbench/basics/phrases.h"

namespace bruit::workbench {
namespace {

// Most bugs of simple nodes show within so many tests, and within so many of the right fault.
constexpr std::uint64_t verdicts_min = 5;
constexpr std::uint64_t tests_per_fault_min = 3;
constexpr std::string_view search_longer = "Search longer, with --for or --tests.";

// The kind of a drawn fault; nothing for one that only ends others.
std::optional<HuntFault> kind_of(const TimedFault& timed) {
  const Fault& fault = timed.fault;
  if (std::holds_alternative<SetClockRate>(fault)) return HuntFault::drift;
  if (std::holds_alternative<StepClock>(fault)) {
    return timed.at == Duration::zero() ? HuntFault::clock_offset : HuntFault::clock_step;
  }
  if (std::holds_alternative<LoseMessage>(fault)) return HuntFault::loss;
  if (std::holds_alternative<DoubleMessage>(fault)) return HuntFault::doubled;
  if (std::holds_alternative<HoldMessage>(fault)) return HuntFault::hold;
  if (std::holds_alternative<SetDuplication>(fault)) return HuntFault::doubled;
  if (std::holds_alternative<StallLinks>(fault)) return HuntFault::hold;
  if (std::holds_alternative<CutLinks>(fault)) return HuntFault::cut;
  if (std::holds_alternative<StartPartition>(fault)) return HuntFault::cut;
  if (std::holds_alternative<Pause>(fault)) return HuntFault::freeze;
  if (std::holds_alternative<SetLoss>(fault)) return HuntFault::loss;
  if (std::holds_alternative<SetPreemption>(fault)) return HuntFault::preempt;
  if (is_power_cut(fault)) return HuntFault::power_cut;
  if (std::holds_alternative<Kill>(fault)) return HuntFault::kill;
  if (const auto* late = std::get_if<SetReordering>(&fault)) {
    return late->probability < 1 ? HuntFault::order : HuntFault::slow;
  }
  if (std::holds_alternative<SetLatency>(fault)) return HuntFault::order;
  return std::nullopt;
}

}  // namespace

void SearchCoverage::add(const HuntCase& test, const TestOutcome& outcome, HuntProgress& progress) {
  const bool has_verdict = outcome.kind != TestOutcome::Kind::undecided;
  ++progress.runs;
  add_faults(test, has_verdict, progress);
  if (test.time == HuntTime::virtual_time) ++progress.in_virtual_time;
  if (test.time == HuntTime::real_threads) ++progress.with_real_threads;
  if (test.time_scale && has_verdict) ++progress.long_tests;
  if (test.expected_recovery && has_verdict) ++progress.checked_recovery;
  if (test.aim == HuntCase::Aim::crash) ++progress.aimed_crashes;
  if (test.aim == HuntCase::Aim::crossing) ++progress.crossing_tests;
  workbench::add(progress.fates, outcome.fates);
  for (const auto& [kind, example] : outcome.warnings) {
    HuntWarning& warning = progress.warnings[kind];
    if (warning.runs++ == 0) warning.example = example;
  }
  for (const std::string& kind : outcome.ignored) ++progress.ignored[kind];
  if (has_verdict) {
    ++verdicts_;
    return;
  }
  ++progress.undecided;
  if (outcome.never_began) ++progress.never_began;
  if (progress.why_undecided.empty() && !outcome.is_runaway) progress.why_undecided = outcome.why;
  if (outcome.is_runaway) ++progress.runaways;
  const bool is_first_of_its_kind = outcome.is_runaway ? progress.runaways == 1 : !progress.stopped;
  if (is_first_of_its_kind && !outcome.folder.empty() && !outcome.never_began) {
    progress.stopped = {test, outcome};
  }
}

void SearchCoverage::add_faults(const HuntCase& test, bool has_verdict, HuntProgress& progress) {
  std::array<bool, all_hunt_faults.size()> has{};
  for (const TimedFault& timed : test.scenario.faults) {
    if (const auto kind = kind_of(timed)) has[static_cast<std::size_t>(*kind)] = true;
  }
  for (std::size_t kind = 0; kind < has.size(); ++kind) {
    if (!has[kind]) continue;
    ++progress.with_fault[kind];
    if (has_verdict) ++with_fault_[kind];
  }
  if (std::ranges::count(has, true) == 0) {
    ++progress.without_faults;
  } else if (has_verdict) {
    ++with_any_fault_;
  }
  had_links_ = had_links_ || test.nodes > 1;
}

std::vector<std::string> SearchCoverage::gaps(const HuntPlan& plan,
                                              const HuntProgress& progress) const {
  std::vector<std::string> gaps;
  if (progress.runaways > 0) {
    gaps.push_back(fmt::format("{} ran away.", count_of(progress.runaways, "test")));
  }
  if (progress.runs <= 2 * progress.undecided) return gaps;  // which says enough
  if (verdicts_ < verdicts_min) {
    gaps.push_back(
        fmt::format("Only {} had a verdict. {}", count_of(verdicts_, "test"), search_longer));
  } else {
    add_fault_gaps(plan, gaps);
  }
  return gaps;
}

// The default kinds are only an offer. A single node cannot have most of them.
void SearchCoverage::add_fault_gaps(const HuntPlan& plan, std::vector<std::string>& gaps) const {
  if (!plan.are_faults_requested) {
    if (plan.faults.empty() || with_any_fault_ >= tests_per_fault_min) return;
    gaps.push_back(fmt::format("Only {} with a verdict had a fault. {}",
                               count_of(with_any_fault_, "test"), search_longer));
    return;
  }
  for (const HuntFault kind : all_hunt_faults) {
    const std::uint64_t count = with_fault_[static_cast<std::size_t>(kind)];
    if (!plan.allows(kind) || count >= tests_per_fault_min) continue;
    const std::string tests = count == 0 ? "No test" : "Only " + count_of(count, "test");
    gaps.push_back(fmt::format(
        "{} with a verdict had the fault {}. {}", tests, help_name_of(kind),
        needs_links(kind) && !had_links_ ? "It needs at least two nodes." : search_longer));
  }
}

}  // namespace bruit::workbench

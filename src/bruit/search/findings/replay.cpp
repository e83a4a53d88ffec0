#include "bruit/search/findings/replay.h"

#include <algorithm>
#include <array>
#include <memory>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "bruit/search/aims/aimed_tests.h"
#include "bruit/search/controls.h"
#include "bruit/search/other_seeds.h"
#include "bruit/search/subjects/application_subject.h"
#include "bruit/search/subjects/cluster_subject.h"

namespace bruit::workbench {
namespace {

// Step 3 has so many seeds that this many would fail at the recorded rate.
constexpr std::uint32_t expected_failures = 10;
constexpr std::uint32_t aimed_strikes = 20;
constexpr std::uint32_t aimed_after_load = 3;  // Such a fault has no moment to miss.
// A changed program may no longer have the target, so the pilots end after so many without it.
constexpr std::uint32_t idle_pilots_max = 3;
// Where step 3 is no evidence, step 4 must be this many times as long as the search that succeeded.
constexpr std::uint64_t search_length_factor = 20;

std::uint32_t own_test_count(const SavedFinding& finding, const HuntLimits& limits) {
  return finding.trace.empty() ? limits.repetitions : 1;
}

class Replay {
 public:
  Replay(const SavedFinding& finding, HuntPlan plan, Trials& trials)
      : finding_(finding), plan_(std::move(plan)), trials_(trials) {
    plan_.time_scale = {.start = {},
                        .unit = finding.time_scale,
                        .do_all_nodes_read = finding.original.do_all_nodes_read};
    if (!plan_.application) plan_ = plan_like(plan_, finding.original);
    subject_ = make_subject(plan_);
  }

  ReplayedTests run() && {
    // The search that wrote a finding without faults has seen other seeds pass, or an assertion
    // fail.
    result_.has_passed_pilot = finding_.test.scenario.faults.empty();
    if (plan_.application && !result_.has_passed_pilot) {
      HuntCase without_faults = finding_.test;
      without_faults.scenario = {};
      without_faults.stage = SearchStage::pilot;
      run_step(ReplayStep::pilot, {without_faults}, result_.pilots);
    }
    const std::uint32_t times = own_test_count(finding_, trials_.limits());
    run_step(ReplayStep::own_test, std::vector(times, finding_.test), result_.own_test);
    result_.trace = last_.record.repeatability.trace_hash;
    if (finding_.original.aims.empty()) {
      run_step(ReplayStep::other_seeds, with_other_seeds(finding_.test, other_seed_count),
               result_.other_seeds);
      run_step(ReplayStep::original,
               with_other_seeds(finding_.original, original_seed_count(finding_)),
               result_.original);
    } else {
      strike_target();
    }
    if (auto& failure = result_.failure) {
      controls_.describe(failure->test, failure->outcome);
      failure->late_check = wait_for_check(trials_, failure->test, failure->outcome);
    }
    return std::move(result_);
  }

 private:
  bool is_over() const { return result_.failure || result_.fragile || trials_.must_stop(); }

  void run_step(ReplayStep step, std::vector<HuntCase> tests, ReplayedTests::Count& count) {
    if (is_over()) return;
    for (HuntCase& test : tests) test = as_replayed(std::move(test), plan_);
    run_in_order(trials_, tests, [&](Trial trial) {
      ++count.runs;
      std::optional<Trial> faultless = controls_.examine(trial);
      last_ = std::move(trial.outcome);
      result_.summary.add(last_);
      if (result_.doubt_of_check.empty()) result_.doubt_of_check = last_.doubt_of_check();
      if (plan_.application && trial.test.scenario.faults.empty() && !note_pilot()) return false;
      if (last_.has_violation()) {
        result_.failure = {step, trial.test, last_};
      } else if (faultless) {
        result_.failure = {ReplayStep::pilot, faultless->test, std::move(faultless->outcome)};
      }
      if (last_.has_violation() || last_.kind == TestOutcome::Kind::passed) {
        ++count.verdicts;
      } else if (!result_.undecided || result_.undecided->outcome.why.empty()) {
        result_.undecided = {std::move(trial.test), last_};
      }
      return !result_.failure;
    });
  }

  // Returns whether the replay can go on after this test without faults.
  bool note_pilot() {
    if (result_.files.empty()) result_.files = last_.record.seen.application.files.project;
    result_.are_files_private =
        result_.are_files_private || last_.record.seen.application.files.are_private;
    if (!result_.has_passed_pilot && subject_->is_fragile(last_)) result_.fragile = last_;
    result_.has_passed_pilot = !result_.fragile;
    return result_.has_passed_pilot;
  }

  void strike_target() {
    const std::vector<Aim>& aims = finding_.original.aims;
    const std::uint32_t wanted = original_seed_count(finding_);
    std::uint32_t idle_pilots = 0;
    for (std::uint64_t number = 0;
         !is_over() && result_.original.runs < wanted && idle_pilots < idle_pilots_max; ++number) {
      const HuntCase pilot = subject_->draw_pilot_for(aims.front(), number);
      run_step(plan_.application ? ReplayStep::pilot : ReplayStep::aimed, {pilot}, result_.pilots);
      if (is_over()) return;
      Random random(plan_.seed, first_aimed_stream + pilot.seed);
      std::vector<HuntCase> strikes =
          aim_like(*subject_, subject_->survey(pilot, last_.record.seen), aims, random);
      if (strikes.empty()) ++idle_pilots;
      strikes.resize(std::min<std::size_t>(strikes.size(), wanted - result_.original.runs));
      run_step(ReplayStep::aimed, std::move(strikes), result_.original);
    }
  }

  const SavedFinding& finding_;
  HuntPlan plan_;
  std::unique_ptr<SearchSubject> subject_;
  Trials& trials_;
  Controls controls_{trials_};
  ReplayedTests result_;
  TestOutcome last_;
};

}  // namespace

HuntCase as_replayed(HuntCase test, const HuntPlan& plan) {
  test.has_sockets = plan.sockets;
  test.recovery = std::max(test.recovery, full_recovery(test));
  return test;
}

std::uint32_t original_seed_count(const SavedFinding& finding) {
  if (const std::vector<Aim>& aims = finding.original.aims; !aims.empty()) {
    const StrikePlace place = aims.front().site.place;
    // These places have one moment, or a few that are alike.
    constexpr std::array places{StrikePlace::rest,    StrikePlace::quiet,  StrikePlace::series,
                                StrikePlace::between, StrikePlace::errors, StrikePlace::proxy,
                                StrikePlace::move,    StrikePlace::burst};
    return std::ranges::contains(places, place) ? aimed_after_load : aimed_strikes;
  }
  const std::uint32_t fails = finding.original_fails;
  return fails == 0 ? other_seed_count : (expected_failures * other_seed_count + fails - 1) / fails;
}

std::uint64_t replayed_test_count(const SavedFinding& finding, const HuntLimits& limits) {
  const std::uint32_t other_seeds = finding.original.aims.empty() ? other_seed_count : 0;
  return own_test_count(finding, limits) + other_seeds + original_seed_count(finding);
}

ReplayedTests replay_tests(const SavedFinding& finding, const HuntPlan& plan, Trials& trials) {
  return Replay(finding, plan, trials).run();
}

std::set<std::string> learn_identities(const SavedFinding& finding, const HuntPlan& plan,
                                       Trials& trials) {
  const std::vector tests(own_test_count(finding, trials.limits()),
                          as_replayed(finding.test, plan));
  std::set<std::string> identities;
  run_in_order(trials, tests, [&](const Trial& trial) {
    for (const FailureKey& key : trial.outcome.failures) {
      if (finding.has_failure(key)) identities.insert(identity_of(key));
    }
    return identities.empty();
  });
  return identities;
}

std::uint64_t search_tests_needed(const SavedFinding& finding, const ReplayedTests& tests) {
  const bool could_fail = finding.original_fails > 0 || !finding.original.aims.empty();
  const bool was_tested = 2 * tests.original.verdicts >= original_seed_count(finding);
  return could_fail && was_tested ? 0 : search_length_factor * finding.found_after;
}

}  // namespace bruit::workbench

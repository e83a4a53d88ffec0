#include "bruit/search/hunt.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "bruit/search/other_seeds.h"
#include "bruit/search/reruns.h"
#include "bruit/search/search.h"
#include "bruit/search/shrinker.h"
#include "bruit/search/smaller_cases.h"
#include "bruit/search/trials.h"

namespace bruit::workbench {
namespace {

// Decides whether what the search has found is a failure, and which test shows it best.
class Hunt {
 public:
  Hunt(HuntPlan plan, const HuntLimits& limits, TestJobs& jobs,
       const std::function<void(const HuntProgress&)>& on_progress)
      : plan_(std::move(plan)),
        limits_(limits),
        trials_(limits, jobs, on_progress),
        search_(plan_, trials_) {}

  HuntResult run() {
    while (std::optional<FailedTest> found = search_.run()) {
      const FailureKeys failures = found->outcome.failures;
      if (std::optional<HuntFind> find = examine(*std::move(found))) {
        find->has_control = search_.controls().has_confirmed(failures);
        search_.controls().describe(find->test, find->outcome);
        // The smallest test may only read what the others wrote.
        const std::set<std::string>& shared = trials_.shared_files();
        find->outcome.record.repeatability.shared_files.assign(shared.begin(), shared.end());
        find->is_doubtful = !shared.empty() || find->may_be_interrupt;
        return {trials_.progress(), find, trials_.is_interrupted(),
 finds_other_than(find->outcome.failures)};
      }
      if (trials_.must_stop()) break;
      trials_.progress().smallest.reset();
      trials_.progress().examined.clear();
    }
    return {trials_.progress(), doubtful_, trials_.is_interrupted()};
  }

 private:
  std::vector<HuntFind> finds_other_than(FailureKeys known) const {
    std::vector<HuntFind> finds;
    for (const FailedTest& failure : search_.distinct_failures()) {
      const FailureKeys& keys = failure.outcome.failures;
      if (std::ranges::includes(known, keys)) continue;
      known.insert(keys.begin(), keys.end());
      finds.push_back({.test = failure.test,
                       .outcome = failure.outcome,
                       .found_after = failure.found_after,
                       .original = original_of(failure)});
      search_.controls().describe(failure.test, finds.back().outcome);
    }
    return finds;
  }

  // Returns nothing if the search must go on with the full time to recover.
  std::optional<HuntFind> examine(FailedTest found) {
    if (found.test.time == HuntTime::real_threads) try_in_virtual_time(found);
    // A rerun in real time takes so long that it waits until shrinking has given cause for doubt.
    const bool is_virtual = found.test.time == HuntTime::virtual_time;
    if (is_virtual && !survives_full_recovery(found)) return std::nullopt;
    trials_.progress().examined = found.outcome.why;
    trials_.report();
    HuntShrinker shrinker(plan_, search_.drawn(), trials_, found);
    const HuntCase original = original_of(found);
    const std::uint32_t original_fails = count_failing_seeds(trials_, original, found.outcome);
    std::vector<FailedTest> failed = shrinker.run();
    const bool has_recurred = original_fails > 0 || failed.size() > 1;
    Reruns reruns(trials_, found.outcome.failures);
    HuntFind find = surest(reruns, std::move(failed));
    if (find.failed_again == 0 && !trials_.must_stop()) {
      if (!is_virtual && !survives_full_recovery(found)) return std::nullopt;
      Reruns of_found(trials_, found.outcome.failures);
      find = count_as_found(of_found, std::move(found));
    }
    find.may_be_interrupt = trials_.is_interrupted() && find.outcome.has_ended_early() &&
                            !has_recurred && find.failed_again == 0;
    find.original = original;
    find.original_fails = original_fails;
    return find;
  }

  // A failure that also occurs in virtual time can be repeated exactly.
  void try_in_virtual_time(FailedTest& found) {
    if (!plan_.virtual_time) return;
    trials_.begin(HuntProgress::Phase::count);
    HuntCase test = found.test;
    test.time = HuntTime::virtual_time;
    auto tally = Reruns(trials_, found.outcome.failures).repeat(test, 1);
    // The failure may need the time that real messages take, and not real threads.
    if (!tally.outcome && test.latency == Duration::zero()) {
      test.latency = std::chrono::milliseconds(5);
      tally = Reruns(trials_, found.outcome.failures).repeat(test, 1);
    }
    if (tally.outcome) found = {std::move(test), *std::move(tally.outcome), found.found_after};
  }

  // Returns false if too short a recovery may be all that is wrong. Otherwise `found` may become a
  // run that leaves no such doubt.
  bool survives_full_recovery(FailedTest& found) {
    HuntCase patient = found.test;
    patient.recovery = full_recovery(patient);
    if (found.outcome.traits.rules_out_slowness || found.test.recovery >= patient.recovery ||
        !has_final_reads(plan_.workload)) {
      return true;
    }
    trials_.begin(HuntProgress::Phase::count);
    Reruns reruns(trials_, {});
    Reruns::Tally full = reruns.repeat(patient, 1);
    if (!full.outcome) full = reruns.repeat(patient, repetitions_for(found.outcome));
    if (full.outcome) {
      found = {std::move(patient), *std::move(full.outcome), found.found_after};
      return true;
    }
    const Reruns::Tally control = reruns.repeat(found.test, limits_.tries);
    if (control.outcome && control.outcome->traits.rules_out_slowness) {
      found.outcome = *control.outcome;
      return true;
    }
    if (2 * control.failed <= limits_.tries) {
      doubtful_ = {.test = found.test,
                   .outcome = found.outcome,
                   .found_after = found.found_after,
                   .repeated = control.runs,
                   .failed_again = control.failed,
                   .is_doubtful = true,
                   .original = original_of(found)};
    }
    return false;
  }

  // The smallest that is sure to fail. What is as small as one that is not is left out. As long
  // as tests can be followed by eye, sure means each time: another machine may be less lucky.
  HuntFind surest(Reruns& reruns, std::vector<FailedTest> failed) {
    trials_.begin(HuntProgress::Phase::count);
    std::optional<HuntFind> best;
    std::size_t weight = 0;
    std::uint32_t counted = 0;
    const auto end = std::chrono::steady_clock::now() + limits_.counting_time;
    for (FailedTest& next : failed) {
      const bool is_late = std::chrono::steady_clock::now() >= end;
      const HuntSize size = size_of(next.test);
      const auto enough = size.operations <= few_operations ? limits_.repetitions : limits_.sure;
      const bool is_sure =
          best && (best->failed_again >= enough || best->failed_again == best->repeated);
      if (is_sure || (best && (is_late || trials_.must_stop()))) break;
      if (counted == limits_.counted_most) break;
      if (best && size.weight() <= weight) continue;
      weight = size.weight();
      trials_.progress().smallest = size;
      HuntFind find = count(reruns, std::move(next));
      ++counted;
      if (!best || find.failed_again > best->failed_again) best = std::move(find);
    }
    trials_.progress().smallest = size_of(best->test);
    return *std::move(best);
  }

  HuntFind count(Reruns& reruns, FailedTest found) {
    const Duration before = std::exchange(found.test.recovery, full_recovery(found.test));
    HuntFind find = count_as_found(reruns, std::move(found));
    if (find.failed_again == 0) find.test.recovery = before;  // as it was seen to fail
    return find;
  }

  std::uint32_t repetitions_for(const TestOutcome& outcome) const {
    return outcome.is_repeatable() ? std::min(limits_.repetitions, limits_.repetitions_if_repeatable)
                                 : limits_.repetitions;
  }

  // A test that passes once is not repeatable after all, so its rate of failure needs every run.
  HuntFind count_as_found(Reruns& reruns, FailedTest found) {
    HuntCase cold = found.test;
    cold.is_cold = true;
    Reruns::Tally tally = reruns.repeat(cold, repetitions_for(found.outcome));
    if (tally.failed < tally.runs || !tally.outcome || !tally.outcome->is_repeatable()) {
      Reruns::Tally more = reruns.repeat(cold, limits_.repetitions - tally.runs);
      tally.runs += more.runs;
      tally.failed += more.failed;
      if (more.outcome) tally.outcome = std::move(more.outcome);
    }
    trials_.report();
    trials_.progress().smallest = size_of(found.test);
    if (tally.outcome) found.outcome = *std::move(tally.outcome);
    return {.test = std::move(found.test),
            .outcome = std::move(found.outcome),
            .found_after = found.found_after,
            .repeated = tally.runs,
            .failed_again = tally.failed};
  }

  HuntPlan plan_;
  const HuntLimits& limits_;
  Trials trials_;
  HuntSearch search_;
  std::optional<HuntFind> doubtful_;
};

}  // namespace

HuntResult hunt(const HuntPlan& plan, const HuntLimits& limits, TestJobs& jobs,
                const std::function<void(const HuntProgress&)>& on_progress) {
  return Hunt(plan, limits, jobs, on_progress).run();
}

}  // namespace bruit::workbench

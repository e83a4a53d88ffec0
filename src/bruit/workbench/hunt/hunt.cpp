#include "bruit/workbench/hunt/hunt.h"

#include <algorithm>
#include <deque>
#include <map>
#include <set>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "bruit/workbench/basics/sort_by.h"
#include "bruit/workbench/hunt/shrink_queue.h"
#include "bruit/workbench/hunt/smaller_cases.h"

namespace bruit::workbench {
namespace {

// How long nothing is said while nothing ends.
constexpr std::chrono::milliseconds breath{100};

struct Failure {
  HuntCase test;
  TestOutcome outcome;
  std::uint64_t found_after = 0;

  // The test with the operations that it had, so that one can go and the others stay as they were.
  HuntCase listed() const {
    HuntCase copy = test;
    if (!copy.scenario.operations) copy.scenario.operations = outcome.load;
    return copy;
  }
};

// The kind of a drawn fault; nothing for one that only ends others.
std::optional<HuntFault> kind_of(const Fault& fault) {
  if (std::holds_alternative<LoseMessage>(fault)) return HuntFault::loss;
  if (std::holds_alternative<DoubleMessage>(fault)) return HuntFault::doubled;
  if (std::holds_alternative<HoldMessage>(fault)) return HuntFault::hold;
  if (std::holds_alternative<CutLinks>(fault)) return HuntFault::cut;
  if (std::holds_alternative<StartPartition>(fault)) return HuntFault::cut;
  if (std::holds_alternative<Pause>(fault)) return HuntFault::freeze;
  if (std::holds_alternative<Kill>(fault)) return HuntFault::kill;
  if (const auto* late = std::get_if<SetReordering>(&fault)) {
    return late->probability < 1 ? HuntFault::order : HuntFault::slow;
  }
  if (std::holds_alternative<SetLatency>(fault)) return HuntFault::order;
  return std::nullopt;
}

class Hunt {
 public:
  Hunt(const HuntPlan& plan, const HuntLimits& limits, TestJobs& jobs,
       const std::function<void(const HuntProgress&)>& on_progress)
      : plan_(plan), limits_(limits), jobs_(jobs), on_progress_(on_progress) {}

  HuntResult run() {
    for (const Duration recovery : {limits_.recovery, quiet_period}) {
      std::optional<Failure> found = search(recovery);
      if (!found) break;
      HuntFind find = surest(shrink(*found));
      const bool had_its_time = recovery == quiet_period || !has_final_reads(plan_.workload);
      if (find.failed_again > 0 || had_its_time || stopped()) return {progress_, std::move(find)};
      progress_.smallest.reset();
    }
    return {progress_, std::nullopt};
  }

 private:
  bool stopped() const { return limits_.stop && limits_.stop(); }
  void begin(HuntProgress::Phase phase) {
    note_time();
    progress_.phase = phase;
  }
  void note_time() {
    const auto now = std::chrono::steady_clock::now();
    progress_.spent[static_cast<std::size_t>(progress_.phase)] += now - std::exchange(noted_, now);
  }
  void tell() {
    note_time();
    if (on_progress_) on_progress_(progress_);
  }

  void count_faults(const HuntCase& test) {
    std::array<bool, all_hunt_faults.size()> has{};
    for (const TimedFault& timed : test.scenario.faults) {
      if (const auto kind = kind_of(timed.fault)) has[static_cast<std::size_t>(*kind)] = true;
    }
    for (std::size_t i = 0; i < has.size(); ++i) progress_.with_fault[i] += has[i] ? 1 : 0;
    if (std::none_of(has.begin(), has.end(), [](bool any) { return any; })) {
      ++progress_.without_faults;
    }
  }

  // Tests under way, by ticket, and the smallest that failed.
  struct Search {
    std::map<std::uint64_t, HuntCase> running;
    std::optional<Failure> smallest;
  };

  // Waits for a test to end, a moment long.
  void take_one(Search& search) {
    tell();
    auto done = jobs_.wait(breath);
    if (!done) return;
    auto test = search.running.extract(done->ticket);
    ++progress_.runs;
    count_faults(test.mapped());
    add(progress_.fates, done->outcome.fates);
    for (const auto& [kind, example] : done->outcome.warnings) {
      HuntWarning& warning = progress_.warnings[kind];
      if (warning.runs++ == 0) warning.example = example;
    }
    if (done->outcome.kind == TestOutcome::Kind::undecided) {
      ++progress_.undecided;
      if (done->outcome.never_began) ++progress_.never_began;
      if (progress_.why_undecided.empty()) progress_.why_undecided = done->outcome.why;
    }
    if (done->outcome.kind != TestOutcome::Kind::failed) return;
    ++progress_.failed;
    const HuntSize size = size_of(test.mapped());
    if (search.smallest && size.weight() >= size_of(search.smallest->test).weight()) return;
    progress_.smallest = size;
    search.smallest = {std::move(test.mapped()), std::move(done->outcome), progress_.runs};
  }

  // The smallest test that failed, of those that had ended.
  std::optional<Failure> search(Duration recovery) {
    begin(HuntProgress::Phase::search);
    Search search;
    auto& [running, smallest] = search;
    const auto is_hopeless = [this] {
      return progress_.runs >= limits_.hopeless && progress_.never_began == progress_.runs;
    };
    const auto is_over = [&] {
      return stopped() || (smallest && !limits_.keep_going) || is_hopeless() ||
             limits_.search_is_over();
    };
    while (!is_over()) {
      while (running.size() < jobs_.width()) {
        HuntCase test = draw_case(plan_, drawn_);
        test.recovery = recovery;
        jobs_.start(test, drawn_);
        running.emplace(drawn_++, std::move(test));
      }
      take_one(search);
    }
    if (progress_.runs == progress_.undecided && !is_hopeless()) {
      const auto end = std::chrono::steady_clock::now() + limits_.last_tests;
      while (!running.empty() && !smallest && !stopped() &&
             std::chrono::steady_clock::now() < end) {
        take_one(search);
      }
    }
    jobs_.cancel();
    return smallest;
  }

  // What became of a test: how often it failed, and one time that it did.
  struct Tally {
    std::uint32_t runs = 0;  // that have ended
    std::uint32_t failed = 0;
    std::optional<TestOutcome> outcome;
  };
  // Whether one has failed `tries` times and no test before it can do so.
  static bool is_decided(std::span<const Tally> tallies, std::uint32_t tries) {
    for (const Tally& tally : tallies) {
      if (tally.failed == tries) return true;
      if (tally.failed == tally.runs) return false;
    }
    return false;
  }
  // By the mistake that is hunted: another one has a smallest test of its own.
  bool has_failed(const TestOutcome& outcome) const {
    if (outcome.kind != TestOutcome::Kind::failed) return false;
    return mistakes_.empty() ||
           std::any_of(outcome.mistakes.begin(), outcome.mistakes.end(),
                       [this](const std::string& mistake) { return mistakes_.contains(mistake); });
  }

  // Runs each test `at_once` times, and if all of these fail, until there were `tries`. Ends when
  // it is known which is the first that fails each time, or at `end`.
  std::vector<Tally> run_all(std::span<const HuntCase> tests, std::uint32_t at_once,
                             std::uint32_t tries, std::chrono::steady_clock::time_point end) {
    std::vector<Tally> tallies(tests.size());
    std::vector<std::size_t> started;  // by ticket, which test it is
    std::deque<std::size_t> waiting;
    for (std::size_t i = 0; i < tests.size(); ++i) waiting.insert(waiting.end(), at_once, i);
    std::size_t running = 0;
    while (running + waiting.size() > 0 && !stopped() && !is_decided(tallies, tries) &&
           std::chrono::steady_clock::now() < end) {
      for (; !waiting.empty() && running < jobs_.undisturbed_width(); ++running) {
        jobs_.start(tests[waiting.front()], started.size());
        started.push_back(waiting.front());
        waiting.pop_front();
      }
      tell();
      auto done = jobs_.wait(breath);
      if (!done) continue;
      --running;
      ++progress_.runs;
      const std::size_t test = started[done->ticket];
      Tally& tally = tallies[test];
      ++tally.runs;
      if (!has_failed(done->outcome)) continue;
      ++tally.failed;
      tally.outcome = std::move(done->outcome);
      const bool goes_on = tally.runs == at_once && tally.failed == at_once;
      if (goes_on) waiting.insert(waiting.begin(), tries - at_once, test);
    }
    if (running > 0) jobs_.cancel();
    return tallies;
  }

  // For a test that stays large: it may be one that seldom fails.
  std::vector<HuntCase> other_tests(Duration recovery) {
    std::vector<HuntCase> tests;
    while (tests.size() < jobs_.width()) {
      tests.push_back(draw_case(plan_, drawn_++));
      tests.back().recovery = recovery;
    }
    return tests;
  }

  // What failed each time that it was tried: the smallest first, and of equals the tidiest.
  std::vector<Failure> shrink(const Failure& found) {
    begin(HuntProgress::Phase::shrink);
    const auto end = std::chrono::steady_clock::now() + limits_.shrinking_time;
    mistakes_ = found.outcome.mistakes;
    is_exhausted_ = false;
    std::vector<Failure> failed{found};
    HuntCase best = found.listed();
    HuntCase guess = around_faults(best);  // tried beside what the queue has
    ShrinkQueue queue;
    queue.restart_from(best);
    for (std::uint32_t round = 0; round < limits_.shrinking_rounds && !stopped(); ++round) {
      if (std::chrono::steady_clock::now() >= end) break;
      std::vector<HuntCase> tests = queue.take(jobs_.width());
      if (guess != best) tests.push_back(std::exchange(guess, best));
      is_exhausted_ = tests.empty();
      if (tests.empty() && size_of(best).operations <= few_operations) break;
      if (tests.empty()) tests = other_tests(best.recovery);
      sort_by(tests, weight_of);
      std::vector<Tally> tallies = run_all(tests, 1, limits_.tries, end);
      // What there was no time to try again is counted afterwards, like any other.
      const std::uint32_t enough = std::chrono::steady_clock::now() < end ? limits_.tries : 1;
      const std::size_t before = failed.size();
      std::vector<HuntCase> promising;  // as far as they were tried
      for (std::size_t i = tests.size(); i-- > 0;) {
        auto& [runs, failures, outcome] = tallies[i];
        if (failures < runs) queue.note_passed(tests[i]);
        if (!outcome || failures < runs) continue;
        promising.push_back(tests[i]);
        if (failures < enough) continue;
        failed.push_back({std::move(tests[i]), *std::move(outcome), found.found_after});
      }
      if (failed.size() == before) continue;
      const HuntCase from = std::exchange(best, failed.back().listed());  // the smallest of them
      progress_.smallest = size_of(best);
      queue.restart_from(best);
      guess = without_each(best, from, promising);
    }
    std::reverse(failed.begin(), failed.end());
    sort_by(failed, [](const Failure& failure) { return weight_of(failure.test); });
    return failed;
  }

  // The smallest that is sure to fail. What is as small as one that is not is left out. As long
  // as tests can be followed by eye, sure means each time: another machine may be less lucky.
  HuntFind surest(std::vector<Failure> failed) {
    begin(HuntProgress::Phase::count);
    std::optional<HuntFind> best;
    std::size_t weight = 0;
    std::uint32_t counted = 0;
    const auto end = std::chrono::steady_clock::now() + limits_.counting_time;
    for (Failure& next : failed) {
      const bool is_late = std::chrono::steady_clock::now() >= end;
      const HuntSize size = size_of(next.test);
      const auto enough = size.operations <= few_operations ? limits_.repetitions : limits_.sure;
      if (best && (best->failed_again >= enough || is_late || stopped())) break;
      if (counted == limits_.counted_most) break;
      if (best && size.weight() <= weight) continue;
      weight = size.weight();
      progress_.smallest = size;
      HuntFind find = count(std::move(next));
      find.is_minimal = is_exhausted_ && counted == 0;
      ++counted;
      if (!best || find.failed_again > best->failed_again) best = std::move(find);
    }
    progress_.smallest = size_of(best->test);
    return *std::move(best);
  }

  HuntFind count(Failure found) {
    const Duration before = std::exchange(found.test.recovery, quiet_period);
    constexpr auto no_end = std::chrono::steady_clock::time_point::max();
    Tally tally =
        run_all({&found.test, 1}, limits_.repetitions, limits_.repetitions, no_end).front();
    note_time();
    if (tally.failed == 0 && stopped()) found.test.recovery = before;  // as it was seen to fail
    if (tally.outcome) found.outcome = *std::move(tally.outcome);
    return {.test = std::move(found.test),
            .outcome = std::move(found.outcome),
            .found_after = found.found_after,
            .repeated = tally.runs,
            .failed_again = tally.failed};
  }

  const HuntPlan& plan_;
  const HuntLimits& limits_;
  TestJobs& jobs_;
  const std::function<void(const HuntProgress&)>& on_progress_;
  HuntProgress progress_;
  std::chrono::steady_clock::time_point noted_ = std::chrono::steady_clock::now();
  bool is_exhausted_ = false;       // shrinking has tried every smaller test
  std::uint64_t drawn_ = 0;         // tests
  std::set<std::string> mistakes_;  // of the test that is made smaller; empty: not told apart
};

}  // namespace

HuntResult hunt(const HuntPlan& plan, const HuntLimits& limits, TestJobs& jobs,
                const std::function<void(const HuntProgress&)>& on_progress) {
  return Hunt(plan, limits, jobs, on_progress).run();
}

}  // namespace bruit::workbench

#include "bruit/workbench/hunt/hunt.h"

#include <algorithm>
#include <deque>
#include <map>
#include <set>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "bruit/workbench/basics/phrases.h"
#include "bruit/workbench/basics/sort_by.h"
#include "bruit/workbench/hunt/shorter_cases.h"
#include "bruit/workbench/hunt/shrink_queue.h"
#include "bruit/workbench/hunt/smaller_cases.h"
#include "bruit/workbench/hunt/time_scale.h"

namespace bruit::workbench {
namespace {

// How long nothing is said while nothing ends.
constexpr std::chrono::milliseconds breath{100};
constexpr auto no_end = std::chrono::steady_clock::time_point::max();
// Tests in virtual time run few at once, but so fast that a round of shrinking can have more.
constexpr std::size_t virtual_tests_per_round = 20;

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

class Hunt {
 public:
  Hunt(HuntPlan plan, const HuntLimits& limits, TestJobs& jobs,
       const std::function<void(const HuntProgress&)>& on_progress)
      : plan_(std::move(plan)), limits_(limits), jobs_(jobs), on_progress_(on_progress) {}

  HuntResult run() {
    while (std::optional<Failure> found = search()) {
      if (std::optional<HuntFind> find = examine(*std::move(found))) {
        // The smallest test may only read what the others wrote.
        find->outcome.shared_files.assign(shared_files_.begin(), shared_files_.end());
        find->is_doubtful = !shared_files_.empty();
        return {progress_, find};
      }
      if (stopped()) break;
      is_hurried_ = false;
      progress_.smallest.reset();
    }
    return {progress_, doubtful_};
  }

 private:
  // Returns nothing if the search must go on with the full time to recover.
  std::optional<HuntFind> examine(Failure found) {
    if (found.test.time == HuntTime::real_threads) try_in_virtual_time(found);
    // A rerun in real time takes so long that it waits until shrinking has given cause for doubt.
    const bool is_virtual = found.test.time == HuntTime::virtual_time;
    if (is_virtual && !survives_full_recovery(found)) return std::nullopt;
    HuntFind find = surest(shrink(found));
    if (find.failed_again > 0 || stopped()) return find;
    if (!is_virtual && !survives_full_recovery(found)) return std::nullopt;
    return count_as_found(std::move(found));
  }

  // A failure that also occurs in virtual time can be repeated exactly.
  void try_in_virtual_time(Failure& found) {
    if (!plan_.virtual_time) return;
    begin(HuntProgress::Phase::count);
    HuntCase test = found.test;
    test.time = HuntTime::virtual_time;
    mistakes_ = found.outcome.mistakes;
    if (Tally tally = rerun(test, 1); tally.outcome) {
      found = {std::move(test), *std::move(tally.outcome), found.found_after};
    }
  }

  // Returns false if too short a recovery may be all that is wrong. Otherwise `found` may become a
  // run that leaves no such doubt.
  bool survives_full_recovery(Failure& found) {
    HuntCase patient = found.test;
    patient.recovery = full_recovery(patient);
    if (found.outcome.rules_out_slowness || found.test.recovery >= patient.recovery ||
        !has_final_reads(plan_.workload)) {
      return true;
    }
    begin(HuntProgress::Phase::count);
    mistakes_.clear();
    Tally full = rerun(patient, 1);
    if (!full.outcome) full = rerun(patient, limits_.repetitions);
    if (full.outcome) {
      found = {std::move(patient), *std::move(full.outcome), found.found_after};
      return true;
    }
    const Tally control = rerun(found.test, limits_.tries);
    if (control.outcome && control.outcome->rules_out_slowness) {
      found.outcome = *control.outcome;
      return true;
    }
    if (2 * control.failed <= limits_.tries) {
      doubtful_ = {.test = found.test,
                   .outcome = found.outcome,
                   .found_after = found.found_after,
                   .repeated = control.runs,
                   .failed_again = control.failed,
                   .is_doubtful = true};
    }
    return false;
  }

  std::optional<TestJobs::Done> await_test() {
    tell();
    auto done = jobs_.wait(breath);
    if (done) {
      shared_files_.insert(done->outcome.shared_files.begin(), done->outcome.shared_files.end());
    }
    return done;
  }

  bool is_interrupted() const { return limits_.stop && limits_.stop(); }
  std::chrono::steady_clock::time_point before_deadline(std::chrono::milliseconds margin) const {
    return limits_.deadline ? *limits_.deadline - margin : no_end;
  }
  bool stopped() const {
    return is_interrupted() || std::chrono::steady_clock::now() >= before_deadline({});
  }
  bool must_end_search() const {
    return stopped() || std::chrono::steady_clock::now() >= before_deadline(limits_.last_tests);
  }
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
      if (const auto kind = kind_of(timed)) has[static_cast<std::size_t>(*kind)] = true;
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
    // It is a failure once another test has begun. Until then the command may just be wrong.
    std::optional<Failure> broken_start;
    // The ticket of the test that virtual time could not run, while it runs in real time.
    std::optional<std::uint64_t> repeated;

    std::size_t virtual_tests() const {
      return static_cast<std::size_t>(std::count_if(
          running.begin(), running.end(),
          [](const auto& entry) { return entry.second.time == HuntTime::virtual_time; }));
    }
  };

  // Some faults cannot be injected in real time, and sockets would be real there.
  bool leaves_virtual_time(const TestOutcome& outcome) const {
    return plan_.virtual_time && !plan_.sockets && !outcome.why_real_time.empty() &&
           outcome.kind != TestOutcome::Kind::failed &&
           std::none_of(plan_.faults.begin(), plan_.faults.end(), needs_virtual_time);
  }

  // The time that virtual time has wasted does not count against the search.
  void repeat_in_real_time(Search& search, HuntCase test) {
    plan_.virtual_time = false;
    jobs_.cancel();
    search.running.clear();
    note_time();
    progress_.spent[static_cast<std::size_t>(HuntProgress::Phase::search)] = {};
    tell();
    test.time = HuntTime::usual;
    search.repeated = drawn_;
    jobs_.start(test, drawn_);
    search.running.emplace(drawn_++, std::move(test));
  }

  // In real time, a node that loops forever only stops replying, which Maelstrom accepts.
  void check_real_time_run(Search& search, const TestJobs::Done& done) {
    if (search.repeated == done.ticket) search.repeated.reset();
    if (done.outcome.kind == TestOutcome::Kind::passed) ++verdicts_in_real_time_;
    const auto silence = done.outcome.warnings.find("fell-silent");
    if (silence != done.outcome.warnings.end() && progress_.why_unchecked.empty()) {
      progress_.why_unchecked = "in real time, " + silence->second;
    }
  }

  bool lacks_real_time_verdicts() const {
    return !progress_.why_real_time.empty() &&
           verdicts_in_real_time_ < limits_.verdicts_in_real_time_min;
  }

  // A test in virtual time ends quickly unless its nodes are stuck, which must not go unnoticed.
  void count_unfinished(const Search& search) {
    const std::size_t unfinished = search.virtual_tests() + (search.repeated ? 1 : 0);
    progress_.runs += unfinished;
    progress_.undecided += unfinished;
    if (unfinished > 0 && progress_.why_undecided.empty()) {
      progress_.why_undecided = "the test was still running when the search ended";
    }
    if (!progress_.why_unchecked.empty()) return;
    if (search.repeated) {
      progress_.why_unchecked = "the test that left virtual time did not finish in real time";
    } else if (lacks_real_time_verdicts()) {
      progress_.why_unchecked = "only " + count_of(verdicts_in_real_time_, "test") +
                                " passed in real time. Use a longer --for";
    } else if (is_slow_to_start() && progress_.long_tests == 0) {
      progress_.why_unchecked = "the cluster needs long tests, and none ended. Use a longer --for";
    }
  }

  // Tests with real threads are few and do not repeat, so they always get the full time. So do all
  // tests if failures pile up, because only one of them is examined.
  HuntCase next_test() {
    HuntCase test = draw_case(plan_, drawn_++);
    const bool is_short = is_hurried_ && test.time != HuntTime::real_threads;
    test.recovery = is_short ? limits_.recovery : full_recovery(test);
    return test;
  }

  // Waits for a test to end, a moment long.
  void take_one(Search& search) {
    auto done = await_test();
    if (!done) return;
    auto test = search.running.extract(done->ticket);
    if (leaves_virtual_time(done->outcome)) {
      progress_.why_real_time = done->outcome.why_real_time;
      return repeat_in_real_time(search, std::move(test.mapped()));
    }
    ++progress_.runs;
    if (!progress_.why_real_time.empty()) check_real_time_run(search, *done);
    count_faults(test.mapped());
    if (test.mapped().time == HuntTime::virtual_time) ++progress_.in_virtual_time;
    if (test.mapped().time_scale) ++progress_.long_tests;
    if (test.mapped().time == HuntTime::real_threads) ++progress_.with_real_threads;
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
    if (done->outcome.broke_at_start && !search.broken_start) {
      search.broken_start = {test.mapped(), done->outcome, progress_.runs};
    }
    if (!search.smallest && progress_.never_began < progress_.runs) {
      search.smallest = search.broken_start;
    }
    if (done->outcome.kind != TestOutcome::Kind::failed) return;
    ++progress_.failed;
    const HuntSize size = size_of(test.mapped());
    if (search.smallest && size.weight() >= size_of(search.smallest->test).weight()) return;
    progress_.smallest = size;
    search.smallest = {std::move(test.mapped()), std::move(done->outcome), progress_.runs};
  }

  bool should_probe() const {
    const bool has_begun = progress_.runs > progress_.never_began;
    if (!plan_.virtual_time || plan_.challenge || has_probed_ || !has_begun) return false;
    return drawn_ >= limits_.tests_before_probes || progress_.undecided > progress_.never_began;
  }

  std::vector<std::optional<Duration>> run_probes(std::span<const HuntCase> probes) {
    std::vector<std::optional<Duration>> successes(probes.size());
    std::size_t started = 0;
    std::size_t ended = 0;
    while (ended < probes.size() && !must_end_search()) {
      for (; started < probes.size() && started - ended < jobs_.width(); ++started) {
        jobs_.start(probes[started], started);
      }
      const auto done = await_test();
      if (!done) continue;
      ++ended;
      successes[done->ticket] = done->outcome.first_success;
    }
    jobs_.cancel();
    return successes;
  }

  // Tests that ended before the cluster was ready were no tests of it, so the search starts anew.
  void probe(Search& search) {
    jobs_.cancel();
    search.running.clear();
    has_probed_ = true;
    drawn_ = std::max(drawn_, limits_.tests_before_probes);
    plan_.time_scale =
        measure_time_scale(plan_, [this](auto probes) { return run_probes(probes); });
    if (plan_.time_scale) {
      plan_.time_scale->follows_inconclusive_test = progress_.undecided > progress_.never_began;
    }
    if (is_slow_to_start()) progress_ = {};
    progress_.time_scale = plan_.time_scale;
    tell();
  }

  bool is_slow_to_start() const {
    return plan_.virtual_time && plan_.time_scale && plan_.time_scale->needs_warm_up();
  }

  // With a warm-up, a test with real threads can outlast the search. It must leave room for others.
  bool has_room_for_real_threads(const Search& search) const {
    constexpr std::size_t width_min = 3;
    return !is_slow_to_start() ||
           (jobs_.width() >= width_min && search.virtual_tests() == search.running.size());
  }

  void fill(Search& search) {
    if (should_probe()) {
      if (search.virtual_tests() > 0) return;  // one with real threads is not worth the wait
      probe(search);
      if (must_end_search() || limits_.search_is_over()) return;
    }
    while (search.running.size() < jobs_.width() && !should_probe()) {
      const std::uint64_t ticket = drawn_;
      HuntCase test = next_test();
      if (test.time == HuntTime::real_threads && !has_room_for_real_threads(search)) continue;
      jobs_.start(search.running.emplace(ticket, std::move(test)).first->second, ticket);
    }
  }

  // The smallest test that failed, of those that had ended.
  std::optional<Failure> search() {
    begin(HuntProgress::Phase::search);
    Search search;
    auto& running = search.running;
    const auto& smallest = search.smallest;
    const auto is_hopeless = [this] {
      return progress_.runs >= limits_.hopeless && progress_.never_began == progress_.runs;
    };
    const auto is_over = [&] {
      return must_end_search() || (smallest && !limits_.keep_going) || is_hopeless() ||
             limits_.search_is_over();
    };
    // Leaving virtual time starts the search anew, even while it waits for its last tests.
    do {
      while (!is_over()) {
        fill(search);
        take_one(search);
      }
      if (is_hopeless()) break;
      const bool has_verdict = progress_.runs > progress_.undecided;
      const auto end = std::chrono::steady_clock::now() + limits_.last_tests;
      const auto awaits_test = [&] {
        const bool needs_all = !has_verdict || search.repeated || lacks_real_time_verdicts();
        return (needs_all ? running.size() : search.virtual_tests()) > 0;
      };
      while (awaits_test() && !smallest && !stopped() && is_over() &&
             std::chrono::steady_clock::now() < end) {
        take_one(search);
      }
    } while (!is_over());
    if (!smallest && !is_interrupted() && !is_hopeless()) count_unfinished(search);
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
    if (outcome.kind != TestOutcome::Kind::failed && !outcome.broke_at_start) return false;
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
      auto done = await_test();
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

  Tally rerun(const HuntCase& test, std::uint32_t times) {
    return run_all({&test, 1}, times, times, no_end).front();
  }

  // For a test that stays large: it may be one that seldom fails.
  std::vector<HuntCase> other_tests(const HuntCase& like) {
    HuntPlan plan = plan_;
    plan.virtual_time = like.time == HuntTime::virtual_time;
    std::vector<HuntCase> tests;
    while (tests.size() < round_size(like)) {
      HuntCase& test = tests.emplace_back(draw_case(plan, drawn_++));
      test.time = like.time;
      test.recovery = like.recovery < quiet_period ? like.recovery : full_recovery(test);
    }
    return tests;
  }

  std::size_t round_size(const HuntCase& test) const {
    return test.time == HuntTime::virtual_time ? virtual_tests_per_round : jobs_.width();
  }

  // What failed each time that it was tried: the smallest first, and of equals the tidiest.
  std::vector<Failure> shrink(const Failure& found) {
    begin(HuntProgress::Phase::shrink);
    const auto end = std::min(std::chrono::steady_clock::now() + limits_.shrinking_time,
                              before_deadline(limits_.counting_time));
    mistakes_ = found.outcome.mistakes;
    is_exhausted_ = false;
    std::vector<Failure> failed{found};
    HuntCase best = found.listed();
    HuntCase guess = around_faults(best);  // tried beside what the queue has
    const std::uint32_t tries = found.outcome.is_repeatable ? 1 : limits_.tries;
    ShrinkQueue queue;
    queue.restart_from(best);
    for (std::uint32_t round = 0; round < limits_.shrinking_rounds && !stopped(); ++round) {
      if (std::chrono::steady_clock::now() >= end) break;
      std::vector<HuntCase> tests = first_shorter_cases(best, round);
      if (tests.empty()) tests = queue.take(round_size(best));
      if (guess != best) tests.push_back(std::exchange(guess, best));
      is_exhausted_ = tests.empty();
      if (tests.empty() && size_of(best).operations <= few_operations) break;
      if (tests.empty()) tests = other_tests(best);
      sort_by(tests, weight_of);
      std::vector<Tally> tallies = run_all(tests, 1, tries, end);
      // What there was no time to try again is counted afterwards, like any other.
      const std::uint32_t enough = std::chrono::steady_clock::now() < end ? tries : 1;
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
    progress_.is_shrinking_cut_short = !is_exhausted_;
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
    const Duration before = std::exchange(found.test.recovery, full_recovery(found.test));
    HuntFind find = count_as_found(std::move(found));
    if (find.failed_again == 0) find.test.recovery = before;  // as it was seen to fail
    return find;
  }

  HuntFind count_as_found(Failure found) {
    Tally tally = rerun(found.test, limits_.repetitions);
    note_time();
    progress_.smallest = size_of(found.test);
    if (tally.outcome) found.outcome = *std::move(tally.outcome);
    return {.test = std::move(found.test),
            .outcome = std::move(found.outcome),
            .found_after = found.found_after,
            .repeated = tally.runs,
            .failed_again = tally.failed};
  }

  HuntPlan plan_;
  const HuntLimits& limits_;
  TestJobs& jobs_;
  const std::function<void(const HuntProgress&)>& on_progress_;
  HuntProgress progress_;
  std::chrono::steady_clock::time_point noted_ = std::chrono::steady_clock::now();
  bool is_hurried_ = !limits_.keep_going;  // tests get the short time to recover
  bool has_probed_ = false;
  std::set<std::string> shared_files_;  // of all tests so far
  std::optional<HuntFind> doubtful_;
  bool is_exhausted_ = false;                // shrinking has tried every smaller test
  std::uint64_t verdicts_in_real_time_ = 0;  // since the search left virtual time
  std::uint64_t drawn_ = 0;                  // tests
  std::set<std::string> mistakes_;  // of the test that is made smaller; empty: not told apart
};

}  // namespace

HuntResult hunt(const HuntPlan& plan, const HuntLimits& limits, TestJobs& jobs,
                const std::function<void(const HuntProgress&)>& on_progress) {
  return Hunt(plan, limits, jobs, on_progress).run();
}

}  // namespace bruit::workbench

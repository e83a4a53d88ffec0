#include "bruit/search/search.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "bruit/basics/phrases.h"
#include "bruit/search/subjects/application_subject.h"
#include "bruit/search/time_scale.h"

namespace bruit::workbench {
namespace {

// Marks the test that virtual time could not run.
constexpr std::size_t repeated_tag = 1;
// A message may contain a random name, and then differs in every test.
constexpr std::size_t distinct_failures_max = 20;

}  // namespace

HuntSearch::HuntSearch(HuntPlan& plan, Trials& trials)
    : plan_(plan),
      trials_(trials),
      limits_(trials.limits()),
      progress_(trials.progress()),
      sequence_(plan),
      is_hurried_(!limits_.keep_going) {}

std::optional<FailedTest> HuntSearch::run() {
  trials_.begin(HuntProgress::Phase::search);
  // Leaving virtual time starts the search anew, even while it waits for its last tests.
  do {
    while (!is_over()) {
      fill();
      if (trials_.pending() > 0) take(trials_.next());
    }
    if (!is_hopeless()) await_last_tests();
  } while (!is_over());
  if (!smallest_ && !is_hopeless()) stop_last_tests();
  if (!smallest_ && cancelled_failure_) note_failure(*std::exchange(cancelled_failure_, {}));
  if (!smallest_ && !trials_.is_interrupted() && !is_hopeless()) conclude();
  trials_.cancel();
  sequence_.rewind();
  is_hurried_ = is_repeating_ = false;
  broken_start_.reset();
  return std::exchange(smallest_, std::nullopt);
}

bool HuntSearch::is_hopeless() const {
  return progress_.rounds.is_fragile ||
         (progress_.runs >= limits_.hopeless && progress_.never_began == progress_.runs);
}

bool HuntSearch::is_slow_to_start() const {
  return plan_.virtual_time && plan_.time_scale && plan_.time_scale->needs_warm_up();
}

bool HuntSearch::is_over() const {
  return trials_.must_stop(limits_.last_tests) || (smallest_ && !limits_.keep_going) ||
         is_hopeless() || (tests_max() && ended_ >= *tests_max()) || limits_.search_is_over();
}

std::optional<std::uint64_t> HuntSearch::tests_max() const {
  return limits_.ends_after_round ? sequence_.first_round_size() : limits_.tests_max;
}

bool HuntSearch::has_tests_left() const {
  return !tests_max() || ended_ + trials_.pending() < *tests_max();
}

// A runaway says nothing about how long the cluster takes to become ready.
bool HuntSearch::may_be_unready() const {
  return progress_.undecided > progress_.never_began + progress_.runaways;
}

bool HuntSearch::needs_probe() const {
  return sequence_.subject().needs_time_scale() && !has_probed_ &&
         (plan_.has_servers || may_be_unready() ||
          sequence_.drawn() >= limits_.tests_before_probes);
}

// The machine's speed decides which of these tests have ended, so a failure among them must not
// change the course of the search. It may never recur, though, so it is the finding of last resort.
void HuntSearch::cancel_tests() {
  if (!cancelled_failure_) cancelled_failure_ = trials_.waiting_failure();
  trials_.cancel();
}

// Tests that ended before the cluster was ready were no tests of it, so the search starts anew.
// A probe that precedes all tests does not count against the time of the search either.
void HuntSearch::probe() {
  cancel_tests();
  has_probed_ = true;
  TimeScaleProbe probes(plan_, trials_);
  plan_.time_scale = probes.measure();
  if (const auto& runaway = probes.runaway()) {
    coverage_.add(runaway->test, runaway->outcome, progress_);
  }
  if (plan_.time_scale) plan_.time_scale->follows_inconclusive_test = may_be_unready();
  const bool is_first = ended_ == 0;
  sequence_.rewind(is_first && !is_slow_to_start() ? 0 : limits_.tests_before_probes);
  if ((is_first || is_slow_to_start()) && progress_.runaways == 0) {
    progress_ = {};
    progress_.has_restarted = !is_first;
    coverage_ = {};
    ended_ = 0;
  }
  progress_.time_scale = plan_.time_scale;
  trials_.report();
}

// Tests with real threads are few and do not repeat, so they always get the full time. So do all
// tests if failures pile up, because only one of them is examined, and those of the opening, after
// whose outage a correct node may back off for long.
void HuntSearch::fill() {
  const bool can_probe = progress_.runs > progress_.never_began || plan_.has_servers;
  if (needs_probe() && can_probe && (may_be_unready() || trials_.pending_in_virtual_time() == 0)) {
    probe();
    if (is_over()) return;
  }
  // While no test has begun, the first tests are followed by others, one at a time.
  const auto awaits_probe = [this] { return needs_probe() && trials_.pending() > 0; };
  const HuntTime time = plan_.virtual_time ? HuntTime::virtual_time : HuntTime::usual;
  while (trials_.running() < trials_.jobs().width(time) && has_tests_left() && !awaits_probe()) {
    std::optional<HuntCase> test = sequence_.next();
    if (!test) return;
    const bool has_real_threads = test->time == HuntTime::real_threads;
    if (has_real_threads && !has_room_for_real_threads()) continue;
    const bool has_long_outage = !test->aims.empty() && !test->scenario.operations;
    test->recovery = is_hurried_ && !has_real_threads && !has_long_outage ? limits_.recovery
                                                                          : full_recovery(*test);
    trials_.start({.test = *std::move(test), .is_beside = has_real_threads});
  }
}

// Such a test mostly waits. With a warm-up it can outlast the search, so one is enough.
bool HuntSearch::has_room_for_real_threads() const {
  const std::size_t running = trials_.running(/*is_beside=*/true);
  return running == 0 ||
         (!is_slow_to_start() && 2 * running < trials_.jobs().width(HuntTime::real_threads));
}

void HuntSearch::take(std::optional<Trial> trial) {
  if (!trial) return;
  if (sequence_.is_fragile(trial->test, trial->outcome)) return note_fragile_pilot(*trial);
  if (may_need_all_nodes(*trial)) return continue_with_all_nodes();
  std::optional<Trial> faultless = controls_.examine(*trial);
  if (trial->tag != repeated_tag) sequence_.note_outcome(trial->test, trial->outcome, progress_);
  if (trial->test.stage == SearchStage::blind) {
    return progress_.remarks.add_test(trial->outcome.remarks, {});
  }
  if (leaves_virtual_time(trial->outcome)) return repeat_in_real_time(*std::move(trial));
  ++ended_;
  coverage_.add(trial->test, trial->outcome, progress_);
  if (!progress_.why_real_time.empty()) check_real_time_run(*trial);
  if (faultless) {
    note_failure(*std::move(faultless));
    if (trial->outcome.has_violation()) --progress_.failed;  // They are one run.
  }
  note_failure(*std::move(trial));
}

// A node may rely on the size of its challenge's cluster, for example by a hub named n12. So the
// tests of few nodes count only while those without a fault pass, and the first has no fault.
bool HuntSearch::may_need_all_nodes(const Trial& trial) const {
  return plan_.challenge && trial.test.nodes < plan_.nodes_most &&
         (plan_.has_fixed_node_count ||
          (trial.test.scenario.faults.empty() && trial.outcome.has_violation()));
}

void HuntSearch::continue_with_all_nodes() {
  plan_.has_fixed_node_count = true;
  trials_.cancel();
  sequence_.rewind();
}

void HuntSearch::note_fragile_pilot(const Trial& trial) {
  ++progress_.runs;
  progress_.rounds.is_fragile = true;
  progress_.why_unchecked = describe_fragile(trial.outcome);
  progress_.stopped.reset();
  if (!trial.outcome.folder.empty()) progress_.stopped = {trial.test, trial.outcome};
}

void HuntSearch::note_failure(Trial trial) {
  if (trial.outcome.never_began && trial.outcome.has_violation() && !broken_start_) {
    broken_start_ = {trial.test, trial.outcome, progress_.runs};
  }
  if (!smallest_ && progress_.never_began < progress_.runs) smallest_ = broken_start_;
  if (trial.outcome.kind != TestOutcome::Kind::failed) return;
  ++progress_.failed;
  const FailureKeys& keys = trial.outcome.failures;
  if (limits_.keep_going && distinct_.size() < distinct_failures_max &&
      !std::ranges::includes(distinct_keys_, keys)) {
    distinct_keys_.insert(keys.begin(), keys.end());
    distinct_.push_back({trial.test, trial.outcome, progress_.runs});
  }
  const HuntSize size = size_of(trial.test);
  if (smallest_ && size.weight() >= weight_of(smallest_->test)) return;
  progress_.smallest = size;
  smallest_ = {std::move(trial.test), std::move(trial.outcome), progress_.runs};
}

void HuntSearch::await_last_tests() {
  if (smallest_ && !limits_.keep_going) return;
  trials_.give_up_order();
  while (trials_.has_ended_test() && is_over()) take(trials_.next());
  const bool has_verdict = progress_.runs > progress_.undecided;
  const auto end = Trials::Clock::now() + limits_.last_tests;
  const auto awaits_test = [&] {
    const bool needs_all = !has_verdict || is_repeating_ || lacks_real_time_verdicts();
    return (needs_all ? trials_.pending() : trials_.pending_in_virtual_time()) > 0;
  };
  while (awaits_test() && !smallest_ && !trials_.must_stop() && is_over() &&
         Trials::Clock::now() < end) {
    take(trials_.next());
  }
}

// Some test is running at the moment of every interrupt. That alone says nothing about the nodes,
// unless no test has ended before.
void HuntSearch::stop_last_tests() {
  for (Trial& trial : trials_.stop_running_tests()) {
    if (trials_.is_interrupted() && trial.outcome.was_merely_stopped() && progress_.runs > 0) {
      continue;
    }
    take(std::move(trial));
  }
}

void HuntSearch::conclude() {
  const std::size_t unfinished = trials_.pending_in_virtual_time() + (is_repeating_ ? 1 : 0);
  progress_.runs += unfinished;
  progress_.undecided += unfinished;
  if (unfinished > 0 && progress_.why_undecided.empty()) progress_.why_undecided = still_running;
  progress_.has_used_all_tests = tests_max() && ended_ >= *tests_max();
  const std::string remedy(progress_.how_to_search_longer());
  progress_.gaps = coverage_.gaps(plan_, progress_);
  if (!progress_.why_unchecked.empty()) return;
  if (is_repeating_) {
    progress_.why_unchecked = "the test that left virtual time did not finish in real time";
  } else if (lacks_real_time_verdicts()) {
    progress_.why_unchecked =
        "only " + count_of(verdicts_in_real_time_, "test") + " passed in real time. " + remedy;
  } else if (is_slow_to_start() && progress_.long_tests == 0) {
    progress_.why_unchecked = "the cluster needs long tests, and none ended. " + remedy;
  }
}

// Some faults cannot be injected in real time, and sockets would be real there.
bool HuntSearch::leaves_virtual_time(const TestOutcome& outcome) const {
  return plan_.virtual_time && !plan_.sockets && !trials_.is_stopping() &&
         !outcome.why_real_time.empty() && outcome.kind != TestOutcome::Kind::failed &&
         std::ranges::none_of(plan_.faults, needs_virtual_time);
}

// The time that virtual time has wasted does not count against the search.
void HuntSearch::repeat_in_real_time(Trial trial) {
  progress_.why_real_time = trial.outcome.why_real_time;
  plan_.virtual_time = false;
  cancel_tests();
  sequence_.rewind();
  trials_.begin(HuntProgress::Phase::search);
  progress_.spent[static_cast<std::size_t>(HuntProgress::Phase::search)] = {};
  trials_.report();
  trial.test.time = HuntTime::usual;
  is_repeating_ = true;
  trials_.start({.test = std::move(trial.test), .tag = repeated_tag});
}

// In real time, a node that loops forever only stops replying, which Maelstrom accepts.
void HuntSearch::check_real_time_run(const Trial& trial) {
  if (trial.tag == repeated_tag) is_repeating_ = false;
  if (trial.outcome.kind == TestOutcome::Kind::passed) ++verdicts_in_real_time_;
  const std::vector<Remark>& remarks = trial.outcome.remarks;
  const auto silence = std::ranges::find(remarks, "fell-silent", &Remark::kind);
  if (silence != remarks.end() && progress_.why_unchecked.empty()) {
    progress_.why_unchecked = "in real time, " + silence->text;
  }
}

bool HuntSearch::lacks_real_time_verdicts() const {
  return !progress_.why_real_time.empty() &&
         verdicts_in_real_time_ < limits_.verdicts_in_real_time_min;
}

}  // namespace bruit::workbench

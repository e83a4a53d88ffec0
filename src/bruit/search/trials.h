// Trials: the running tests of a hunt, with its clock and its progress. The search, the probes, the
// shrinker and the reruns all run their tests through it.
//
// Outcomes are returned in the order in which their tests started. So the course of a hunt does not
// depend on the speed of the machine, or on how many tests run at once.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "bruit/search/hunt.h"
#include "bruit/search/routine_lines.h"
#include "bruit/search/test_jobs.h"

namespace bruit::workbench {

struct Trial {
  HuntCase test;
  TestOutcome outcome{};
  std::size_t tag = 0;  // chosen by whoever started it
  // It runs beside the others: it takes none of their places, and no outcome waits for its own.
  bool is_beside = false;
};

// A test that failed.
struct FailedTest {
  HuntCase test;
  TestOutcome outcome;
  std::uint64_t found_after = 0;

  // The test with the operations that it had, so that one can go and the others stay as they were.
  HuntCase listed() const;
};

class Trials {
 public:
  using Clock = std::chrono::steady_clock;

  // References outlive the object. `on_progress` may be empty.
  Trials(const HuntLimits& limits, TestJobs& jobs,
         const std::function<void(const HuntProgress&)>& on_progress)
      : limits_(limits), jobs_(jobs), on_progress_(on_progress), policy_(limits.policy) {}

  const HuntLimits& limits() const { return limits_; }
  const SearchPolicy& policy() const { return policy_; }
  const TestJobs& jobs() const { return jobs_; }
  HuntProgress& progress() { return progress_; }
  // The files that the nodes of any test so far have shared with other tests.
  const std::set<std::string>& shared_files() const { return shared_files_; }
  // Of the tests that next() has returned.
  const RoutineLines& routine_lines() const { return routine_lines_; }

  void start(Trial trial);
  // Returns the next outcome, or nothing if it does not come within a moment.
  std::optional<Trial> next();
  // Runs a test ahead of those that are pending, and waits for it. It counts as no run. Returns
  // nothing if the hunt must stop before its end.
  std::optional<TestOutcome> run_control(HuntCase test);
  // From now on, next() returns outcomes as they come. cancel() restores the order.
  void give_up_order() { is_ordered_ = false; }
  // Interrupts the tests in virtual time, and returns those that end within a moment. Such a test
  // ends quickly by itself unless its nodes are stuck or run away, and its files then show why.
  std::vector<Trial> stop_running_tests();
  // The first test that has failed or broken at its start, and that next() has not returned.
  std::optional<Trial> waiting_failure() const;
  // Drops all tests that next() has not returned.
  void cancel();

  // Tests that have not ended.
  std::size_t running(bool is_beside = false) const;
  // Tests that next() has not returned, and those of them in virtual time.
  std::size_t pending() const { return entries_.size(); }
  std::size_t pending_in_virtual_time() const;
  bool has_ended_test() const;
  // Whether stop_running_tests() was called since the last cancel().
  bool is_stopping() const { return is_stopping_; }

  void begin(HuntProgress::Phase phase);
  // Brings the times of the progress up to date, and reports it.
  void report();
  bool is_interrupted() const { return limits_.stop && limits_.stop(); }
  // Whether the hunt is interrupted, or has less than `margin` left until its deadline.
  bool must_stop(std::chrono::milliseconds margin = {}) const;

 private:
  struct Entry {
    Trial trial;
    std::uint64_t ticket = 0;
    bool has_ended = false;
    std::optional<std::string> warm_trace{};  // of the failure that this run must confirm
    bool is_control = false;
  };

  void launch(Entry& entry);
  void receive(TestJobs::Done done);
  std::optional<Trial> take_ready();
  void note_files(const TestRecord& record);
  void note_usual(const Trial& trial);
  void note_time();

  const HuntLimits& limits_;
  TestJobs& jobs_;
  const std::function<void(const HuntProgress&)>& on_progress_;
  SearchPolicy policy_;
  HuntProgress progress_;
  Clock::time_point noted_ = Clock::now();
  std::deque<Entry> entries_;
  std::uint64_t tickets_ = 0;
  bool is_ordered_ = true;
  bool is_stopping_ = false;  // The running tests were interrupted, so none starts again.
  // No failure may depend on warm starts. They end once a test differs without them.
  bool trusts_warm_starts_ = true;
  std::set<FailureKeys> cold_failures_;
  std::set<std::string> shared_files_;
  RoutineLines routine_lines_;
};

}  // namespace bruit::workbench

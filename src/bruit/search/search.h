// Search: runs the tests of a hunt until one fails, or until its time or its count is used up.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "bruit/search/controls.h"
#include "bruit/search/coverage.h"
#include "bruit/search/hunt_plan.h"
#include "bruit/search/test_sequence.h"
#include "bruit/search/trials.h"

namespace bruit::workbench {

class HuntSearch {
 public:
  // References outlive the object. It adds the time scale to `plan`, and may leave virtual time.
  HuntSearch(HuntPlan& plan, Trials& trials);

  // Returns the test that failed, or the smallest of them with `keep_going`. A further call
  // continues the search, and gives every test the full time to recover.
  std::optional<FailedTest> run();

  // The number of the first random test that it has not run.
  std::uint64_t drawn() const { return sequence_.drawn(); }
  // With `keep_going`: the first test of each of up to 20 failures.
  const std::vector<FailedTest>& distinct_failures() const { return distinct_; }
  const Controls& controls() const { return controls_; }

 private:
  bool is_hopeless() const;
  bool is_slow_to_start() const;
  bool is_over() const;
  std::optional<std::uint64_t> tests_max() const;
  bool has_tests_left() const;
  bool may_be_unready() const;
  bool needs_probe() const;
  void cancel_tests();
  void probe();
  void fill();
  bool has_room_for_real_threads() const;
  void take(std::optional<Trial> trial);
  bool may_need_all_nodes(const Trial& trial) const;
  void continue_with_all_nodes();
  void note_fragile_pilot(const Trial& trial);
  void note_failure(Trial trial);
  void await_last_tests();
  void stop_last_tests();
  void conclude();

  bool leaves_virtual_time(const TestOutcome& outcome) const;
  void repeat_in_real_time(Trial trial);
  void check_real_time_run(const Trial& trial);
  bool lacks_real_time_verdicts() const;

  HuntPlan& plan_;
  Trials& trials_;
  const HuntLimits& limits_;
  HuntProgress& progress_;
  TestSequence sequence_;
  SearchCoverage coverage_;
  Controls controls_{trials_};
  std::optional<FailedTest> smallest_;
  std::vector<FailedTest> distinct_;
  FailureKeys distinct_keys_;
  // It is a failure once another test has begun. Until then the command may just be wrong.
  std::optional<FailedTest> broken_start_;
  std::optional<Trial> cancelled_failure_;  // see cancel_tests()
  std::uint64_t ended_ = 0;                 // tests, without those of shrinking and reruns
  bool is_hurried_;                         // tests get the short time to recover
  bool has_probed_ = false;
  bool is_repeating_ = false;  // the test that virtual time could not run is running in real time
  std::uint64_t verdicts_in_real_time_ = 0;  // since the search left virtual time
};

}  // namespace bruit::workbench

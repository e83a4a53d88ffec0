// HuntShrinker: from a test that failed to smaller ones that fail in the same way. It runs a table
// of passes until none of them has a candidate left.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "bruit/search/hunt_plan.h"
#include "bruit/search/reruns.h"
#include "bruit/search/shrink_queue.h"
#include "bruit/search/trials.h"

namespace bruit::workbench {

class HuntShrinker {
 public:
  // References outlive the object. If the test stays large, it tries the random tests of `plan`
  // from number `next_drawn` on.
  HuntShrinker(const HuntPlan& plan, std::uint64_t next_drawn, Trials& trials,
               const FailedTest& found);

  // Returns what failed each time that it was tried, including `found`: the smallest first, and of
  // equals the tidiest.
  std::vector<FailedTest> run();

 private:
  using Tests = std::vector<HuntCase>;
  struct Pass;
  static std::span<const Pass> passes();

  // Each of these proposes the candidates of one pass.
  Tests cut_off();
  Tests earlier_crash();
  Tests shorter_series();
  Tests milder_faults();
  Tests earlier_check();
  Tests shorter_delay();
  Tests smaller_burst();
  Tests one_link();
  Tests plainer_disk_faults();
  Tests longer_disk_faults();
  Tests named_operations();
  Tests beginnings();
  Tests endings();
  Tests single_keys();
  Tests smaller_tests();
  Tests other_tests();

  // Returns whether the pass had a candidate.
  bool run_pass(const Pass& pass);
  bool is_over() const;
  std::size_t round_size() const;
  // Returns whether one of them has failed.
  bool try_out(Tests tests);

  const HuntPlan& plan_;
  std::uint64_t next_drawn_;
  Trials& trials_;
  const FailedTest& found_;
  Reruns reruns_;
  Trials::Clock::time_point began_ = Trials::Clock::now();
  std::uint64_t runs_before_;
  std::vector<FailedTest> failed_;  // in the order in which they were found
  HuntCase best_;
  std::uint32_t rounds_ = 0;  // in which several candidates ran together
  bool is_cut_off_ = false;   // `best_` has ended shortly after its failure from the start
  bool is_exhausted_ = true;  // The queue has no test that is smaller than `best_`.
  Tests guesses_;             // They are tried beside what the queue has.
  Tests tried_alone_;
  ShrinkQueue queue_;
};

}  // namespace bruit::workbench

// HuntShrinker: from a test that failed to smaller ones that fail in the same way.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "bruit/workbench/hunt/hunt_plan.h"
#include "bruit/workbench/hunt/reruns.h"
#include "bruit/workbench/hunt/shrink_queue.h"
#include "bruit/workbench/hunt/trials.h"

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
  void cut_off();
  bool take_first_failure(std::vector<HuntCase> tests);
  void simplify_disk_faults();
  bool is_over() const;
  std::size_t round_size() const;
  std::vector<HuntCase> candidates(std::uint32_t round);
  std::vector<HuntCase> other_tests();
  void try_out(std::vector<HuntCase> tests);

  const HuntPlan& plan_;
  std::uint64_t next_drawn_;
  Trials& trials_;
  const FailedTest& found_;
  Reruns reruns_;
  Trials::Clock::time_point began_ = Trials::Clock::now();
  std::uint64_t runs_before_;
  std::vector<FailedTest> failed_;  // in the order in which they were found
  HuntCase best_;
  bool is_cut_off_ = false;            // `best_` has ended shortly after its failure from the start
  std::vector<HuntCase> guesses_;      // They are tried beside what the queue has.
  std::vector<HuntCase> tried_alone_;  // by take_first_failure()
  ShrinkQueue queue_;
};

}  // namespace bruit::workbench

// TestSequence: the tests of a search, in their order. Random tests fill the places that aimed
// tests leave. The order depends only on the plan and on the outcomes of earlier tests, and not on
// how many tests run at once.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>

#include "bruit/workbench/hunt/hunt_plan.h"
#include "bruit/workbench/hunt/sync_cases.h"
#include "bruit/workbench/hunt/test_jobs.h"

namespace bruit::workbench {

class TestSequence {
 public:
  // `plan` outlives the object, and may change between calls.
  explicit TestSequence(const HuntPlan& plan) : plan_(plan) {}

  // Returns nothing while the next test depends on the outcome of a pilot.
  std::optional<HuntCase> next();
  // Call this with the outcomes of the tests in their order, except for those with real threads.
  void note_outcome(const HuntCase& test, const TestOutcome& outcome);
  // The tests without an outcome were cancelled, so they come next again. The random tests continue
  // with number `drawn_min` or later.
  void rewind(std::uint64_t drawn_min = 0);

  // How many random tests next() has returned.
  std::uint64_t drawn() const { return next_.drawn; }

 private:
  struct Position {
    std::uint64_t place = 0;
    std::uint64_t drawn = 0;
  };

  bool awaits_pilot() const;
  std::optional<HuntCase> aimed_test() const;
  void note_pilot(const HuntCase& pilot, const TestOutcome& outcome);

  const HuntPlan& plan_;
  Position next_;
  Position noted_;                // after the last test with an outcome
  std::deque<Position> pending_;  // after each test without one
  SyncGroups groups_;
  std::map<std::uint64_t, HuntCase> aimed_;  // by place, in the cycle of the last young pilot
};

}  // namespace bruit::workbench

// TestSequence: the tests of a search, in their order. It runs the table of stages.h round after
// round. The order depends only on the plan and on the outcomes of earlier tests, and not on how
// many tests run at once.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>

#include "bruit/search/hunt.h"
#include "bruit/search/stages.h"

namespace bruit::workbench {

class TestSequence {
 public:
  // `plan` outlives the object, and may change between calls.
  explicit TestSequence(const HuntPlan& plan);

  // Returns nothing while the next test depends on an outcome that is missing.
  std::optional<HuntCase> next();
  // Call this with the outcomes of the tests in their order, or in any order once the search is
  // over. Those with real threads may come at any time.
  void note_outcome(const HuntCase& test, const TestOutcome& outcome, HuntProgress& progress);
  // The tests without an outcome were cancelled, so they come next again. The random tests continue
  // with number `drawn_min` or later.
  void rewind(std::uint64_t drawn_min = 0);

  const SearchSubject& subject() const { return *state_.subject; }
  // How many random tests next() has returned.
  std::uint64_t drawn() const { return drawn_; }
  // Whether this outcome ends the search: a test that has never passed without faults says nothing
  // about faults.
  bool is_fragile(const HuntCase& test, const TestOutcome& outcome) const;
  // At most so many tests finish the first round. Nothing until its pilot has ended.
  std::optional<std::uint64_t> first_round_size() const { return first_round_size_; }

 private:
  struct Slot {
    const StageRow* row = nullptr;  // null for a random test that precedes one of another stage
    PlannedTest make;
    std::size_t turn = 0;
    bool is_awaited = true;   // It is false for a test that was left out or has real threads.
    std::uint64_t drawn = 0;  // after next() has returned it
  };

  bool awaits_outcome(const StageRow& row) const;
  // Plans the rows of the current round, as far as the outcomes allow that.
  void plan_round();
  void plan_row(const StageRow& row);
  void note_pilot(const HuntCase& pilot, const TestOutcome& outcome, RoundProgress& progress);
  void note_reach(RoundProgress& progress) const;
  void note_plans(HuntProgress& progress);

  SearchState state_;
  std::size_t next_row_ = 0;     // of the current round
  std::size_t interleaved_ = 0;  // random tests of the current round that precede others
  std::deque<Slot> slots_;       // from the first test without an outcome on
  std::size_t next_ = 0;         // in `slots_`
  std::uint64_t drawn_ = 0;
  std::uint64_t noted_drawn_ = 0;  // `drawn_` after the last test with an outcome
  std::array<std::uint64_t, search_stage_count> first_planned_{};  // as StageProgress::planned
  std::optional<std::uint64_t> first_round_size_;
  bool has_passed_pilot_;
};

}  // namespace bruit::workbench

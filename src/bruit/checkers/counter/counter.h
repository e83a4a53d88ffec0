// counter: is every final read the sum of all additions that happened, and any of those of which
// nobody knows whether they did?
// Source: Maelstrom 0.2.4, workload/pn_counter.clj, which g-counter shares.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "bruit/checkers/history/edn.h"
#include "bruit/checkers/history/history.h"
#include "bruit/checkers/validity.h"

namespace bruit::workbench {

// Integers, as closed intervals that ascend and neither overlap nor touch.
class IntegerSet {
 public:
  struct Interval {
    std::int64_t lower = 0;
    std::int64_t upper = 0;
    friend bool operator==(const Interval&, const Interval&) = default;
  };

  explicit IntegerSet(std::int64_t only) : intervals_{{only, only}} {}
  // Unites the set with itself, moved by `delta`. Sums must fit in 64 bits. Linear in the
  // intervals, of which the small deltas of a test leave few.
  void add_shifted(std::int64_t delta);
  bool contains(std::int64_t number) const;
  const std::vector<Interval>& intervals() const { return intervals_; }

 private:
  std::vector<Interval> intervals_;
};

struct CounterResult {
  // Each large addition of which nobody knows whether it happened may double the acceptable
  // intervals. A test adds small numbers and has a handful.
  static constexpr std::size_t intervals_max = 1'000'000;

  std::vector<std::size_t> errors;        // positions in History::ops of final reads
  std::vector<std::int64_t> final_reads;  // in the order of their completions
  IntegerSet acceptable{0};
  std::uint64_t unknown = 0;  // additions of which nobody knows whether they happened

  Validity validity() const { return errors.empty() ? Validity::valid : Validity::invalid; }
};

// Looks at the operations :add and :read; final reads are those with :final? true. An addition that
// never completed may have happened. Throws std::invalid_argument if an addition or what a read
// returned is not an integer, if additions together are too large for 64 bits, or if there are more
// than intervals_max intervals.
CounterResult check_counter(const History& history);

// {:valid? .. :errors ({..}) or nil, :final-reads (..) :acceptable ([lower upper] ..)}
Edn to_edn(const CounterResult& result, const History& history);

}  // namespace bruit::workbench

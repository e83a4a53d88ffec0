// SearchSubject: what a search must know of the thing that it tests. Nodes and servers differ from
// applications in their pilots, in the shape of a round, and in how a test checks their recovery
// from a fault.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>

#include "bruit/basics/random.h"
#include "bruit/search/aims/pilot.h"
#include "bruit/search/hunt_plan.h"

namespace bruit::workbench {

// draw_case() uses the streams from zero up.
inline constexpr std::uint64_t first_aimed_stream = std::uint64_t{1} << 40U;
inline constexpr std::uint64_t aimed_seeds = 1'000'000;

// Adapts the load of one test to a fault that is being added. Call the functions in their order.
class Recovery {
 public:
  virtual ~Recovery() = default;
  // The load goes on until `to`, and no longer as in the pilot after that.
  virtual void load_during(Duration from, Duration to) = 0;
  // Adds load for the time after a fault, and returns when a further crash can show what that load
  // has left. The first follows a crash, and the second a disk fault, after which a program may
  // exit.
  virtual Duration load_after_crash(Duration restarted) = 0;
  virtual Duration load_after_disk_fault(Duration end) = 0;
  // Completes the test, whose last fault ends at `end`.
  virtual void check(Duration end) = 0;
};

// How a round divides its tests among the stages (stages.h).
struct RoundShape {
  enum class Order : std::uint8_t {
    rows,   // as in the table of stages
    lanes,  // The lanes take turns, so that a short search samples each.
    kinds   // by the kind of the fault, from the mildest
  };

  Order order = Order::rows;
  // The round strikes each site of its own pilot, and is then a complete search. Otherwise the
  // sites of all pilots take turns in a few tests of each round.
  bool is_exhaustive = false;
  std::size_t filled_size = 0;  // Random tests fill the round up to this size.
  std::size_t interleaved = 0;  // So many of its other tests follow a random test each.
  // Faults at uniform moments fill the round up to this many strikes. It has none if this is zero.
  std::size_t strikes_min = 0;
  std::uint64_t first_round_with_killed_syncs = 0;
  bool has_late_opening = false;  // The first opening may belong to a later round.
  // If it is not set, the second faults get a share of the first ones.
  std::optional<std::size_t> second_faults{};
};

class SearchSubject {
 public:
  // `plan` outlives the object, and may change between calls.
  explicit SearchSubject(const HuntPlan& plan) : plan_(plan) {}
  virtual ~SearchSubject() = default;

  const HuntPlan& plan() const { return plan_; }

  virtual RoundShape round_shape() const = 0;
  // Whether its tests depend on what time_scale.h measures.
  virtual bool needs_time_scale() const = 0;

  virtual bool has_pilots() const = 0;
  virtual bool has_aged_pilots() const = 0;
  // The argument of draw_pilot() in this round.
  virtual std::uint64_t pilot_number(std::uint64_t round) const = 0;
  // Whether stages other than the opening may strike the run of this pilot.
  virtual bool is_target(const HuntCase& pilot) const = 0;
  // Each is a function of its arguments. The second has a run like that which `aim` came from.
  virtual HuntCase draw_pilot(std::uint64_t number) const = 0;
  virtual HuntCase draw_pilot_for(const Aim& aim, std::uint64_t number) const = 0;
  // Whether the outcome of a pilot shows only that the user's test is fragile, instead of a bug.
  virtual bool is_fragile(const TestOutcome& pilot) const = 0;
  virtual Pilot survey(const HuntCase& pilot, const Observations& seen) const = 0;
  // The run that the opening strikes. `latest` is the survey of that run, if it has passed.
  virtual std::optional<Pilot> pilot_of_opening(const Pilot* latest, std::uint64_t round) const = 0;

  // `test` repeats `pilot`, and will have a fault on `host`. The references outlive the result.
  virtual std::unique_ptr<Recovery> recovery(const Pilot& pilot, HuntCase& test, std::uint32_t host,
                                             Random& random) const = 0;
  // A test of the check itself, which must fail although `pilot` has passed.
  virtual std::optional<HuntCase> blind_test(const HuntCase& pilot) const = 0;

 private:
  const HuntPlan& plan_;
};

std::unique_ptr<SearchSubject> make_subject(const HuntPlan& plan);

}  // namespace bruit::workbench

// FaultGenerator: draws every kind of fault, for short and long tests alike.
//
// It draws what published nodes were seen to get wrong: a message that is lost, doubled or held
// beyond a retry; a node cut off, for a while or until the end; one that is frozen for longer than
// its peers wait; one that is killed, or two at once, and back at once or later.
//
// Which message comes first follows from the latencies. So that any may, a link is slower than the
// others from a drawn moment on, or a few messages are: priorities that change at a few points, as
// in probabilistic concurrency testing (Burckhardt and others 2010).
#pragma once

#include <cstdint>
#include <initializer_list>
#include <iterator>
#include <span>
#include <vector>

#include "bruit/basics/random.h"
#include "bruit/search/hunt_case.h"
#include "bruit/search/hunt_plan.h"

namespace bruit::workbench {

// A random element of a list that is not empty.
template <typename List>
auto pick_from(Random& random, const List& items) {
  return std::data(items)[random.below(std::size(items))];
}
template <typename Item>
Item pick_from(Random& random, std::initializer_list<Item> items) {
  return items.begin()[random.below(items.size())];
}

// Rounded to milliseconds, because people read the times of a schedule.
Duration share_of(Duration whole, double share);

// A part of a long test.
struct FaultPhase {
  Duration begin{};
  Duration length{};
  std::vector<std::uint32_t> order{};  // all nodes; the first is on the smaller side of `division`
  Links division{};                    // empty if the test has neither `cut` nor `hold`
};

// The kinds of the plan that can affect `test`, which has its cluster and its kind of time.
std::vector<FaultKind> applicable_faults(const HuntPlan& plan, const HuntCase& test);

// Whether it is a crash or a state of a disk.
bool strikes_disk(FaultKind kind);
// The kinds of the plan that are a kill or a power cut.
std::vector<FaultKind> crash_kinds_of(const HuntPlan& plan);
// A crash of that kind, or a stop. A power cut may also have the other form that the plan allows.
Kill draw_crash(const HuntPlan& plan, FaultKind kind, Random& random);

class FaultGenerator {
 public:
  // References outlive the object. `test` has its cluster and its kind of time. Only a short test
  // has its load already, which a fault may change.
  FaultGenerator(const HuntPlan& plan, HuntCase& test, Random& random, bool allows_long_outage)
      : plan_(plan), test_(test), random_(random), allows_long_outage_(allows_long_outage) {}

  // Appends a fault and its end, unless the test cannot have that kind. `phase` is set if the test
  // is long and the kind occurs in phases. The caller sorts the faults by time.
  void add(FaultKind kind, const FaultPhase* phase = nullptr);

 private:
  template <typename Item>
  Item pick(std::initializer_list<Item> items) {
    return pick_from(random_, items);
  }
  bool is_long() const { return test_.time_scale.has_value(); }
  // With sockets there are only packets, and in a long test one message seldom matters.
  bool names_messages() const { return !is_long() && !plan_.sockets; }
  void put(Duration at, Fault fault);
  Duration draw_time();
  Duration draw_later_time();
  std::uint32_t draw_node();
  Links draw_link();
  NthMessage draw_message();

  void lose();
  void duplicate();
  void hold(const FaultPhase* phase);
  void cut(const FaultPhase* phase);
  void partition();
  void draw_from(const FaultRow& row, const FaultPhase* phase);
  void reorder();
  void disturb_clock(FaultKind kind, const FaultPhase* phase);
  void put_crash(Duration at, FaultKind kind, std::uint32_t node);
  void break_disk(const FaultRow& row, const FaultPhase* phase);
  void crash_once(FaultKind kind);
  void crash_often(FaultKind kind, const FaultPhase& phase);

  const HuntPlan& plan_;
  HuntCase& test_;
  Random& random_;
  bool allows_long_outage_;
};

}  // namespace bruit::workbench

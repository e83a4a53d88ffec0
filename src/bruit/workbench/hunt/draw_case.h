// draw_case: small tests of a kind that has broken programs before.
//
// Small ones come first: one in four has no faults, the others have one, and later up to three.
// What is drawn is what published nodes were seen to get wrong: a message that is lost, doubled or
// held beyond a retry; a node cut off, for a while or until the end; one that is frozen for longer
// than its peers wait; one that is killed, or two at once, and back at once or later.
//
// Which message comes first follows from the latencies. So that any may, a link is slower than the
// others from a drawn moment on, or a few messages are: priorities that change at a few points, as
// in probabilistic concurrency testing (Burckhardt and others 2010).
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "bruit/workbench/hunt/hunt_case.h"

namespace bruit::workbench {

// As the explorer calls them, where it has them.
enum class HuntFault : std::uint8_t {
  loss,
  doubled,
  hold,
  cut,
  freeze,
  kill,
  slow,
  order,
  clock_offset,
  drift,
  clock_step,
  power_cut,
  preempt
};

inline constexpr std::array all_hunt_faults{
    HuntFault::loss,         HuntFault::doubled, HuntFault::hold,       HuntFault::cut,
    HuntFault::freeze,       HuntFault::kill,    HuntFault::slow,       HuntFault::order,
    HuntFault::clock_offset, HuntFault::drift,   HuntFault::clock_step, HuntFault::power_cut,
    HuntFault::preempt};

// These need programs in virtual time.
constexpr bool needs_virtual_time(HuntFault fault) { return fault >= HuntFault::clock_offset; }
constexpr bool is_clock_fault(HuntFault fault) {
  return needs_virtual_time(fault) && fault <= HuntFault::clock_step;
}

// In virtual time, one test in so many runs with real threads instead.
inline constexpr std::uint64_t real_threads_every = 25;

// "loss", "double", "hold", "cut", "freeze", "kill", "slow", "order", "clock-offset", "drift",
// "clock-step", "power-cut", "preempt".
std::string_view to_string(HuntFault fault);
// Also accepts the synonyms of fault_words.h, and "partition" for "cut".
std::optional<HuntFault> parse_hunt_fault(std::string_view name);

// What time_scale.h has measured.
struct TimeScale {
  Duration start{};  // until the first operation succeeds
  Duration unit{};   // the longer of that and the recovery from the loss of a node
  bool follows_inconclusive_test = false;

  // Whether short tests mostly end before the cluster has recovered from a fault.
  bool is_slow() const { return unit > std::chrono::milliseconds(250); }
  // Whether they would end before it is ready, or have done so.
  bool needs_warm_up() const {
    if (follows_inconclusive_test && start > std::chrono::milliseconds(20)) return true;
    return is_slow() && start > std::chrono::milliseconds(100);
  }
};

struct HuntPlan {
  Workload workload = Workload::broadcast;
  std::vector<HuntFault> faults;  // those that may be drawn
  std::uint32_t nodes_most = 3;   // at least 1
  std::uint64_t seed = 0;
  // If set, every test has the nodes, clients and latency of these options, and a cut is one of
  // Maelstrom's partitions.
  std::optional<TestOptions> challenge{};
  bool has_fixed_node_count = false;  // every test has `nodes_most` nodes
  // Programs run in virtual time, where some tests have an outage of up to a minute.
  bool virtual_time = false;
  // Once this is known, some tests in virtual time are long ones (draw_long_case.h).
  std::optional<TimeScale> time_scale{};
  std::uint32_t long_test_nodes_max = 5;
  // The nodes talk through sockets. All tests run in virtual time, and faults befall all packets of
  // a link instead of single messages.
  bool sockets = false;
};

// Returns a plan that stays within a challenge such as "5c": its workload, cluster and faults. The
// name must be that of a single challenge.
HuntPlan plan_for_challenge(std::string_view name, std::uint64_t seed);

// Test number `number` of a hunt: a function of its arguments.
HuntCase draw_case(const HuntPlan& plan, std::uint64_t number);

}  // namespace bruit::workbench

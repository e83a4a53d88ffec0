// FaultState: what is broken now, by the faults so far.
//
// Nobody else keeps books of that. The engine has one: the nemesis tells it each fault, and the
// network obeys its conditions. Checkers and pages feed another with the faults that they hear of.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "bruit/basics/disk_state.h"
#include "bruit/workbench/faults/scenario.h"
#include "bruit/workbench/network/conditions.h"
#include "bruit/workbench/options/test_options.h"

namespace bruit::workbench {

class FaultState {
 public:
  struct Node {
    bool dead = false;
    bool frozen = false;          // paused or suspended, and alive
    bool wiped = false;           // its journal, since it began
    std::int64_t clock_rate = 0;  // as in SetClockRate
    DiskState disk{};
    bool leaving = false;     // and alive
    bool join_waits = false;  // for the leaving member to stop
    bool has_left = false;    // and is dead
    bool has_snapshot = false;
    bool may_be_stopping =
        false;  // It counts as dead since a stop, but may still be shutting down.
  };

  explicit FaultState(const TestOptions& options);
  // `usual_latency` is that of all links without faults.
  FaultState(std::uint32_t node_count, const LatencyModel& usual_latency);

  // The fault happens now; times do not descend. False if its node is not as it would have to be:
  // the dead can be neither killed nor frozen, and only they restart. A kill does end a stop.
  bool apply(const Fault& fault, Time now);
  // Ends a stall whose time is over, and returns it. Nothing if there is none.
  std::optional<StallLinks> end_stall(Time now);
  // Ends them all. A journal that is wiped stays so, and a member that is leaving goes on with it.
  void end_all();

  const Conditions& conditions() const { return conditions_; }
  const std::vector<Node>& nodes() const { return nodes_; }
  std::optional<PartitionShape> partition() const { return partition_; }

  // Whether what the fault brought about is still so; of several links, on any of them.
  bool is_in_force(const Fault& fault) const;
  // Any fault, of those too that cut nothing off. A wiped journal is none.
  bool is_faulty() const;
  // Some node is cut off from another, for a while at least, dead or frozen.
  bool is_broken() const;

  // Live nodes, not frozen, in groups: two are in one if there is a way between them on which every
  // link works in both directions. Each group ascends, and so do their first members. Quadratic in
  // the number of nodes.
  std::vector<std::vector<std::uint32_t>> components() const;
  // Whether the fault might change them, and what is_broken() says.
  bool concerns_components(const Fault& fault) const;

 private:
  void apply_to_programs(const Fault& fault);
  static bool join(Node& node);
  // The node's process, if it has one, is replaced by a running one with another disk.
  static void replace_process(Node& node);
  bool connected(std::uint32_t a, std::uint32_t b) const;

  LatencyModel usual_latency_;
  std::uint32_t usual_capacity_ = 0;
  Conditions conditions_;
  std::vector<Node> nodes_;
  std::optional<PartitionShape> partition_;
  std::vector<NthMessage> held_;
  std::vector<Fault> of_programs_;  // those in force, at most one of each kind and node
};

}  // namespace bruit::workbench

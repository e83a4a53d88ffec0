// Outages: when the test itself had a node down, and what that explains.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "bruit/checkers/history/cluster.h"
#include "bruit/checkers/history/history.h"
#include "bruit/core/time.h"
#include "bruit/workbench/faults/fault_stretches.h"

namespace bruit::workbench {

// The nemesis killed or froze a node. What a killed one listed before, it may have forgotten.
struct Outage {
  std::uint32_t node = 0;
  bool killed = false;  // else frozen
  Duration from{};      // since the load began
  Duration to{};        // until it could answer again
  // The node was down at some time in between.
  bool overlaps(std::uint32_t other, Duration begun, Duration ended) const {
    return node == other && from <= ended && begun <= to;
  }
};

struct Outages {
  std::vector<Outage> of_nodes;  // by their beginning
  // A node could not write its journal, since its disk was full, slow or wiped, and so had to
  // refuse what clients wanted to write.
  std::vector<Outage> of_disks;
};

// Those that the faults brought about. `begun` is when the load began.
Outages outages_of(const FaultStretches& faults, Time begun);

// Whether the test itself kept nodes apart, from each other or from services, or broke a disk, at
// some time from `begun` to `ended` or not long before. A node then owes nobody an answer.
bool were_apart(const FaultStretches& faults, Time begun, Time ended);

// Whether every operation of the kind `f` waited in vain for a node that was down meanwhile, or was
// asked of one that could not write: then that none succeeded says nothing about the nodes. False
// if there was none.
bool explain_failures(const Outages& outages, std::string_view f, const History& history,
                      const Cluster& cluster);

}  // namespace bruit::workbench

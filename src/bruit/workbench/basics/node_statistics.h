// NodeStatistics: what strategies counted in a run.
#pragma once

#include <algorithm>
#include <cstddef>
#include <vector>

#include "bruit/core/strategy.h"

namespace bruit::workbench {

inline void add(core::Counters& sum, const core::Counters& more) {
  sum.sent += more.sent;
  sum.retried += more.retried;
  sum.duplicates += more.duplicates;
  sum.unexpected += more.unexpected;
  sum.refused += more.refused;
  sum.pushed_back += more.pushed_back;
}

// How large the logs of nodes with a limited retention were.
struct LogStatistics {
  struct Extent {
    std::size_t bytes = 0;
    core::Duration age{};  // of the oldest entry

    void raise_to(const Extent& other) {
      bytes = std::max(bytes, other.bytes);
      age = std::max(age, other.age);
    }
  };
  Extent peak;    // while a node had no unconfirmed value of its own, which it must keep
  Extent latest;  // after the last call of a strategy

  // To be called after each call of one node's strategy.
  void observe(const core::Strategy& strategy, core::Time now) {
    const core::Status status = strategy.status(now);
    latest = {status.retained_bytes, status.oldest_age};
    if (strategy.unreplicated_bytes() == 0) peak.raise_to(latest);
  }
  void merge(const LogStatistics& other) {
    peak.raise_to(other.peak);
    latest.raise_to(other.latest);
  }
};

// The roster of a running member of an open cluster. The `index` of an id is the member's node.
struct RosterView {
  core::NodeId self;
  bool is_leaving = false;
  std::vector<core::NodeId> members;  // by rank
};

// Sums and maxima over all nodes and incarnations.
struct NodeStatistics {
  core::Counters counters;
  std::size_t pending_now = 0;    // Strategy::pending(), all nodes together
  std::size_t pending_worst = 0;  // of a single node, at any time
  LogStatistics log{};
  std::vector<RosterView> rosters{};  // empty for a fixed list of members
};

}  // namespace bruit::workbench

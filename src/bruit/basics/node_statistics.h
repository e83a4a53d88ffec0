// NodeStatistics: what strategies counted in a run.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <vector>

#include "bruit/core/retention.h"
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
    observe(strategy.status(now), strategy.unreplicated_bytes());
  }
  void observe(const core::Status& status, std::size_t unreplicated_bytes) {
    latest = {status.retained_bytes, status.oldest_age};
    if (unreplicated_bytes == 0) peak.raise_to(latest);
  }
  void merge(const LogStatistics& other) {
    peak.raise_to(other.peak);
    latest.raise_to(other.latest);
  }
};

// The logs of the members that one node of an open cluster has run, and their limits.
struct MemberLogs {
  core::Retention retention;
  LogStatistics log;
};

// The roster of a running member of an open cluster.
struct RosterView {
  std::uint32_t node = 0;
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
  // These two are empty for a fixed list of members. They leave `log` empty otherwise.
  std::vector<RosterView> rosters{};
  std::vector<MemberLogs> member_logs{};
};

}  // namespace bruit::workbench

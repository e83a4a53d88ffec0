// Links: decides when a member probes its neighbours in the tree (M4).
//
// Invariant: while a neighbour may lack something that the member counts, a timer runs that ends in
// a probe.
#pragma once

#include <cstdint>
#include <map>
#include <span>
#include <vector>

#include "bruit/core/keys/counts.h"
#include "bruit/core/keys/timing.h"

namespace bruit::core::keys {

class Links {
 public:
  struct Due {
    NodeId peer;
    std::vector<Count> counts;  // for Probe::counts
    bool is_silent;             // the peer has not replied to the previous probe
  };

  // `counts` outlives the links.
  explicit Links(const Counts& counts) : counts_(counts) {}

  void assign(std::span<const NodeId> neighbours);
  const std::vector<NodeId>& neighbours() const { return neighbours_; }
  // Messages to the peer may have been lost. Returns false if it is not a neighbour.
  bool reset(NodeId peer);
  void on_receipt(NodeId peer, std::uint64_t covered);

  // Appends the probes that are due, and returns when it must be called next.
  Time tick(Time now, std::vector<Due>& due);

 private:
  struct Link {
    std::uint64_t covered = 0;  // the peer has all that the member had at this revision
    Time probe_at = Time::max();
    Duration interval = timing::probe_interval_first;
    bool awaits_receipt = false;
  };

  const Counts& counts_;
  std::vector<NodeId> neighbours_;
  std::map<NodeId, Link> links_;  // of exactly those
};

}  // namespace bruit::core::keys

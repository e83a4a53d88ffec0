// Links: decides when a member probes its neighbours in the tree (M4), and how many updates it may
// send them (M3).
//
// Invariant: while a neighbour may lack something that the member counts, a timer runs that ends in
// a probe.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <span>
#include <vector>

#include "bruit/core/keys/counts.h"
#include "bruit/core/keys/options.h"
#include "bruit/core/keys/timing.h"

namespace bruit::core::keys {

class Links {
 public:
  struct Due {
    NodeId peer;
    std::vector<Step> counts;  // for Probe::counts
    bool is_silent;            // the peer has not replied to the previous probe
  };

  // `counts` and `options` outlive the links.
  Links(const Counts& counts, const Options& options) : counts_(counts), options_(options) {}

  void assign(std::span<const NodeId> neighbours);
  const std::vector<NodeId>& neighbours() const { return neighbours_; }
  // Messages to the peer may have been lost. Returns false if it is not a neighbour.
  bool reset(NodeId peer);
  void on_receipt(NodeId peer, std::uint64_t covered);
  // Returns whether a message of updates may go to the neighbour, and counts it if so.
  bool admit_updates(NodeId neighbour, std::size_t bytes);

  // Starts the timers, and returns when take_due() must be called.
  Time schedule(Time now);
  // Returns the probes to send now. They follow the updates, so the caller flushes those first.
  std::vector<Due> take_due(Time now);

 private:
  struct Sent {
    std::uint64_t revision;  // that includes the updates
    std::size_t bytes;
  };
  struct Link {
    std::uint64_t covered = 0;  // the peer has all that the member had at this revision
    Time probe_at = Time::max();
    Duration interval = timing::probe_interval_first;
    bool awaits_receipt = false;

    std::deque<Sent> unconfirmed{};  // the messages of updates that no receipt covers
    std::size_t unconfirmed_bytes = 0;
    std::size_t unprobed_bytes = 0;  // since the latest probe; all, when it begins to withhold
    bool has_withheld = false;       // since the latest receipt that covered anything
  };

  bool may_lack(const Link& link) const {
    return link.covered != counts_.revision() && !counts_.all().empty();
  }

  const Counts& counts_;
  const Options& options_;
  std::vector<NodeId> neighbours_;
  std::map<NodeId, Link> links_;  // of exactly those
};

}  // namespace bruit::core::keys

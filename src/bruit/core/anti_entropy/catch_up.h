// CatchUp: requests what peers are known to have beyond this node's rows, from one peer at a time
// and only while that makes progress (R3). If it gives up, the next sweep starts it again.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>
#include <set>
#include <vector>

#include "bruit/core/anti_entropy/summary.h"

namespace bruit::core::anti_entropy {

class CatchUp {
 public:
  // A request for some origins, or else for a range.
  struct Step {
    NodeId peer;
    std::set<Origin> origins{};
    Range range{};
  };

  // `store` outlives it.
  CatchUp(const Store& store, std::size_t message_size_max);

  // Follows the merging of the message. `has_advanced`: a count has risen by that.
  void on_message(NodeId from, const Exchange& message, bool has_advanced, Time now);
  // Stops waiting for a reply that is overdue. It can still arrive, and then counts.
  void expire(Time now);
  // A slow message of the peer is arriving, so its reply is not overdue.
  void on_progress(NodeId peer, Time now) {
    if (waiting_for_ == peer) deadline_ = std::max(deadline_, now + timing::catch_up_step);
  }
  // Returns the request to send now, if one is due.
  std::optional<Step> next_step(const Summary& summary, Time now);
  // Forgets the peers that have not replied in time.
  void forget_silent_peers();

  bool is_waiting() const { return waiting_for_.has_value(); }
  Time deadline() const { return is_waiting() ? deadline_ : timing::never; }
  // The sizes of the first reply of an exchange, and of the replies of a catch-up.
  std::size_t first_window() const { return first_window_; }
  std::size_t window() const { return window_; }

 private:
  // A peer that has, or may have, more than this node.
  struct Lead {
    NodeId peer;
    std::map<Origin, std::uint64_t> counts{};  // the peer's, where they were higher
    std::deque<Range> ranges{};                // still to be compared, ascending
    bool lists_everything = false;
    bool is_due = false;    // the peer has shown this since the latest request to it
    bool is_heard = false;  // since the latest request to any peer

    // The latest request, until its reply, and this node's counts of what that was to bring.
    std::optional<Time> requested_at{};
    std::map<Origin, std::uint64_t> requested{};

    // If a pass over the ranges had to leave out entries and has brought others, which may be what
    // those waited for, another pass follows.
    bool was_blocked = false, has_advanced = false;

    bool has_work() const { return !counts.empty() || !ranges.empty(); }
  };

  void adapt_window(const Exchange& reply, Time now);
  static void learn(Lead& lead, const Exchange& message, Lack lack);
  void end_request(Lead& lead, const Exchange& reply, bool has_advanced);
  bool drop_blocked(Lead& lead, const Exchange& reply) const;
  void review(Lead& lead) const;
  Step start_step(Lead& lead, const Summary& summary, Time now);

  const Store& store_;
  std::vector<Lead> leads_;  // at most one per peer; the last is served first
  std::optional<NodeId> waiting_for_;
  Time deadline_{};
  std::size_t first_window_, window_, window_max_;  // in bytes
  Duration patience_ = timing::catch_up_step;
};

}  // namespace bruit::core::anti_entropy

// LogTargets: the values that a member must hold before it is ready (M11 of keys/replica.h).
//
// When a member that has just started has all keys of a peer, it asks for that peer's version
// vector. The reply fixes the *target*, so a busy topic cannot postpone readiness. The member has
// *caught up* with the peer when it has delivered those values, or has reported a gap for them.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <vector>

#include "bruit/core/member/position.h"
#include "bruit/core/roster/node.h"
#include "bruit/core/strategies/rounds/messages.h"

namespace bruit::core {

class LogTargets {
 public:
  struct Reached {
    NodeId peer;
    bool was_ready;  // when the target was fixed
  };

  // `node` outlives it.
  explicit LogTargets(const roster::Node& node) : node_(node) {}

  // This member has all keys that the peer had when it was ready, or was not.
  void on_covered(NodeId peer, bool is_ready, Time now);
  // Follows the merging of the message. Returns false if the peer has lost a part of the target or
  // was reverted, in which case the member must cover it again.
  bool on_exchange(NodeId peer, const rounds::Exchange& message, Time now);
  // The peer may have restarted, so its next reply need not come from the process that was ready.
  void on_reconnected(NodeId peer);
  void clear() {
    targets_.clear();
    caught_up_.clear();
    peer_clocks_.clear();
  }

  std::vector<Reached> take_reached();
  // Returns the peers to which a request is due.
  std::vector<NodeId> take_due(Time now);
  Time next_settle() const;
  std::vector<NodeId> peers() const;
  // The most values that the member lacks of any target.
  std::uint64_t lacking() const;

 private:
  struct Target {
    bool was_ready = false;
    Time since{};  // Only the reply to a request from this time on counts.
    // The peer has reached this time on its own clock before `since`, so no reply that counts is
    // older unless the peer has lost its state.
    Time peer_clock = Time::min();
    Time ask_at{};
    bool is_asked = false;
    std::optional<Time> unanswered_since{};
    std::optional<std::vector<roster::Prefix>> values{};
  };

  std::optional<NodeId> choose_ready_peer(Time now);
  const anti_entropy::Store& log() const { return node_.rounds().replica().store(); }

  const roster::Node& node_;
  std::map<NodeId, Target> targets_;
  std::set<NodeId> caught_up_;          // with peers that were not ready
  std::map<NodeId, Time> peer_clocks_;  // the latest `sent_at` of each peer's exchanges
  NodeId chosen_{};
};

}  // namespace bruit::core

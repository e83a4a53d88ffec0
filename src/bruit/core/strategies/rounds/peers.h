// Peers: failure detection and the choice of the hub, rules P1 to P9 of rounds.h.
//
// It decides to whom the node sends requests; the kernel sends them.
#pragma once

#include <algorithm>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "bruit/core/ranking.h"
#include "bruit/core/strategies/rounds/layout.h"
#include "bruit/core/strategies/rounds/messages.h"
#include "bruit/core/strategies/rounds/outage_filter.h"
#include "bruit/core/strategies/rounds/planner.h"
#include "bruit/core/strategies/rounds/round_trips.h"

namespace bruit::core::rounds {

// Only Peers changes a Peer. Other classes read it, and report events to Peers.
struct Peer {
  // P1. A missed reply moves the peer one step down, and any reply makes it trusted.
  enum class Health : std::uint8_t {
    trusted,
    doubted,  // it becomes suspected when `reply_due` passes
    suspected,
  };
  enum class Role : std::uint8_t {
    independent,
    presumed_follower,  // by the layout, until it reports its hub
    follower,           // it reported this node as its hub
  };
  enum class Replies : std::uint8_t {
    small,
    bulk,  // a catch-up, whose replies may take long
  };
  enum class Gather : std::uint8_t {
    confirmed,
    awaits_scatter,  // it sends a request if the next scatter does not arrive
  };

  RoundTrip round_trip;
  Duration sample{};            // the RTT that its latest message measured
  std::optional<Time> stamp{};  // `sent_at` of its latest message, to be echoed
  Time stamp_arrived{};
  std::optional<Time> highest_stamp{};
  std::optional<NodeId> hub{};  // as it last reported
  Role role = Role::independent;

  // Two timers that end in a request. Only the reply to the latest request clears the first. Only
  // proof that the peer has this node's entries, or will ask for them, clears the second.
  Time reply_due = timing::never;
  Time agreement_due = timing::never;
  std::optional<Time> requested_at{};
  Health health = Health::trusted;
  Replies replies = Replies::small;
  Gather gather = Gather::confirmed;
  Time awaited_since{};  // while `reply_due` runs: when the request that started it was sent
  OutageFilter outages{};
  bool has_requested = false;  // since it last changed its hub or was suspected

  bool is_suspected() const { return health == Health::suspected; }
  bool follows() const { return role != Role::independent; }
  bool is_served() const { return follows() && !is_suspected(); }
  bool sends_bulk() const { return replies == Replies::bulk; }
  bool awaits_scatter() const { return gather == Gather::awaits_scatter; }
};

class Peers {
 public:
  // Soft state: any contents are safe. Tests overwrite it.
  struct State {
    std::map<NodeId, Peer> peers;  // only those that the node has talked to
    NodeId hub;
    std::vector<NodeId> skipped;      // suspected candidates that come before the hub
    std::vector<NodeId> unreachable;  // what the hub reports; at a root, what it reports
    std::vector<NodeId> targets;      // of the search
    Time search_began{};
    Time search_at = timing::never;
    std::uint64_t search_turn = 0;
    std::optional<NodeId> bridge;
    Time news_at{};
    Duration patience{};  // the minimum timeout, from the latest RTT to any peer
    bool has_followers = false;
    bool is_changed = false;  // settle() has work to do
    Duration delay{};         // P8: the latest RTT to any peer with a margin, and without a limit
    Time delay_seen_at{};     // when the message that measured it arrived
  };

  // `options` and `members` outlive it. `seed` spreads the searches of different nodes.
  Peers(const RoundsOptions& options, const Ranking& members, std::uint64_t seed, Time start);
  void on_new_members();
  // Forgets all peers, after this node has taken another id.
  void reset();

  const State& state() const { return state_; }
  State& soft_state() { return state_; }  // for tests
  NodeId self() const { return members_.self(); }
  NodeId hub() const { return state_.hub; }
  bool is_root() const { return state_.hub == self(); }
  const Peer& at(NodeId node) { return entry(node); }
  Layout layout() const { return {members_.count(), options_.fan_out}; }
  // The slowest hop that this node's rounds use.
  Hop hop() const;
  Duration timeout(const Peer& peer) const;
  // Whether this node became a root by failover, and has yet to hear whether the peer follows it.
  // It then sends no further scatter to that peer. A stall of the whole network makes every node
  // such a root, and their scatters would leave a backlog that is quadratic in the nodes.
  bool is_recruiting(const Peer& peer) const;
  // Whether the peer is a root that this node's hub cannot reach, and polls this node (P7).
  bool is_bridge_for(NodeId node, const Peer& peer) const;
  // Whether a peer may lack entries of this node, as far as the timers show.
  bool is_unsettled() const;

  Header header_for(NodeId to, Time now);
  void on_message(NodeId from, const Header& header, Time now);
  void on_exchange(NodeId from, const anti_entropy::Exchange& exchange, Time now);
  void on_request_sent(NodeId to, Time now);
  void on_unreachable(const Shared<std::vector<NodeId>>& reported);
  void on_news(Time now);
  // A gather of a served peer has brought new entries; a scatter or an exchange has confirmed it.
  void on_new_gather(NodeId from) { entry(from).gather = Peer::Gather::awaits_scatter; }
  void on_gather_confirmed(NodeId to) { entry(to).gather = Peer::Gather::confirmed; }
  // Has a request sent unless on_agreement() follows within a timeout after `sent_by`.
  void expect_agreement(NodeId node, Time sent_by);
  void on_agreement(NodeId node) { entry(node).agreement_due = timing::never; }
  void request(NodeId node) {
    if (node != self() && !std::ranges::contains(requests_, node)) requests_.push_back(node);
  }
  // Has a request sent to `node`, at most once per timeout.
  void check(NodeId node, Time now);

  // Runs the timers and chooses the hub. Returns the number of requests that are retries.
  std::size_t settle(Time now);
  std::vector<NodeId> take_requests() { return std::exchange(requests_, {}); }
  Time next_tick() const;

 private:
  // Calls visit(candidate) in the order of preference, until it returns false.
  template <typename Visit>
  void for_each_candidate(Visit&& visit) const;
  Peer& entry(NodeId node);  // adds the peer if it is unknown
  void await_first_scatter(Time now);
  void measure(Peer& peer, Time echo, Duration held, Time now);
  bool is_suspected(NodeId node) const;
  void presume_followers(std::uint32_t first, std::uint32_t count);
  Time reply_expected_by(const Peer& peer) const;
  void suspect(NodeId node, Peer& peer);
  void choose_hub();
  void postpone_ambiguous_request(NodeId former_hub, Time now);
  void probe_next_candidates();
  std::vector<NodeId> review_suspicions();
  std::optional<NodeId> find_bridge() const;
  void update_search(Time now);
  void search(Time now);

  const RoundsOptions& options_;
  const Ranking& members_;
  Time start_;
  bool has_run_ = false;  // whether the driver has delivered a message or a tick
  State state_;
  std::vector<NodeId> requests_;
};

}  // namespace bruit::core::rounds

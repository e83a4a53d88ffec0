// roster::Node: the strategy of an open cluster. It wraps `rounds` and gives it the member list.
//
// V1 Renew     A node that sees a conflicting record of itself renews its own above that version.
// V3 Exchange  Every message carries the digest of the sender's roster. On a mismatch the receiver
//              sends its roster and requests the sender's. As a shortcut, a node announces the
//              records that it changes, and announces itself to members that it learns of from a
//              third node.
// V4 Join      A node dials its seeds and the last addresses of removed members, for as long as it
//              runs, and exchanges rosters with the member that it reaches there. It removes other
//              members whose record has its own address and is older than its start.
// V5 Leave     A leaving node refuses values and waits until a member that stays has made the
//              node's log durable. It then marks itself as left, and waits for one confirmation.
// V6 Renew     A node renews its record four times per `remove_after`.
//
// Besides the duties of strategy.h, a driver does this after every call: it dials the addresses of
// take_dials() and reports each success with reached(). It sends a message over a connection that
// it has with the receiver, or else to address_of() the receiver. If another member answers there,
// it drops the message and reports that member with reached(): otherwise a stale record would hide
// a seed. With a journal, it stores records() when revision() has changed.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "bruit/core/roster/roster.h"
#include "bruit/core/strategy.h"
#include "bruit/core/strategy_options.h"

namespace bruit::core::roster {

// These determine the traffic of an idle cluster.
inline constexpr int renewals_per_removal = 4;
inline constexpr int sweeps_per_removal = 16;
inline constexpr Duration dial_interval_max = std::chrono::seconds(10);

struct Options {
  NodeId self;
  std::string name{};        // up to text_size_max bytes
  std::string address{};     // likewise; empty if set_address() follows
  std::uint64_t joined = 0;  // the wall clock in milliseconds; a stored record overrides it
  std::vector<std::string> seeds{};
  // From 1 s to a year. A shorter time removes failed members sooner and needs more renewals. It
  // caps the sweep interval at a 16th, so that renewals also spread where announcements do not.
  Duration remove_after = std::chrono::hours(1);
  // From `remove_after` to Retention::longest: how long after its last renewal the address of a
  // removed member is retried. After a longer partition only the seeds reunite the cluster.
  Duration forget_after = std::chrono::hours(24 * 7);
  // What records() returned in an earlier run. The ages include the time since then.
  std::vector<Record> stored{};
};

class Node final : public Strategy {
 public:
  // `strategy` selects `rounds`. All options are within their ranges; this is checked.
  Node(const Options& options, StrategyOptions strategy, Time start);

  // Returns the addresses to dial now, and forgets them.
  std::vector<std::string> take_dials() { return std::exchange(dials_, {}); }
  // Reports that the dial of `address` has reached `peer`, which may be this node.
  void reached(std::string_view address, NodeId peer, Time now, Outbox& outbox);
  // Returns the member's last known address, or an empty one. The view lasts until the next call.
  std::string_view address_of(NodeId member) const;
  void set_address(std::string address, Time now, Outbox& outbox);

  // Marks another member as removed. Returns false if it is this node, unknown or already gone.
  bool remove(NodeId member, Time now, Outbox& outbox);
  // Starts V5. A sole member leaves at once, unless it holds values and may only be cut off: it has
  // not joined yet, or the last other member's record has expired.
  void leave(Time now, Outbox& outbox);
  bool is_leaving() const { return own_.state != State::alive; }
  // From then on the node only replies to requests for its roster.
  bool has_left() const { return has_left_; }
  // Whether the node has known another member, or has no seed other than itself.
  bool has_joined() const { return has_joined_ || seeds_ == own_seeds_; }

  const Roster& roster() const { return roster_; }
  std::vector<Record> records(Time now) const { return roster_.records(now); }
  std::uint64_t revision() const { return roster_.revision(); }
  // How often the node saw a record of its id that another process wrote while this one ran.
  std::uint64_t duplicate_ids() const { return duplicate_ids_; }

  PublishResult publish(Value value, Time now, Outbox& outbox) override;
  void receive(NodeId from, const Message& message, Time now, Outbox& outbox) override;
  void tick(Time now, Outbox& outbox) override;
  std::optional<Time> next_tick() const override;
  void confirm(std::size_t count, Time now, Outbox& outbox) override;
  void withdraw() override;
  Checkpoint begin_checkpoint(Time now) override { return rounds_->begin_checkpoint(now); }
  void confirm_checkpoint() override { rounds_->confirm_checkpoint(); }
  void synchronize(NodeId peer, Time now, Outbox& outbox) override;
  std::size_t unreplicated_bytes() const override { return rounds_->unreplicated_bytes(); }
  Status status(Time now) const override { return rounds_->status(now); }
  std::size_t pending() const override { return rounds_->pending(); }
  bool budget_met() const override { return rounds_->budget_met(); }
  const Counters& counters() const override;

 private:
  template <typename Call>
  void call_rounds(Outbox& outbox, Call&& call);
  void send(NodeId to, Update update, Outbox& outbox);
  void announce(NodeId subject, Time now, Outbox& outbox);
  void request(NodeId peer, Time now, Outbox& outbox);
  void compare(NodeId peer, std::uint64_t digest, Time now, Outbox& outbox);
  void merge(NodeId from, const Update& update, Time now, Outbox& outbox);
  void check_own_record(const Record& seen, Time now);
  void renew(Time now, Outbox& outbox);
  void apply_roster(Time now, Outbox& outbox);
  void dial(Time now);
  std::vector<NodeId> heirs() const;
  bool may_be_cut_off(Time now) const;
  void poll_heir(Time now, Outbox& outbox);
  void check_handover(NodeId from, const rounds::Exchange& exchange, Time now, Outbox& outbox);
  void mark_left(Time now, Outbox& outbox);

  Duration remove_after_;
  bool has_journal_;
  std::unique_ptr<Strategy> rounds_;
  Roster roster_;
  Record own_;
  std::vector<NodeId> members_;  // as `rounds` knows them
  std::uint64_t applied_revision_ = 0;
  std::map<NodeId, Time> requested_;  // recent requests, by peer

  std::set<std::string, std::less<>> seeds_;
  // The seeds that have led to this node. They are still dialled, since a name can have several
  // addresses, or get another.
  std::set<std::string, std::less<>> own_seeds_;
  std::vector<std::string> dials_;
  Duration dial_interval_;
  std::uint64_t rotation_ = 0;

  Time started_, renewed_, renew_at_, expire_at_, dial_at_;
  Time leaving_since_{}, poll_at_ = Time::max();
  std::uint64_t polls_ = 0;
  std::optional<anti_entropy::Versions> handover_;  // what an heir must hold
  std::size_t unconfirmed_ = 0;
  bool has_joined_ = false, has_left_ = false;

  std::uint64_t duplicate_ids_ = 0, updates_sent_ = 0, updates_invalid_ = 0;
  mutable Counters counters_;
};

}  // namespace bruit::core::roster

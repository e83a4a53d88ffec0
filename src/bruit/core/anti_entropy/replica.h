// Replica: the anti-entropy kernel of `rounds`. These rules alone guarantee delivery.
//
// S1 Store     A node accepts an entry only if it is the next of its origin. A version vector thus
//              describes all that it holds. Early entries wait in a bounded buffer.
// S2 Exchange  A request carries the sender's vector. The reply carries the replier's vector and
//              what the requester lacks, up to one message. A side that still lacks entries
//              requests again (a catch-up), one peer at a time and only while it makes progress.
// S3 Sweep     Once per interval a node sends a request to the next member of a rotation.
// K1 Trim      The log drops entries by age or size, in the order in which it accepted them.
// K2 Count     The vector still counts dropped entries, so the node never accepts them again.
// K3 Skip      A reply names requested entries that are gone. The requester reports them as a gap.
// K4 Keep      A node keeps its own entries until another member's vector shows them as durable.
//              It accepts unrequested entries only while its log is within twice its limit.
// K5 Expire    No entry older than the horizon H is kept or sent. An origin leaves the vector 2H
//              after its last entry and is forgotten after 3H, so no peer can bring it back. A node
//              that has been quiet for H starts a new origin.
// K6 Contacts  A node knows how recently it held all that each member held; complete replies pass
//              this on. If a contact older than H advances, it reports a gap of unknown size.
//
// Safety. A count rises only past the next entry, which is delivered, or past a reported gap, and
// it never falls. Each value is therefore delivered at most once, in order, or lies in a gap. If a
// member held an entry whose origin expired before a node saw it, their contact is older than H.
//
// Convergence. A node's first sweep comes within 1.5 intervals, so within n + 1 intervals it has
// sent a request to each of the n members. Over a link that works in both directions, the exchange
// goes on until each vector covers what the other side held. Each link of a path takes at most that
// long, which gives convergence_bound(). Other exchanges and entries can only raise counts sooner.
#pragma once

#include <span>

#include "bruit/core/anti_entropy/store.h"
#include "bruit/core/ranking.h"

namespace bruit::core::anti_entropy {

class Replica {
 public:
  struct Options {
    Retention retention;
    Duration sweep_interval;
    std::size_t message_size_max;
    bool writes_checkpoints = false;
  };

  // `members` and `effects` outlive the replica. Every batch of calls ends with tick().
  Replica(const Options& options, const Ranking& members, Incarnation incarnation, Time start,
          Effects& effects);
  // Comes before any other call. The items are retained ones, ascending within each origin.
  void restore(const Checkpoint& checkpoint, const std::vector<Item>& items, Time now);

  // Numbers a value of this node that comes after `unconfirmed` others. The caller passes it to
  // commit() when it is durable.
  Entry prepare(Value value, std::size_t unconfirmed, Time now);
  void commit(Entry entry, Time now) { store_.add({std::move(entry), now, Item::Source::client}); }
  // Takes entries from any message of a peer, and returns how many the vector counted already.
  std::size_t merge(std::span<const AgedEntry> entries, bool requested, Time now);
  // Starts an exchange. During a catch-up it asks for the vector alone, to avoid duplicates.
  void request(NodeId peer, Time now) { send_request(peer, catch_up_ ? 0 : first_window_, now); }
  void receive(NodeId from, const Exchange& message, Time now);  // includes merge()
  // Runs the timers, and returns when it must be called next.
  Time tick(Time now);

  Checkpoint begin_checkpoint(Time now) { return {store_.begin_checkpoint(now), contacts(now)}; }
  void confirm_checkpoint() { store_.confirm_checkpoint(); }
  const Store& store() const { return store_; }

 private:
  struct CatchUp {
    NodeId peer;
    Time requested_at;
    std::uint64_t digest;  // at that time
  };
  struct Seen {
    Time started = Time::min(), heard = Time::min();
  };

  void release(const Versions& durable) {
    for (const Version& of : durable) store_.release(of.origin, of.count - of.unsynced);
  }
  Exchange& message_to(NodeId peer);
  void send_request(NodeId peer, std::uint64_t bytes_max, Time now);
  bool end_catch_up(NodeId from, const Exchange& reply, Time now);
  void sweep(Time now);
  std::vector<Contact> contacts(Time now) const;
  void merge_contacts(const std::vector<Contact>& theirs, Time as_of, Time now);

  Options options_;
  const Ranking& members_;
  Effects& effects_;
  Store store_;
  Origin origin_;
  std::uint64_t rotation_;
  Time started_, sweep_at_;
  std::map<NodeId, Seen> contacts_;
  std::optional<CatchUp> catch_up_;
  std::vector<std::pair<NodeId, Shared<Versions>>> ahead_;  // peers to catch up with, last first
  std::size_t first_window_, window_;                       // the sizes of replies, in bytes
  Duration patience_ = timing::catch_up_step;
};

}  // namespace bruit::core::anti_entropy

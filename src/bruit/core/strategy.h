// Strategy: how a value gets from one node to all others. The seam of the whole project.
//
// A strategy is a state machine: (state, input, now) -> (state, outputs). It has no callbacks, so
// that a shell never runs code of the core at a moment that it did not choose, and a test can hold
// every output in its hand. Inputs are the three calls below; outputs are appended to the Outbox
// that the caller passes. A shell's loop:
//
//     strategy->receive(from, message, now, outbox);      // or publish, or tick
//     for (auto& send : outbox.sends) ...                 // transmit
//     for (auto& entry : outbox.delivered) ...            // now visible to clients of this node
//     outbox.clear();
//     arm_timer(strategy->next_tick());                   // it may have changed with any call
//
// A node with a journal (StrategyOptions::journal) survives being killed. What has to be durable
// before anything else of a call may leave comes first, as in etcd raft's Ready: publish() only
// puts the value into Outbox::own. When that is durable, confirm() gives the rest, and the client
// is answered. journal_queue.h says what is written when, and does the counting.
//
// Rules for callers: `now` never goes back. tick() is called at next_tick() or as soon after it as
// the shell can; calling it early or too often is harmless. Calls come from one thread at a time.
//
// Rules for strategies: deterministic, given the same calls. A value is delivered exactly once per
// node (by bytes, if not asked otherwise), including a value published here. No call fails: what
// cannot be done now is either queued within a stated limit or refused by publish().
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "bruit/core/checkpoint.h"
#include "bruit/core/entry.h"
#include "bruit/core/member.h"
#include "bruit/core/message.h"
#include "bruit/core/time.h"
#include "bruit/core/value.h"

namespace bruit::core {

struct Send {
  NodeId to;  // never the sender itself
  Message message;
};

// What a call produced. Order matters in both lists: sends leave in this order.
struct Outbox {
  std::vector<Send> sends;
  // Which node a value comes from, in which of its lives, and how many that life had published
  // before. Only `rounds` knows; others leave the incarnation unknown. `rounds` delivers the values
  // of each origin in order.
  std::vector<Entry> delivered;
  // With a journal only. Values of this node's clients, each to be confirmed or withdrawn; and what
  // came from peers, which should be durable within a second while nobody waits for it.
  std::vector<Entry> own;
  std::vector<Entry> learned;

  // The remaining fields are filled by `rounds` only.
  // Values that this node will never deliver, because a peer's log dropped them first or because of
  // a fork (see Gap). Without a fork there are none unless some member limits its retention.
  std::vector<Gap> gaps{};
  // The age of each entry of `delivered` and of `learned`, by index (see AgedEntry).
  std::vector<Duration> delivered_ages{};
  std::vector<Duration> learned_ages{};
  // For each of `gaps`, by index: no value of the gap is younger.
  std::vector<Duration> gap_ages{};
  // With a journal: the checkpoint has changed by more than new entries, so the journal should
  // write a transaction even if it has no entry to add.
  bool checkpoint_due = false;

  void send(NodeId to, Message message) { sends.push_back({to, std::move(message)}); }
  void deliver(Entry entry) { delivered.push_back(std::move(entry)); }
  void deliver(Value value) { deliver(Entry{{}, 0, std::move(value)}); }
  bool empty() const {
    return sends.empty() && delivered.empty() && own.empty() && learned.empty() && gaps.empty() &&
           !checkpoint_due;
  }
  void clear() {
    sends.clear();
    delivered.clear();
    own.clear();
    learned.clear();
    gaps.clear();
    delivered_ages.clear();
    learned_ages.clear();
    gap_ages.clear();
    checkpoint_due = false;
  }
};

enum class PublishResult {
  accepted,   // will reach every node that can be reached; with a journal: once it is confirmed
  duplicate,  // already known here; nothing to do, the value is safe
  refused,    // a queue is at its limit; nothing was changed, try again later
  too_large,  // above RoundsOptions::message_size_max; nothing was changed, do not try again
};

// Counted since construction. Shells report them.
struct Counters {
  std::uint64_t sent = 0;        // messages handed to the outbox
  std::uint64_t retried = 0;     // of those, repeats of an earlier message
  std::uint64_t duplicates = 0;  // values received that were already known
  std::uint64_t unexpected = 0;  // messages of a kind that this strategy does not use
  std::uint64_t refused = 0;     // publishes refused at a limit
  // Messages left unacknowledged for now because a queue is at its limit; the sender repeats them.
  std::uint64_t pushed_back = 0;
  // Always zero: a node keeps its own values until another member confirms them.
  std::uint64_t expired_bytes = 0;
};

// What a `rounds` node knows about itself and the cluster.
struct Status {
  NodeId hub;                       // the node that it follows, or itself
  std::vector<NodeId> suspected{};  // members that this node or its hub cannot reach
  std::size_t retained_entries = 0;
  std::size_t retained_bytes = 0;  // counted as in Retention::bytes_max
  Duration oldest_age{};           // of the entry that the log will drop next
  std::size_t origins = 0;
};

class Strategy {
 public:
  virtual ~Strategy() = default;

  // A client of this node broadcasts `value`.
  virtual PublishResult publish(Value value, Time now, Outbox& outbox) = 0;

  // `message` arrived from the peer `from`. Duplicates and any order are allowed.
  virtual void receive(NodeId from, const Message& message, Time now, Outbox& outbox) = 0;

  // Time has passed.
  virtual void tick(Time now, Outbox& outbox) = 0;

  // When tick() is wanted next; nothing while there is nothing to wait for. `rounds` always waits
  // for its next sweep; pending() tells whether it is idle.
  virtual std::optional<Time> next_tick() const = 0;

  // With a journal: the first `count` of the accepted values that were neither confirmed nor
  // withdrawn are durable.
  virtual void confirm(std::size_t /*count*/, Time /*now*/, Outbox& /*outbox*/) {
    check_failed("a strategy that has a journal", __FILE__, __LINE__);
  }
  // With a journal: none of these values can be written. They are forgotten, and nobody has heard
  // of them.
  virtual void withdraw() {}

  // With StrategyOptions::journal_state: returns what the journal must store in the transaction
  // that begins now. That transaction must also hold every learned entry that is not yet durable.
  virtual Checkpoint begin_checkpoint(Time /*now*/) { return {}; }
  // Does the same, but may list only the origins that have changed since the last checkpoint that
  // was confirmed (Checkpoint::is_partial). Its cost does not grow with the finished origins.
  virtual Checkpoint begin_partial_checkpoint(Time now) { return begin_checkpoint(now); }
  // Reports that the transaction of the latest checkpoint is durable. From then on the node tells
  // its peers that they may drop these entries.
  virtual void confirm_checkpoint() {}

  // Replaces the member list of a `rounds` node that was created with Members::open(). The list is
  // ordered by rank, highest first, and names this node and every other member once. Members need
  // not agree on it: a difference costs messages and time, but no value.
  virtual void set_members(std::span<const NodeId> /*by_rank*/, Time /*now*/, Outbox& /*outbox*/) {
    check_failed("a strategy whose members can change", __FILE__, __LINE__);
  }
  // Asks `rounds` to compare its log with that of `peer` now, for example after a reconnection.
  virtual void synchronize(NodeId /*peer*/, Time /*now*/, Outbox& /*outbox*/) {}
  // The size of this member's own values that no other member has confirmed, counted as in
  // Retention::bytes_max. Peers confirm values only when logs are compared, so a member that wants
  // to leave calls synchronize() until this is zero.
  virtual std::size_t unreplicated_bytes() const { return 0; }
  // Describes the node for status displays. Linear in the number of peers that it talks to.
  virtual Status status(Time /*now*/) const { return {}; }

  // Values queued or awaiting acknowledgement: 0 means that nothing more will be sent unasked,
  // except for the periodic sweep of `rounds`.
  virtual std::size_t pending() const = 0;

  // False if the measured latencies leave no time for the latency budget, and while this node sees
  // values that are late or has new ones for a member that it cannot reach. True without a budget.
  virtual bool budget_met() const { return true; }

  virtual const Counters& counters() const = 0;
};

}  // namespace bruit::core

// Hub: what a node does for its followers, rules F1 to F3, F6, F7 and F9 to F11 of rounds.h.
//
// A root sets the schedule of the rounds. Any other hub is a relay: it scatters when its own hub
// answers, and has its followers gather just before it does.
#pragma once

#include "bruit/core/strategies/rounds/entry_queue.h"
#include "bruit/core/strategies/rounds/median.h"
#include "bruit/core/strategies/rounds/peers.h"
#include "bruit/core/strategies/rounds/queue_watch.h"
#include "bruit/core/strategy.h"

namespace bruit::core::rounds {

// How long a follower may delay its acknowledgement of a scatter.
inline Duration ack_wait(Duration period) { return std::max(timing::ack_wait_min, 2 * period); }

class Hub {
 public:
  // Soft state: any contents are safe. Tests overwrite it.
  struct State {
    EntryQueue fresh;                 // accepted since the last scatter
    bool must_scatter = true;         // even without entries
    bool is_direct = false;           // nodes push their values, as the root has decided
    Time collect_at = timing::never;  // the next round, as announced
    Time flush_at = timing::never;    // the same, or earlier by F6 or F9
    Duration period{};
    std::uint32_t rounds_left = 0;
    Hop hop;  // at the last flush
    Time flushed_at{};
    std::uint64_t scattered_digest = 0;
    std::vector<NodeId> reported;  // the unreachable members that the last scatter named
    MedianKeeper median;
    std::vector<Time> median_deadlines;  // of the fresh entries that came the usual way
    QueueWatch queue;                    // observes `hop` at each flush of a root
  } state;

  // All arguments outlive it.
  Hub(const RoundsOptions& options, const anti_entropy::Store& store, Peers& peers);

  Plan plan() const;
  // Queues entries for the next scatter. `is_repair`: they came by an exchange.
  void add(std::span<const Item> items, bool is_repair, Time now);
  // Has a scatter sent shortly, so that followers learn of a backlog from its digest.
  void flush_soon(Time now);
  void on_gather(NodeId from, const Gather& gather, bool brought_news, Time now);

  // A root runs its rounds. `at_once`: a peer is about to learn of the fresh entries.
  void settle_as_root(bool at_once, Time now, Outbox& outbox);
  // Sends the fresh entries with this schedule, in as many messages as they need.
  void scatter(const Schedule& schedule, Time now, Outbox& outbox);
  bool has_news() const { return !state.fresh.empty() || state.must_scatter; }
  bool is_full() const { return state.fresh.bytes() >= options_.message_size_max; }

 private:
  Plan plan_for_budget(const Hop& hop) const;
  void keep_budget(Time born, std::int64_t hops, Time now);
  void skip_round();
  void account_for_median(Time now);
  void expect_ack(NodeId node, Time now);
  void send_scatter(NodeId node, const Scatter& message, Time now, Outbox& outbox);

  const RoundsOptions& options_;
  const anti_entropy::Store& store_;
  Peers& peers_;
};

}  // namespace bruit::core::rounds

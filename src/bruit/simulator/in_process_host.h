// InProcessHost: every node is a core strategy in this process. Handling takes no time.
//
// Nodes can be killed, restarted, frozen and given clocks that drift. The time that a strategy sees
// is its node's own: it begins at an offset drawn for each node, so that no strategy can come to
// rely on a common clock. With journals, a node that restarts has its log again, and an answer to a
// broadcast waits for its sync.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <vector>

#include "bruit/core/journal_queue.h"
#include "bruit/core/make_strategy.h"
#include "bruit/workbench/nodes/simulated_disk.h"
#include "bruit/workbench/nodes/simulated_host.h"

namespace bruit::workbench {

// Makes a node; `options.incarnation` is another one at each start. As core::make_strategy.
using StrategyFactory = std::function<std::unique_ptr<core::Strategy>(
    const core::StrategyOptions& options, const core::Members& members, Time start)>;

class InProcessHost final : public SimulatedHost {
 public:
  // Whether NodeStatistics::pending_worst is kept: that asks each node after each event.
  enum class Pending : std::uint8_t { not_watched, watched };

  // `context` outlives the host. `seed` decides the offsets of clocks, and how long after its
  // `init` each node starts: below `start_spread`.
  InProcessHost(const core::StrategyOptions& options, std::uint32_t node_count,
                HostContext& context, std::uint64_t seed = 0,
                StrategyFactory factory = core::make_strategy, Duration start_spread = {},
                Pending pending = Pending::watched);

  void delay_start(std::uint32_t node, Duration delay) override { nodes_[node].delay_start(delay); }

  // For strategies that have_journal().
  void add_journals(Duration sync) override;

  void deliver(std::uint32_t node, Packet&& packet, Time now) override;
  void tick(std::uint32_t node, Time now) override;
  void prefetch(std::uint32_t node, PrefetchStep step) const override;

  void kill(std::uint32_t node, std::uint32_t unsynced_kept, Time now) override;
  void restart(std::uint32_t node, Time now) override;
  void pause(std::uint32_t node, Time now) override;
  void resume(std::uint32_t node, Time now) override;
  void set_clock_rate(std::uint32_t node, std::int64_t parts_per_million, Time now) override;
  void set_disk(std::uint32_t node, DiskState state, Time now) override;
  void wipe_disk(std::uint32_t node, Time now) override;

  bool tells_what_is_visible() const override { return true; }
  NodeStatistics statistics() const override;

 private:
  struct Journal {
    explicit Journal(Duration sync) : disk(sync) {}

    SimulatedDisk disk;
    core::JournalQueue queue;  // runs on the node's clock
    struct Waiting {
      Endpoint client;
      std::uint64_t msg_id;
    };
    std::deque<Waiting> waiting;    // for the sync of their values
    std::optional<Time> asked_for;  // the tick for a write that has to wait
  };
  struct Node : SimulatedNode {
    std::unique_ptr<core::Strategy> strategy;  // while it lives: from `init` on, but for kills
    ElementList visible;                       // shared with the answers to reads
    std::size_t pending_worst = 0;
    std::unique_ptr<Journal> journal;  // null if nodes have none
  };

  void begin(std::uint32_t node, Time now);
  void handle(std::uint32_t node, Packet&& packet, Time now);
  void answer(std::uint32_t node, Endpoint client, const Request& request, Time now);
  void answer_broadcast(std::uint32_t node, Endpoint client, const Request& request, Time now);
  void run_timer(std::uint32_t node, Time now);
  // Hands the disk what is due, and asks for a tick when it is done or the next is due.
  void write_journal(std::uint32_t node, Time now);
  // The disk is done: its node hears of it.
  void end_write(std::uint32_t node, Time now);
  void tell_durable(std::uint32_t node, std::span<const core::Entry> entries, Time since, Time now);
  void tell_waiting(std::uint32_t node, std::size_t count, bool durable, Time now);
  // Carries out what the last call of the strategy asked for.
  void flush(std::uint32_t node, Time now);

  core::StrategyOptions options_;
  bool watches_pending_;
  HostContext& context_;
  StrategyFactory factory_;
  std::vector<Node> nodes_;
  std::vector<LogStatistics> logs_;  // by node; empty if the retention keeps everything
  Incarnations incarnations_;
  core::Outbox outbox_;
  core::Counters former_;  // of nodes that were killed
};

}  // namespace bruit::workbench

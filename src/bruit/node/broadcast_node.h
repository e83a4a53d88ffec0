// BroadcastNode: Maelstrom's broadcast workload around a strategy of the core.
//
// Source: Maelstrom, doc/workloads.md, "Broadcast". Clients send `broadcast`, `read` and
// `topology`; nodes send each other what broadcast_codec.h lists. The topology is advice, and not
// followed: strategies compute their own from the member list, which every node sorts in natural
// order.
//
// The node sends nothing to a peer until a message has followed `init`. Maelstrom starts its nodes
// in parallel, and stops reading from a node that sends to one that does not exist yet.
//
// With a journal the answer to a `broadcast` waits until the value is on the disk, and everything
// else goes on meanwhile. A node that is killed begins with its journal.
//
// Errors to clients: malformed-request names the field; temporarily-unavailable when the strategy's
// queues, the output, the disk or the log are full, and nothing was changed then; crash when the
// disk failed in such a way that the value may be there after a restart.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <limits>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "bruit/core/journal_queue.h"
#include "bruit/core/make_strategy.h"
#include "bruit/core/strategy.h"
#include "bruit/maelstrom/node.h"
#include "bruit/maelstrom/node_process.h"

namespace bruit::maelstrom {

// Constructs the strategy of one node, given the time of its `init`, and what its journal holds if
// it has one. `state` is for StrategyOptions::journal_state.
using StrategyFactory = std::function<std::unique_ptr<core::Strategy>(
    const core::Members&, Time start, std::optional<std::span<const core::Entry>> journal,
    const core::JournalState* state)>;

// What a node needs of a disk. bruit/journal/ has one; a test may have another.
class Journal {
 public:
  virtual ~Journal() = default;

  // What it held when it was opened, each entry once. The second call returns nothing.
  virtual std::vector<core::Entry> take_entries() = 0;
  // Returns the stored checkpoint and ages, or nothing if this journal stores only entries.
  virtual std::optional<core::JournalState> take_state() { return std::nullopt; }

  // Begins to write the batch as one transaction, and returns at once. One at a time. Then
  // whoever made the journal is told (Waker).
  virtual void write(const core::JournalQueue::Batch& batch) = 0;

  struct Written {
    std::string error;  // empty: it is durable. Else nothing of it is on the disk; for people
    bool is_there_perhaps = false;  // with an error: a restart may find it all the same
  };
  // What became of the last write(), once; nothing while that goes on. Waits for it at most for
  // `timeout`.
  virtual std::optional<Written> take_written(core::Duration timeout = {}) = 0;
};

// Opens the journal of `node`, one of `members`, which are in the order of their ids in the core.
// What it throws becomes the answer to `init`.
using JournalFactory = std::function<std::unique_ptr<Journal>(
    const std::vector<std::string>& members, core::NodeId node)>;

// What one node keeps at most, with what waits for its disk. At either limit it refuses what
// clients broadcast, and forgets nothing; what peers have accepted it takes.
struct LogLimit {
  std::uint64_t values = std::numeric_limits<std::uint64_t>::max();
  std::uint64_t bytes = std::numeric_limits<std::uint64_t>::max();  // of all values, as JSON
};

struct StorageOptions {
  JournalFactory journal{};  // empty: none
  LogLimit limit{};
};

class BroadcastNode {
 public:
  BroadcastNode(Node& node, const StrategyFactory& factory, const StorageOptions& storage = {});

  const core::Strategy& strategy() const { return *strategy_; }

 private:
  void handle(std::string_view type, void (BroadcastNode::*handler)(const Message&));
  void broadcast(const Message& request);
  void read(const Message& request);
  void topology(const Message& request);
  void from_peer(const Message& message);
  void tick();

  // Throws if the output is full.
  void require_room() const;
  // Why no value can be taken now; nothing if one can.
  std::optional<std::string> refusal();
  void show(const core::Value& value);

  std::vector<core::Entry> open_journal(const JournalFactory& factory);
  // Hands the journal what is due; to be called after whatever may have changed that.
  void write_journal();
  bool begin_write();  // returns false if nothing is due
  void on_written(const Journal::Written& written);
  // All that can still be written is.
  void end_journal();
  void notice_what_was_lost();

  // A client that waits for the sync of its value.
  struct Waiting {
    Message request;  // only what an answer needs
    std::uint64_t bytes = 0;
  };

  // Carries out what the last call of the strategy asked for.
  void carry_out();
  void tell_of_budget();
  void arm();

  Node& node_;
  std::vector<std::string> names_;                           // by NodeId
  std::unordered_map<std::string, core::NodeId> positions_;  // the inverse
  core::NodeId self_;
  std::unique_ptr<core::Strategy> strategy_;
  core::Outbox outbox_;
  std::string values_;  // what clients read, as the inside of a JSON array
  std::uint64_t value_count_ = 0;
  LogLimit limit_;
  bool log_full_ = false;

  std::unique_ptr<Journal> journal_;  // null if the node has none
  bool writes_checkpoints_ = false;
  core::JournalQueue queue_;
  std::deque<Waiting> waiting_;  // in the order of their values
  std::uint64_t waiting_bytes_ = 0;
  std::string disk_error_;          // of the last write, while it fails
  std::uint64_t lost_entries_ = 0;  // that peers have brought back
  std::optional<Time> writes_at_;   // what write_timer_ is set to
  TimerId write_timer_;
  std::string members_;  // scratch: the body of one outgoing message
  bool budget_met_ = true;
  std::optional<Time> armed_;
  TimerId timer_;
};

Application broadcast_application(StrategyFactory factory, StorageOptions storage = {});
// `options.kind` has_journal() if there is to be one.
Application broadcast_application(const core::StrategyOptions& options,
                                  StorageOptions storage = {});

}  // namespace bruit::maelstrom

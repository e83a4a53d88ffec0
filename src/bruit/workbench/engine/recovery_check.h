// RecoveryCheck: whether a cluster accepts changes again after its faults have ended.
//
// It asks each node for a change at growing intervals, one request at a time. Reads would prove
// nothing, because a node can answer them from its own state. Changes count only if they are
// requested after the first twentieth of the wait: a leader may still accept one before the
// returning nodes depose it. The check ends as soon as enough nodes have accepted one.
//
// All nodes of a round get the same key, so that each key reaches its owner in a store with shards.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "bruit/checkers/history/history.h"
#include "bruit/workbench/engine/clients.h"
#include "bruit/workbench/options/test_options.h"

namespace bruit::workbench {

class RecoveryCheck {
 public:
  struct Node {
    bool serves = false;
    std::uint64_t last_entry = 0;  // Op::index of the latest entry of its requests
  };

  // The options have an `expected_recovery`. References outlive the object.
  RecoveryCheck(const TestOptions& options, Clients& clients, const History& history, Time now);

  // Sends the request that is due. Returns when to call it again, or nothing once the result is
  // known and every request has completed.
  std::optional<Time> step(Time now);

  // When the faults ended.
  Time began() const { return began_; }
  const std::vector<Node>& nodes() const { return nodes_; }
  std::size_t serving() const;

 private:
  void read_history();

  const TestOptions& options_;
  Clients& clients_;
  const History& history_;
  Time began_;
  Duration wait_;
  Duration settling_;
  std::vector<Node> nodes_;
  std::vector<Duration> asked_at_;  // by node, since `began_`
  std::size_t entries_read_;
  std::uint32_t steps_ = 0;
  std::int32_t counted_rounds_ = 0;  // that began after `settling_`
  std::int32_t key_ = 0;             // of the current round
};

}  // namespace bruit::workbench

// ReadBack: whether the data that a cluster has acknowledged can be read at the end of a test.
//
// A read that fails proves no loss, so the checkers accept a store that never answers one again.
// This check repeats the read at growing intervals, until enough nodes have answered it or its time
// is over. In a workload with final reads it repeats those. In one with keys, it reads the key of
// the last change that was acknowledged before the last crash, or of the last change at all. It
// sends nothing if the history already has the answers, or if no change was acknowledged.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "bruit/checkers/history/history.h"
#include "bruit/workbench/engine/clients.h"
#include "bruit/workbench/faults/scenario.h"
#include "bruit/workbench/options/test_options.h"

namespace bruit::workbench {

class ReadBack {
 public:
  struct Node {
    bool has_answered = false;
    std::uint64_t last_entry = 0;      // Op::index of the latest entry of its reads
    std::optional<Duration> asked_at;  // by this check, since it began
    bool owes_reply = false;           // the latest of those requests has timed out
  };

  // The options have `expected_reads`, and all clients are idle. `final_reads_from` is as in
  // Engine. The first three references outlive the object.
  ReadBack(const TestOptions& options, Clients& clients, const History& history,
           const Scenario& scenario, std::optional<std::size_t> final_reads_from, Time now);

  // Takes note of the replies so far, and returns whether no further request is needed.
  bool is_over();
  // Sends the requests that are due, and returns when to call it again.
  Time step(Time now);

  bool has_failed() const { return reading() < needed_; }
  // How many nodes have answered.
  std::size_t reading() const;
  Time began() const { return began_; }
  const std::vector<Node>& nodes() const { return nodes_; }

 private:
  void choose_key(const Scenario& scenario);

  const TestOptions& options_;
  Clients& clients_;
  const History& history_;
  Time began_;
  Duration wait_;
  std::vector<Node> nodes_;
  std::size_t entries_read_;  // Every operation from here on is a read that counts.
  std::size_t needed_ = 0;    // answering nodes; zero if there is no data
  std::optional<Invocation> read_of_key_;
};

}  // namespace bruit::workbench

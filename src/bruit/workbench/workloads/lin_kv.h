// The lin-kv workload: reads, writes and compare-and-swaps of single keys, which must be
// linearizable. Source: Maelstrom 0.2.4, workload/lin_kv.clj; Jepsen 0.3.7,
// jepsen/tests/linearizable_register.clj and independent.clj.
//
// Workers form groups of two a node. A group works on one key at a time: the first half of it
// reads, the second writes (one in three) or swaps (two in three) values from 0 to 4. A group goes
// on to the next key that nobody had when its present one has been touched by more than 20
// processes, that is when so many operations had an unknown outcome that the check would become
// costly. Who is next is drawn among the groups, then among its two halves, then among the free
// workers there.
//
// A client waits ten times the mean latency for an answer, at least a second.
//
// To Maelstrom's checker a read of null fits any value, and so a node that forgets everything is
// valid. Nobody deletes a key: null after an acknowledged write is a finding.
#pragma once

#include <optional>
#include <set>
#include <vector>

#include "bruit/workbench/workloads/workload_rules.h"

namespace bruit::workbench {

class LinKvRules final : public WorkloadRules {
 public:
  // LoadOptions::concurrency must be a multiple of group_size().
  explicit LinKvRules(const TestOptions& options);

  static std::uint32_t group_size(const LoadOptions& load) {
    return 2 * static_cast<std::uint32_t>(load.nodes.size());
  }

  Duration timeout() const override { return timeout_; }
  Turn next(Random& random, std::span<const std::uint32_t> free_workers) override;
  Operation listed(const Invocation& invocation) override;
  void on_process_retired(std::uint32_t worker) override;
  bool reuses_clients() const override { return true; }
  std::optional<Unasked> begin(std::uint32_t worker, Operation& operation) override;
  bool go_on(std::uint32_t worker, Operation& operation, OpValue& value) override;
  void on_error(std::uint32_t worker, const Operation& operation,
                maelstrom::ErrorCode code) override;
  Findings findings() const override { return findings_; }
  // [key value]
  std::variant<OpValue, BadReply> result(const Operation& operation,
                                         const boost::json::object& body) const override;

 private:
  struct Group {
    std::uint32_t key = 0;
    std::uint32_t processes = 0;  // that the key has seen
  };

  std::size_t draw_worker(Random& random, std::span<const std::uint32_t> free_workers) const;

  Duration timeout_;
  // Maelstrom accepts nodes that refuse any cas with error 20. An adapter means what it says.
  bool trusts_errors_of_cas_;
  std::uint32_t half_;  // workers in half a group
  std::uint32_t process_limit_;
  std::vector<Group> groups_;
  std::uint32_t next_key_;
  std::set<std::int64_t> written_;    // keys of which a write or a swap was acknowledged
  std::vector<bool> key_is_written_;  // by worker: of its operation, when that began
  Findings findings_;
};

}  // namespace bruit::workbench

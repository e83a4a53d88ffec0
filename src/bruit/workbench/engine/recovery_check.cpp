#include "bruit/workbench/engine/recovery_check.h"

#include <algorithm>
#include <chrono>

#include "bruit/checkers/history/cluster.h"
#include "bruit/workbench/faults/invocation.h"

namespace bruit::workbench {
namespace {

constexpr int settling_divisor = 20;
// A round of all nodes takes this share of the time so far, so a long wait costs few requests.
constexpr int round_divisor = 4;
// The rounds before the cluster has settled have keys of their own.
constexpr std::int32_t first_settling_key = first_recovery_key + 100'000;

}  // namespace

RecoveryCheck::RecoveryCheck(const TestOptions& options, Clients& clients, const History& history,
                             Time now)
    : options_(options),
      clients_(clients),
      history_(history),
      began_(now),
      wait_(*options.policy.expected_recovery),
      settling_(wait_ / settling_divisor),
      nodes_(options.load.nodes.size()),
      asked_at_(options.load.nodes.size()),
      entries_read_(history.ops.size()) {}

std::size_t RecoveryCheck::serving() const {
  return static_cast<std::size_t>(std::ranges::count(nodes_, true, &Node::serves));
}

void RecoveryCheck::read_history() {
  for (; entries_read_ < history_.ops.size(); ++entries_read_) {
    const Op& op = history_.ops[entries_read_];
    if (op.process.is_nemesis()) continue;
    const std::uint32_t node = cluster_of(options_.load).node_of(op.process);
    nodes_[node].last_entry = op.index;
    if (op.type == OpType::ok && asked_at_[node] >= settling_) nodes_[node].serves = true;
  }
}

// The nodes take turns, because simultaneous changes may conflict and fail.
std::optional<Time> RecoveryCheck::step(Time now) {
  read_history();
  const Duration elapsed = now - began_;
  const auto count = static_cast<std::uint32_t>(nodes_.size());
  const auto is_settled = [&](std::uint32_t node) {
    return nodes_[node].serves || asked_at_[node] >= wait_;
  };
  bool are_all_settled = true;
  for (std::uint32_t node = 0; node < count; ++node) are_all_settled &= is_settled(node);
  const std::uint32_t next = steps_ % count;
  // The rounds that count begin with the first key, as those of a search's probe do.
  if (next == 0) {
    key_ = elapsed < settling_ ? first_settling_key + static_cast<std::int32_t>(steps_ / count)
                               : first_recovery_key + counted_rounds_++;
  }
  ++steps_;
  if (are_all_settled || serving() >= options_.policy.serving_nodes) {
    if (clients_.idle()) return std::nullopt;
  } else if (!is_settled(next) &&
             clients_.invoke_if_idle(next, change_of(options_.load.workload, key_), now)) {
    asked_at_[next] = elapsed;
  }
  // The last round begins when the wait is over, and is as quick as the first.
  const Duration so_far = elapsed < wait_ ? std::max(settling_, elapsed) : settling_;
  const Duration gap =
      std::max<Duration>(so_far / round_divisor / count, std::chrono::milliseconds(1));
  return now + (elapsed < wait_ ? std::min(gap, wait_ - elapsed) : gap);
}

}  // namespace bruit::workbench

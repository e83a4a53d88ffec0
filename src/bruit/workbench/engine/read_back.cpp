#include "bruit/workbench/engine/read_back.h"

#include <algorithm>
#include <chrono>
#include <span>
#include <variant>

#include "bruit/checkers/history/client_error.h"
#include "bruit/checkers/history/cluster.h"
#include "bruit/checkers/history/edn_fields.h"
#include "bruit/workbench/warnings/programs/client_calls.h"

namespace bruit::workbench {
namespace {

// The first gap between two rounds is this share of the wait. Later ones are half the time so far.
constexpr int first_gap_divisor = 100;

// The keys that an operation of lin-kv or a transaction reads, or else those that it changes.
std::vector<std::int64_t> keys_accessed(const Op& op, bool by_reads) {
  const std::span<const Edn> parts = parts_of(op.edn());
  if (op.f != "txn") {
    if (parts.empty() || (op.f == "read") != by_reads) return {};
    return {edn_integer(parts.data())};
  }
  std::vector<std::int64_t> keys;
  for (const Edn& step : parts) {
    if (is_read_step(step) == by_reads) keys.push_back(edn_integer(&parts_of(step)[1]));
  }
  return keys;
}

// That a key does not exist is an answer too. Whether it is right is for the checkers to decide.
bool answers_read(const Op& op) {
  const std::span<const Edn> error = parts_of(op.error);
  return op.type == OpType::ok ||
         (op.f == "read" && !error.empty() && error.front().is_keyword("key-does-not-exist"));
}

}  // namespace

ReadBack::ReadBack(const TestOptions& options, Clients& clients, const History& history,
                   const Scenario& scenario, std::optional<std::size_t> final_reads_from, Time now)
    : options_(options),
      clients_(clients),
      history_(history),
      began_(now),
      wait_(*options.policy.expected_reads),
      nodes_(options.load.nodes.size()),
      entries_read_(final_reads_from.value_or(history.ops.size())) {
  const auto is_acknowledgement = [](const Op& op) {
    return op.type == OpType::ok && op.f != "read";
  };
  if (!final_reads_from) {
    choose_key(scenario);
  } else if (std::ranges::any_of(history.ops, is_acknowledgement)) {
    needed_ = options.policy.reading_nodes;
  }
}

void ReadBack::choose_key(const Scenario& scenario) {
  Duration crash = Duration::max();
  for (const auto& [at, fault] : scenario.faults) {
    if (std::holds_alternative<Kill>(fault)) crash = at;
  }
  std::optional<std::int32_t> key;
  // The calls are in the order of their completion, so the key is final before any read counts.
  for (const ClientCall& call : client_calls_of(history_, cluster_of(options_.load))) {
    if (!call.is_ok()) continue;
    if (call.completion->time < crash) {
      const std::vector<std::int64_t> changed = keys_accessed(*call.invocation, /*by_reads=*/false);
      if (!changed.empty()) key = static_cast<std::int32_t>(changed.back());
    } else if (key && call.invocation->time > crash) {
      const std::vector<std::int64_t> read = keys_accessed(*call.invocation, /*by_reads=*/true);
      if (std::ranges::contains(read, *key)) nodes_[call.node].has_answered = true;
    }
  }
  if (!key) return;
  needed_ = options_.policy.reading_nodes;
  read_of_key_ = has_transactions(options_.load.workload)
                     ? Invocation{.verb = Verb::txn, .steps = {{KeyAccess::Kind::read, *key}}}
                     : Invocation{.verb = Verb::read, .arguments = {*key}};
}

std::size_t ReadBack::reading() const {
  return static_cast<std::size_t>(std::ranges::count(nodes_, true, &Node::has_answered));
}

bool ReadBack::is_over() {
  for (; entries_read_ < history_.ops.size(); ++entries_read_) {
    const Op& op = history_.ops[entries_read_];
    if (op.process.is_nemesis()) continue;
    Node& node = nodes_[cluster_of(options_.load).node_of(op.process)];
    node.last_entry = op.index;
    if (op.type != OpType::invoke) node.owes_reply = node.asked_at && is_timeout(op.error);
    node.has_answered =
        node.has_answered || (read_of_key_ ? answers_read(op) : op.type == OpType::ok);
  }
  // A request can be lost just after the faults. Its node is asked again even if enough others have
  // answered, because it would otherwise seem to have fallen silent.
  const bool has_enough = !has_failed();
  return std::ranges::all_of(nodes_, [&](const Node& node) {
    return node.has_answered || node.asked_at >= wait_ || (has_enough && !node.owes_reply);
  });
}

// The first client of a node has the node's number.
Time ReadBack::step(Time now) {
  const Duration elapsed = now - began_;
  const bool needs_requests = !is_over();
  for (std::uint32_t index = 0; needs_requests && index < nodes_.size(); ++index) {
    Node& node = nodes_[index];
    if (node.has_answered || node.asked_at >= wait_) continue;
    const bool has_asked = read_of_key_ ? clients_.invoke_if_idle(index, *read_of_key_, now)
                                        : clients_.repeat_final_read_if_idle(index, now);
    if (has_asked) node.asked_at = elapsed;
  }
  const auto first_gap =
      std::max<Duration>(wait_ / first_gap_divisor, std::chrono::milliseconds(1));
  if (elapsed >= wait_) return now + first_gap;  // for the clients that were still busy
  return now + std::min(std::max(first_gap, elapsed / 2), wait_ - elapsed);
}

}  // namespace bruit::workbench

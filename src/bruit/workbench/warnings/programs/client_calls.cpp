#include "bruit/workbench/warnings/programs/client_calls.h"

#include <algorithm>

#include "bruit/checkers/history/edn_items.h"

namespace bruit::workbench {

std::vector<ClientCall> client_calls_of(const History& history, const Cluster& cluster) {
  std::vector<ClientCall> calls;
  std::vector<const Op*> open(cluster.concurrency);  // by worker
  for (const Op& op : history.ops) {
    if (op.process.is_nemesis()) continue;
    const Op*& invocation = open[cluster.worker_of(op.process)];
    if (op.type == OpType::invoke) {
      invocation = &op;
    } else if (invocation != nullptr) {
      calls.push_back({invocation, &op, cluster.node_of(op.process)});
    }
  }
  return calls;
}

std::span<const Edn> parts_of(const Edn& value) {
  const auto* const items = items_of(value);
  return items == nullptr ? std::span<const Edn>() : *items;
}

bool is_read_step(const Edn& step) { return parts_of(step)[0].is_keyword("r"); }

bool has_write_step(const Op& transaction) {
  return !std::ranges::all_of(parts_of(transaction.edn()), is_read_step);
}

std::span<const Edn> values_read_by(const Edn& step) {
  const Edn& value = parts_of(step)[2];
  return value.is_nil() || items_of(value) != nullptr ? parts_of(value) : std::span(&value, 1);
}

}  // namespace bruit::workbench

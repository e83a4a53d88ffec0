// Call: the two entries of one client operation.
#pragma once

#include <cstddef>
#include <optional>
#include <unordered_map>
#include <vector>

#include "bruit/workbench/history/history.h"
#include "bruit/workbench/history/shape/any_workload.h"

namespace bruit::workbench {

struct Call {
  std::size_t invoked = 0;  // positions in History::ops
  std::optional<std::size_t> completed{};
  OpType outcome = OpType::info;  // also without a completion
};

// The operations of `workload`, in the order of their invocations. Linear in the history.
inline std::vector<Call> calls_of(const History& history, AnyWorkload workload) {
  std::vector<Call> calls;
  std::unordered_map<std::int64_t, std::size_t> open;  // by process: a position in `calls`
  for (std::size_t i = 0; i < history.ops.size(); ++i) {
    const Op& op = history.ops[i];
    if (op.process.is_nemesis() || !is_operation_of(workload, op.f)) continue;
    if (op.type == OpType::invoke) {
      open[op.process.id] = calls.size();
      calls.push_back({.invoked = i});
    } else if (const auto found = open.find(op.process.id); found != open.end()) {
      calls[found->second].completed = i;
      calls[found->second].outcome = op.type;
      open.erase(found);
    }
  }
  return calls;
}

}  // namespace bruit::workbench

// Call: the two entries of one client operation.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "bruit/checkers/history/history.h"

namespace bruit::workbench {

// Values of :f, without their colons.
using OperationNames = std::vector<std::string_view>;

// What a value of two items means in a history.
enum class Pairs : std::uint8_t { may_have_keys, are_values };

inline bool is_among(const OperationNames& names, std::string_view f) {
  return std::ranges::contains(names, f);
}

inline bool is_client_success(const Op& op, std::string_view f) {
  return op.type == OpType::ok && op.f == f && !op.process.is_nemesis();
}

inline std::uint64_t count_successes(const History& history, std::string_view f) {
  return static_cast<std::uint64_t>(
      std::ranges::count_if(history.ops, [f](const Op& op) { return is_client_success(op, f); }));
}

struct Call {
  std::size_t invoked = 0;  // positions in History::ops
  std::optional<std::size_t> completed{};
  OpType outcome = OpType::info;  // also without a completion
};

// The operations with these names, in the order of their invocations. Linear in the history.
inline std::vector<Call> calls_of(const History& history, const OperationNames& names) {
  std::vector<Call> calls;
  std::unordered_map<std::int64_t, std::size_t> open;  // by process: a position in `calls`
  for (std::size_t i = 0; i < history.ops.size(); ++i) {
    const Op& op = history.ops[i];
    if (op.process.is_nemesis() || !is_among(names, op.f)) continue;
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

#include "bruit/workbench/checkers/counter_bounds.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <unordered_map>

#include "bruit/workbench/history/history_io.h"

namespace bruit::workbench {
namespace {

// Sums of the positive and of the negative additions.
struct SignedSums {
  std::int64_t positive = 0;
  std::int64_t negative = 0;

  void add(std::int64_t delta) { (delta < 0 ? negative : positive) += delta; }
};

std::int64_t counter_value(const Op& op, const History& history) {
  const Edn value = value_edn(op, history.elements);
  const auto* number = value.get_if<std::int64_t>();
  return number == nullptr ? 0 : *number;
}

// By position in the history: whether the entry is an invocation that later failed.
std::vector<bool> find_failed_invocations(const History& history) {
  std::vector<bool> failed(history.ops.size());
  std::unordered_map<std::int64_t, std::size_t> open;
  for (std::size_t i = 0; i < history.ops.size(); ++i) {
    const Op& op = history.ops[i];
    if (op.process.is_nemesis()) continue;
    if (op.type == OpType::invoke) open[op.process.id] = i;
    if (op.type == OpType::fail) failed[open[op.process.id]] = true;
  }
  return failed;
}

}  // namespace

bool has_final_read_phase(const History& history) {
  return std::any_of(history.ops.begin(), history.ops.end(),
                     [](const Op& op) { return op.final && op.f == "read"; });
}

std::vector<std::string> check_counter_bounds(const History& history) {
  const bool may_be_stale = has_final_read_phase(history);
  const std::vector<bool> failed = find_failed_invocations(history);
  SignedSums invoked;
  SignedSums acknowledged;
  std::unordered_map<std::int64_t, SignedSums> required;  // for the open read of each process
  std::vector<std::string> errors;
  for (std::size_t i = 0; i < history.ops.size(); ++i) {
    const Op& op = history.ops[i];
    if (op.process.is_nemesis() || failed[i]) continue;
    if (op.f == "add") {
      if (op.type == OpType::invoke) invoked.add(counter_value(op, history));
      if (op.type == OpType::ok && !may_be_stale) acknowledged.add(counter_value(op, history));
      continue;
    }
    if (op.type == OpType::invoke) required[op.process.id] = acknowledged;
    if (op.f != "read" || op.type != OpType::ok) continue;
    const std::int64_t lower = required[op.process.id].positive + invoked.negative;
    const std::int64_t upper = required[op.process.id].negative + invoked.positive;
    const std::int64_t value = counter_value(op, history);
    if (value >= lower && value <= upper) continue;
    errors.push_back(fmt::format(
        "A read is out of bounds: process {} read {} (index {}), but the additions up to that "
        "point "
        "allow "
        "only {}.",
        op.process.id, value, op.index,
        lower == upper ? std::to_string(lower) : fmt::format("{} to {}", lower, upper)));
  }
  return errors;
}

}  // namespace bruit::workbench

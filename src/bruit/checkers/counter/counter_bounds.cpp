#include "bruit/checkers/counter/counter_bounds.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <cstddef>
#include <cstdint>
#include <stdexcept>
#include <string_view>
#include <unordered_map>

#include "bruit/basics/excerpt.h"
#include "bruit/checkers/history/edn_number.h"
#include "bruit/checkers/history/history_io.h"

namespace bruit::workbench {
namespace {

std::int64_t checked_sum(std::int64_t a, std::int64_t b, const Op& op) {
  std::int64_t sum = 0;
  if (__builtin_add_overflow(a, b, &sum)) {
    throw std::invalid_argument(
        fmt::format("operation {}: adding {} makes the sum overflow", op.index, b));
  }
  return sum;
}

std::int64_t counter_value(const Op& op, const History& history) {
  const Edn value = value_edn(op, history.elements);
  if (value.is_nil() && op.f == "read") return 0;
  if (const auto number = whole_number_of(value)) return *number;
  throw std::invalid_argument(fmt::format("operation {}: expected :{} to have an integer, found {}",
                                          op.index, op.f, excerpt(to_string(value))));
}

// Sums of the positive and of the negative additions.
struct SignedSums {
  std::int64_t positive = 0;
  std::int64_t negative = 0;

  void add(const Op& op, const History& history) {
    const std::int64_t delta = counter_value(op, history);
    std::int64_t& sum = delta < 0 ? negative : positive;
    sum = checked_sum(sum, delta, op);
  }
};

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
  return std::ranges::any_of(history.ops, [](const Op& op) { return op.final && op.f == "read"; });
}

std::optional<std::int64_t> whole_number_of(const Edn& value) {
  if (const auto* integer = value.get_if<std::int64_t>()) return *integer;
  if (const auto* real = value.get_if<double>()) {
    constexpr double exact_max = 9007199254740992.0;  // 2^53
    if (std::abs(*real) > exact_max || std::trunc(*real) != *real) return std::nullopt;
    return static_cast<std::int64_t>(*real);
  }
  const auto* exact = value.get_if<EdnExactNumber>();
  if (exact == nullptr || !exact->text.ends_with('M')) return std::nullopt;
  const auto plain =
      parse_edn_number(std::string_view(exact->text).substr(0, exact->text.size() - 1));
  return plain && plain->get_if<EdnExactNumber>() == nullptr ? whole_number_of(*plain)
                                                             : std::nullopt;
}

std::vector<BoundedRead> find_read_bounds(const History& history, StaleReads stale_reads) {
  const std::vector<bool> failed = find_failed_invocations(history);
  SignedSums invoked;
  SignedSums acknowledged;
  std::unordered_map<std::int64_t, SignedSums> required;  // for the open read of each process
  std::vector<BoundedRead> reads;
  for (std::size_t i = 0; i < history.ops.size(); ++i) {
    const Op& op = history.ops[i];
    if (op.process.is_nemesis() || failed[i]) continue;
    if (op.f == "add") {
      if (op.type == OpType::invoke) invoked.add(op, history);
      if (op.type == OpType::ok && stale_reads == StaleReads::are_errors)
        acknowledged.add(op, history);
      continue;
    }
    if (op.type == OpType::invoke) required[op.process.id] = acknowledged;
    if (op.f != "read" || op.type != OpType::ok) continue;
    reads.push_back({.completed = i,
                     .lower = required[op.process.id].positive + invoked.negative,
                     .value = counter_value(op, history),
                     .upper = required[op.process.id].negative + invoked.positive});
  }
  return reads;
}

std::string describe(const BoundedRead& read, const History& history) {
  const Op& op = history.ops[read.completed];
  if (read.lower > read.upper) {
    return fmt::format("process {} read {} (index {}), but more was acknowledged than was added",
                       op.process.id, read.value, op.index);
  }
  return fmt::format(
      "process {} read {} (index {}), but the additions up to that point allow only {}",
      op.process.id, read.value, op.index,
      read.lower == read.upper ? std::to_string(read.lower)
                               : fmt::format("{} to {}", read.lower, read.upper));
}

}  // namespace bruit::workbench

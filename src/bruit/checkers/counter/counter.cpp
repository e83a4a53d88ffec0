#include "bruit/checkers/counter/counter.h"

#include <fmt/format.h>

#include <algorithm>
#include <limits>
#include <map>
#include <stdexcept>

#include "bruit/checkers/history/history_io.h"

namespace bruit::workbench {
namespace {

std::int64_t integer_of(const Op& op, const History& history) {
  const Edn value = value_edn(op, history.elements);
  const auto* number = value.get_if<std::int64_t>();
  if (number == nullptr) {
    throw std::invalid_argument(
        fmt::format("operation {}: expected :{} to have an integer, found {}", op.index, op.f,
                    value.is_nil() ? "nothing" : to_string(value)));
  }
  return *number;
}

// Adds the size of an addition to those before. As long as that sum fits in 64 bits, so does every
// sum of some of them.
void take_size(std::int64_t delta, const Op& op, std::uint64_t& sum) {
  constexpr auto most = static_cast<std::uint64_t>(std::numeric_limits<std::int64_t>::max());
  const auto bits = static_cast<std::uint64_t>(delta);
  const std::uint64_t size = delta < 0 ? 0 - bits : bits;
  if (size >= most - sum) {
    throw std::invalid_argument(
        fmt::format("operation {}: adding {} makes the sum overflow", op.index, delta));
  }
  sum += size;
}

}  // namespace

void IntegerSet::add_shifted(std::int64_t delta) {
  std::vector<Interval> shifted = intervals_;
  for (auto& [lower, upper] : shifted) {
    lower += delta;
    upper += delta;
  }
  std::vector<Interval> both;
  both.reserve(intervals_.size() + shifted.size());
  std::merge(intervals_.begin(), intervals_.end(), shifted.begin(), shifted.end(),
             std::back_inserter(both),
             [](const Interval& a, const Interval& b) { return a.lower < b.lower; });
  intervals_.clear();
  for (const Interval& next : both) {
    if (!intervals_.empty() && next.lower <= intervals_.back().upper + 1) {
      intervals_.back().upper = std::max(intervals_.back().upper, next.upper);
    } else {
      intervals_.push_back(next);
    }
  }
}

bool IntegerSet::contains(std::int64_t number) const {
  const auto after = std::upper_bound(
      intervals_.begin(), intervals_.end(), number,
      [](std::int64_t value, const Interval& interval) { return value < interval.lower; });
  return after != intervals_.begin() && number <= std::prev(after)->upper;
}

CounterResult check_counter(const History& history) {
  CounterResult result;
  std::uint64_t size = 0;
  std::int64_t definite = 0;
  std::vector<std::int64_t> unknown;
  std::map<std::int64_t, std::int64_t> open;  // by process
  for (const Op& op : history.ops) {
    if (op.f != "add" || op.process.is_nemesis()) continue;
    const std::int64_t delta = integer_of(op, history);
    // Once, unless it ended with another number than it began with.
    const auto asked = open.find(op.process.id);
    if (asked == open.end() || asked->second != delta) take_size(delta, op, size);
    if (asked != open.end()) open.erase(asked);
    if (op.type == OpType::invoke) open.emplace(op.process.id, delta);
    if (op.type == OpType::ok) definite += delta;
    if (op.type == OpType::info) unknown.push_back(delta);
  }
  unknown.reserve(unknown.size() + open.size());
  for (const auto& [process, delta] : open) unknown.push_back(delta);
  result.acceptable = IntegerSet(definite);
  for (const std::int64_t delta : unknown) {
    result.acceptable.add_shifted(delta);
    if (result.acceptable.intervals().size() > CounterResult::intervals_max) {
      throw std::invalid_argument(fmt::format(
          "{} additions may or may not have happened, which gives too many possible sums",
          unknown.size()));
    }
  }
  result.unknown = unknown.size();
  for (std::size_t i = 0; i < history.ops.size(); ++i) {
    const Op& op = history.ops[i];
    if (op.f != "read" || op.type != OpType::ok || op.process.is_nemesis()) continue;
    const std::int64_t read = integer_of(op, history);
    if (!op.final) continue;
    result.final_reads.push_back(read);
    if (!result.acceptable.contains(read)) result.errors.push_back(i);
  }
  return result;
}

Edn to_edn(const CounterResult& result, const History& history) {
  Edn errors;
  if (!result.errors.empty()) {
    std::vector<Edn> listed;
    for (const auto i : result.errors) {
      listed.push_back(Edn::tagged("jepsen.history.Op", to_edn(history.ops[i], history.elements)));
    }
    errors = Edn::list(std::move(listed));
  }
  std::vector<Edn> acceptable;
  for (const auto& [lower, upper] : result.acceptable.intervals()) {
    acceptable.emplace_back(EdnVector{{lower, upper}});
  }
  return Edn::map(
      {{"valid?", to_edn(result.validity())},
       {"errors", std::move(errors)},
       {"final-reads", Edn::list({result.final_reads.begin(), result.final_reads.end()})},
       {"acceptable", Edn::list(std::move(acceptable))}});
}

}  // namespace bruit::workbench

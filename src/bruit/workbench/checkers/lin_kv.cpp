#include "bruit/workbench/checkers/lin_kv.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <optional>
#include <stdexcept>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

#include "bruit/workbench/history/edn_items.h"
#include "bruit/workbench/history/history_io.h"

namespace bruit::workbench {
namespace {

using Kind = RegisterOperation::Kind;

// Gives each value of a key a number, nil the number 0.
class Numbers {
 public:
  std::uint32_t of(const Edn& value) {
    const auto [place, is_new] =
        numbers_.try_emplace(value, static_cast<std::uint32_t>(numbers_.size()));
    if (is_new) values_.push_back(value);
    return place->second;
  }
  const std::vector<Edn>& values() const { return values_; }

 private:
  std::map<Edn, std::uint32_t> numbers_{{Edn(), 0}};
  std::vector<Edn> values_{Edn()};
};

struct KeyInProgress {
  std::vector<RegisterOperation> operations;
  Numbers numbers;
};

// The second item of a list or vector of two; otherwise nullptr.
const Edn* second_of_pair(const Edn& value) {
  const auto* items = items_of(value);
  return items != nullptr && items->size() == 2 ? &items->back() : nullptr;
}

// Whether any invocation has the form [key value], or [key [from to]] for a cas.
bool has_register_keys(const History& history) {
  return std::any_of(history.ops.begin(), history.ops.end(), [&](const Op& op) {
    if (op.type != OpType::invoke || op.process.is_nemesis()) return false;
    const Edn value = value_edn(op, history.elements);
    const Edn* const second = second_of_pair(value);
    if (second == nullptr) return false;
    return op.f == "cas" ? second_of_pair(*second) != nullptr : op.f == "read" || op.f == "write";
  });
}

bool reports_missing_key(const Op& completion) {
  const auto* parts = items_of(completion.error);
  const Edn& name = parts == nullptr || parts->empty() ? completion.error : parts->front();
  return completion.type == OpType::fail &&
         (name.is_keyword("key-does-not-exist") || name == Edn("key-does-not-exist"));
}

class Collector {
 public:
  Collector(const History& history, NilReads nil_reads)
      : history_(history), nil_reads_(nil_reads), has_keys_(has_register_keys(history)) {}

  std::vector<std::pair<Edn, KeyInProgress>> run() {
    for (std::size_t i = 0; i < history_.ops.size(); ++i) {
      const Op& op = history_.ops[i];
      const bool counts = op.f == "read" || op.f == "write" || op.f == "cas";
      if (op.process.is_nemesis() || !counts) continue;
      if (op.type == OpType::invoke) {
        open_[op.process.id] = i;
        continue;
      }
      const auto invocation = open_.find(op.process.id);
      if (invocation == open_.end()) continue;
      take(invocation->second, op.type, i);
      open_.erase(invocation);
    }
    // What had no completion at the end may still happen.
    for (const auto& [process, invoked] : open_) take(invoked, OpType::info, 0);
    return std::move(keys_);
  }

 private:
  [[noreturn]] void fail(const Op& op) const {
    const std::string value = op.f == "cas" ? "[from to]" : "value";
    throw std::invalid_argument(fmt::format(
        "operation {}: expected the value of :{} to be {}", op.index, op.f,
        has_keys_ ? fmt::format("[key {}], because other operations have keys", value) : value));
  }

  // The value without its key.
  const Edn& second(const Edn& pair, const Op& op) const {
    const Edn* const value = has_keys_ ? second_of_pair(pair) : &pair;
    if (value == nullptr) fail(op);
    return *value;
  }

  KeyInProgress& key(const Edn& pair) {
    const Edn name = has_keys_ ? items_of(pair)->front() : Edn();
    const auto [place, is_new] = places_.try_emplace(name, keys_.size());
    if (is_new) keys_.emplace_back(name, KeyInProgress{});
    return keys_[place->second].second;
  }

  void take(std::size_t invoked, OpType outcome, std::size_t completed) {
    const Op& op = history_.ops[invoked];
    const Edn asked = value_edn(op, history_.elements);
    const Edn& value = second(asked, op);
    KeyInProgress& at = key(asked);
    if (outcome == OpType::fail) {
      if (op.f == "read" && nil_reads_ == NilReads::are_checked &&
          reports_missing_key(history_.ops[completed])) {
        at.operations.push_back({.kind = Kind::read, .invoked = invoked, .completed = completed});
      }
      return;
    }
    RegisterOperation next{
        .kind = Kind::write,
        .invoked = invoked,
        .completed = outcome == OpType::ok ? completed : RegisterOperation::never};
    if (op.f == "read") {
      if (outcome != OpType::ok) return;
      const Edn got = value_edn(history_.ops[completed], history_.elements);
      const Edn& read = second(got, history_.ops[completed]);
      if (read.is_nil() && nil_reads_ == NilReads::fit_any_state) return;
      next.kind = Kind::read;
      next.expected = at.numbers.of(read);
    } else if (op.f == "write") {
      next.written = at.numbers.of(value);
    } else {
      const auto* swap = items_of(value);
      if (swap == nullptr || swap->size() != 2) fail(op);
      next.kind = Kind::cas;
      next.expected = at.numbers.of(swap->front());
      next.written = at.numbers.of(swap->back());
    }
    at.operations.push_back(next);
  }

  const History& history_;
  NilReads nil_reads_;
  bool has_keys_;
  std::unordered_map<std::int64_t, std::size_t> open_;  // positions of invocations, by process
  std::vector<std::pair<Edn, KeyInProgress>> keys_;
  std::map<Edn, std::size_t> places_;
};

std::string describe(const KeyResult& key, const RegisterOperation& operation) {
  const auto& values = key.values;
  switch (operation.kind) {
    case Kind::read:
      return fmt::format("a read returned {}", to_string(values[operation.expected]));
    case Kind::write:
      return fmt::format("a write of {} succeeded", to_string(values[operation.written]));
    case Kind::cas:
      return fmt::format("a cas from {} to {} succeeded", to_string(values[operation.expected]),
                         to_string(values[operation.written]));
  }
  return {};
}

Edn list_of_values(const KeyResult& key, const std::vector<std::uint32_t>& numbers) {
  EdnVector list;
  for (const auto number : numbers) list.items.push_back(key.values[number]);
  return list;
}

// The completion of an operation, or its invocation if it has none.
const Op& entry_of(const RegisterOperation& operation, const History& history) {
  const bool completes = operation.completed != RegisterOperation::never;
  return history.ops[completes ? operation.completed : operation.invoked];
}

Edn entries(const KeyResult& key, const std::vector<std::size_t>& numbers, const History& history) {
  EdnVector list;
  for (const auto number : numbers) {
    list.items.push_back(to_edn(entry_of(key.operations[number], history), history.elements));
  }
  return list;
}

// "the register can only have held 2, 3 at that time"
std::string objection_to(const RegisterOperation& failed, const KeyResult& key,
                         const Counterexample& found) {
  const auto is_there = [&](std::uint32_t number) {
    return std::binary_search(found.possible.begin(), found.possible.end(), number);
  };
  const auto held = [&](std::uint32_t number) {
    return key.values[number].is_nil() ? "nothing" : to_string(key.values[number]);
  };
  // What the others did and saw fits only if the value stayed as it was.
  if (failed.kind == Kind::cas && is_there(failed.expected)) {
    return fmt::format(
        "the register can only have held {} at that time if this cas did not change it",
        held(failed.expected));
  }
  if (found.possible == std::vector<std::uint32_t>{0}) {
    return "the register can only have been empty at that time";
  }
  std::vector<std::string> values;
  for (const auto number : found.possible) values.push_back(held(number));
  return fmt::format("the register can only have held {} at that time", fmt::join(values, ", "));
}

void add_counterexample(EdnMap& map, const KeyResult& key, const Counterexample& found,
                        const History& history) {
  const RegisterOperation& failed = key.operations[found.operation];
  map.set("why",
          fmt::format("{}{}, but {}", key.key.is_nil() ? "" : "key " + to_string(key.key) + ": ",
                      describe(key, failed), objection_to(failed, key, found)));
  map.set("op", to_edn(history.ops[failed.completed], history.elements));
  std::optional<std::size_t> previous;
  for (const auto& operation : key.operations) {
    const bool before = operation.completed < failed.completed;
    if (before && (!previous || operation.completed > *previous)) previous = operation.completed;
  }
  map.set("previous-ok", previous ? to_edn(history.ops[*previous], history.elements) : Edn());
  map.set("possible-values", list_of_values(key, found.possible));
  EdnVector configs;
  for (const auto& prefix : found.prefixes) {
    configs.items.push_back(Edn::map({{"model", Edn::map({{"value", key.values[prefix.value]}})},
                                      {"last-ops", entries(key, prefix.last, history)},
                                      {"pending", entries(key, prefix.open, history)}}));
  }
  map.set("configs", std::move(configs));
}

std::string too_much(LinearizabilityResult::Limit limit) {
  const LinearizabilityLimits limits;
  switch (limit) {
    case LinearizabilityResult::Limit::none:
      break;
    case LinearizabilityResult::Limit::configurations:
      return fmt::format("reached its limit: more than {} configurations at this operation",
                         limits.configurations);
    case LinearizabilityResult::Limit::comparisons:
      return fmt::format("reached its limit of {} comparisons", limits.comparisons);
    case LinearizabilityResult::Limit::open_operations:
      return fmt::format("reached its limit: more than {} operations are open at once",
                         LinearizabilityLimits::open_operations);
  }
  return {};
}

Edn linearizable_edn(const KeyResult& key, const History& history) {
  const LinearizabilityResult& result = key.result;
  EdnMap map;
  map.set("valid?", to_edn(result.validity));
  map.set("analyzer", Edn::keyword(result.is_depth_first ? "depth-first" : "just-in-time"));
  map.set("op-count", key.operations.size());
  map.set("configs-most", result.configurations_most);
  if (result.counterexample) add_counterexample(map, key, *result.counterexample, history);
  if (result.limit != LinearizabilityResult::Limit::none) {
    map.set("error", too_much(result.limit));
    map.set("op", to_edn(entry_of(key.operations[result.limit_at], history), history.elements));
  }
  return map;
}

}  // namespace

Validity LinKvResult::validity() const {
  Validity validity = Validity::valid;
  for (const auto& key : keys) validity = merge(validity, key.result.validity);
  return validity;
}

NilReadCounts count_nil_reads(const History& history) {
  const bool has_keys = has_register_keys(history);
  NilReadCounts counts;
  for (const Op& op : history.ops) {
    if (op.f != "read" || op.process.is_nemesis()) continue;
    if (reports_missing_key(op)) ++counts.failed;
    if (op.type != OpType::ok) continue;
    const Edn value = value_edn(op, history.elements);
    const Edn* const read = has_keys ? second_of_pair(value) : &value;
    if (read != nullptr && read->is_nil()) ++counts.ok;
  }
  return counts;
}

LinKvResult check_lin_kv(const History& history, NilReads nil_reads) {
  LinKvResult result;
  for (auto& [key, collected] : Collector(history, nil_reads).run()) {
    LinearizabilityResult found = check_register(collected.operations);
    result.keys.push_back({.key = key,
                           .operations = std::move(collected.operations),
                           .values = collected.numbers.values(),
                           .result = std::move(found)});
  }
  return result;
}

Edn to_edn(const LinKvResult& result, const History& history) {
  EdnMap results;
  EdnVector failures;
  for (const auto& key : result.keys) {
    const Edn verdict = to_edn(key.result.validity);
    results.entries.push_back({key.key, Edn::map({{"linearizable", linearizable_edn(key, history)},
                                                  {"timeline", Edn::map({{"valid?", true}})},
                                                  {"valid?", verdict}})});
    if (key.result.validity == Validity::invalid) failures.items.push_back(key.key);
  }
  return Edn::map({{"valid?", to_edn(result.validity())},
                   {"results", std::move(results)},
                   {"failures", std::move(failures)}});
}

std::optional<Duration> contradiction_at(const Edn& result) {
  const Edn* const results = result.at("results");
  const auto* const keys = results == nullptr ? nullptr : results->get_if<EdnMap>();
  if (keys == nullptr) return std::nullopt;
  for (const EdnEntry& key : keys->entries) {
    const Edn* const valid = key.value.at("valid?");
    const Edn* const time = key.value.at("linearizable", "op", "time");
    const auto* const number = time == nullptr ? nullptr : time->get_if<std::int64_t>();
    if (valid != nullptr && *valid == Edn(false) && number != nullptr) return Duration(*number);
  }
  return std::nullopt;
}

}  // namespace bruit::workbench

// The results of lin_kv.h as EDN, with the reason for each failure.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "bruit/checkers/history/edn_items.h"
#include "bruit/checkers/history/history_io.h"
#include "bruit/checkers/register/lin_kv.h"

namespace bruit::workbench {
namespace {

std::string describe(const KeyResult& key, const RegisterOperation& operation) {
  const auto& values = key.values;
  switch (operation.kind) {
    case RegisterOperation::Kind::read:
      return fmt::format("a read returned {}", to_string(values[operation.expected]));
    case RegisterOperation::Kind::write:
      return fmt::format("a write of {} succeeded", to_string(values[operation.written]));
    case RegisterOperation::Kind::cas:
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
  if (failed.kind == RegisterOperation::Kind::cas && is_there(failed.expected)) {
    return fmt::format(
        "the register can only have held {} at that time if this cas did not change it",
        held(failed.expected));
  }
  if (found.possible.size() == 1 && key.values[found.possible.front()].is_nil()) {
    return "the register can only have been empty at that time";
  }
  std::vector<std::string> values;
  values.reserve(found.possible.size());
  for (const auto number : found.possible) values.push_back(held(number));
  return fmt::format("the register can only have held {} at that time", fmt::join(values, ", "));
}

void add_counterexample(EdnMap& map, const KeyResult& key, const Counterexample& found,
                        const History& history) {
  const RegisterOperation& failed = key.operations[found.operation];
  map.set("why", describe_violation(key));
  map.set("op", to_edn(history.ops[failed.completed], history.elements));
  const auto previous = previous_success(key);
  map.set("previous-ok", previous ? to_edn(history.ops[*previous], history.elements) : Edn());
  if (key.failed_write)
    map.set("failed-write", to_edn(history.ops[*key.failed_write], history.elements));
  if (key.may_be_stale) map.set("may-be-stale?", true);
  map.set("possible-values", list_of_values(key, found.possible));
  EdnVector configs;
  for (const auto& prefix : found.prefixes) {
    configs.items.push_back(Edn::map({{"model", Edn::map({{"value", key.values[prefix.value]}})},
                                      {"last-ops", entries(key, prefix.last, history)},
                                      {"pending", entries(key, prefix.open, history)}}));
  }
  map.set("configs", std::move(configs));
}

}  // namespace

bool reports_missing_key(const Op& completion) {
  const auto* parts = items_of(completion.error);
  const Edn& name = parts == nullptr || parts->empty() ? completion.error : parts->front();
  return completion.type == OpType::fail &&
         (name.is_keyword("key-does-not-exist") || name == Edn("key-does-not-exist"));
}

const Op& rejected_reply(const KeyResult& key, const History& history) {
  return history.ops[key.operations[key.result.counterexample.value().operation].completed];
}

std::string describe_violation(const KeyResult& key) {
  const Counterexample& found = key.result.counterexample.value();
  const RegisterOperation& failed = key.operations[found.operation];
  return fmt::format("{}{}, but {}", key.key.is_nil() ? "" : "key " + to_string(key.key) + ": ",
                     describe(key, failed), objection_to(failed, key, found));
}

std::optional<std::size_t> previous_success(const KeyResult& key) {
  const RegisterOperation& failed = key.operations[key.result.counterexample.value().operation];
  std::optional<std::size_t> previous;
  for (const auto& operation : key.operations) {
    const bool before = operation.completed < failed.completed;
    if (before && (!previous || operation.completed > *previous)) previous = operation.completed;
  }
  return previous;
}

std::string describe_limit(LinearizabilityResult::Limit limit) {
  const LinearizabilityLimits limits;
  switch (limit) {
    case LinearizabilityResult::Limit::none:
      break;
    case LinearizabilityResult::Limit::configurations:
      return fmt::format("reached its limit: more than {} configurations at this operation",
                         limits.configurations);
    case LinearizabilityResult::Limit::comparisons:
      return fmt::format("reached its limit of {} comparisons", limits.comparisons);
    case LinearizabilityResult::Limit::steps:
      return fmt::format("reached its limit of {} steps", limits.depth_first_work);
    case LinearizabilityResult::Limit::open_operations:
      return fmt::format("reached its limit: more than {} operations are open at once",
                         LinearizabilityLimits::open_operations);
  }
  return {};
}

Edn to_edn(const KeyResult& key, const History& history) {
  const LinearizabilityResult& result = key.result;
  EdnMap map;
  map.set("valid?", to_edn(result.validity));
  map.set("analyzer", Edn::keyword(result.is_depth_first ? "depth-first" : "just-in-time"));
  map.set("op-count", key.operations.size());
  map.set("configs-most", result.configurations_most);
  if (result.counterexample) add_counterexample(map, key, *result.counterexample, history);
  if (result.limit != LinearizabilityResult::Limit::none) {
    map.set("error", describe_limit(result.limit));
    map.set("op", to_edn(entry_of(key.operations[result.limit_at], history), history.elements));
  }
  return map;
}

Edn to_edn(const LinKvResult& result, const History& history) {
  EdnMap results;
  EdnVector failures;
  for (const auto& key : result.keys) {
    const Edn verdict = to_edn(key.result.validity);
    results.entries.push_back({key.key, Edn::map({{"linearizable", to_edn(key, history)},
                                                  {"timeline", Edn::map({{"valid?", true}})},
                                                  {"valid?", verdict}})});
    if (key.result.validity == Validity::invalid) failures.items.push_back(key.key);
  }
  EdnMap map;
  map.set("valid?", to_edn(result.validity()));
  map.set("results", std::move(results));
  map.set("failures", std::move(failures));
  if (result.better_initial && result.better_initial->makes_valid)
    map.set("valid-with-initial-value", result.better_initial->value);
  return map;
}

}  // namespace bruit::workbench

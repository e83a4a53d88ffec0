#include "bruit/checkers/register/lin_kv.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <stdexcept>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

#include "bruit/checkers/history/edn_items.h"
#include "bruit/checkers/history/history_io.h"

namespace bruit::workbench {
namespace {

using Kind = RegisterOperation::Kind;

// For searches that only improve an explanation.
constexpr LinearizabilityLimits probe_limits{.comparisons = 50'000'000,
                                             .depth_first_work = 5'000'000};

// Gives each value of a key a number, the initial value the number 0.
class Numbers {
 public:
  explicit Numbers(const Edn& initial) : numbers_{{without_lists(initial), 0}}, values_{initial} {}

  std::uint32_t of(const Edn& value) {
    const auto [place, is_new] =
        numbers_.try_emplace(without_lists(value), static_cast<std::uint32_t>(numbers_.size()));
    if (is_new) values_.push_back(value);
    return place->second;
  }
  const std::vector<Edn>& values() const { return values_; }

 private:
  std::map<Edn, std::uint32_t> numbers_;
  std::vector<Edn> values_;
};

struct KeyInProgress {
  std::vector<RegisterOperation> operations;
  std::vector<RegisterOperation> failures;  // writes and swaps
  Numbers numbers;
};

// The second item of a list or vector of two; otherwise nullptr.
const Edn* second_of_pair(const Edn& value) {
  const auto* items = items_of(value);
  return items != nullptr && items->size() == 2 ? &items->back() : nullptr;
}

// Whether any invocation has the form [key value], or [key [from to]] for a cas.
bool has_register_keys(const History& history, Pairs pairs) {
  if (pairs == Pairs::are_values) return false;
  return std::any_of(history.ops.begin(), history.ops.end(), [&](const Op& op) {
    if (op.type != OpType::invoke || op.process.is_nemesis()) return false;
    const Edn value = value_edn(op, history.elements);
    const Edn* const second = second_of_pair(value);
    if (second == nullptr) return false;
    return op.f == "cas" ? second_of_pair(*second) != nullptr : op.f == "read" || op.f == "write";
  });
}

bool is_acknowledgement(const Edn& value) {
  return value == Edn(true) || value.is_keyword("ok") || value == Edn("ok") || value == Edn("OK");
}

class Collector {
 public:
  Collector(const History& history, const RegisterRules& rules)
      : history_(history),
        nil_reads_(rules.nil_reads),
        initial_(rules.initial),
        has_keys_(has_register_keys(history, rules.pairs)) {}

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

  ChosenValues chosen_values() && {
    if (!lets_system_choose_) chosen_.unknown_writes.clear();
    return std::move(chosen_);
  }

 private:
  [[noreturn]] void fail(const Op& op) const {
    const std::string value = op.f == "cas" ? "[from to]" : "value";
    throw std::invalid_argument(
        fmt::format("operation {}: expected the value of :{} to be {}", op.index, op.f,
                    has_keys_ ? fmt::format("[key {}], because other operations have keys. If "
                                            "their pairs are values, pass --pairs-are-values",
                                            value)
                              : value));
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
    if (is_new)
      keys_.emplace_back(
          name, KeyInProgress{.operations = {}, .failures = {}, .numbers = Numbers(initial_)});
    return keys_[place->second].second;
  }

  // As in Knossos, the value of a successful write or cas is that of its completion, since the
  // system may have chosen it. Nothing if the completion reports no such value.
  std::optional<Edn> reported_by(const Op& completion, const Edn& argument) const {
    const Edn whole = value_edn(completion, history_.elements);
    const Edn* const value = has_keys_ ? second_of_pair(whole) : &whole;
    if (value == nullptr || value->is_nil()) return std::nullopt;
    if (!argument.is_nil() && is_acknowledgement(*value)) return std::nullopt;
    if (completion.f == "cas" && second_of_pair(*value) == nullptr) return std::nullopt;
    return *value;
  }

  void take(std::size_t invoked, OpType outcome, std::size_t completed) {
    const Op& op = history_.ops[invoked];
    const Edn asked = value_edn(op, history_.elements);
    const Edn& argument = second(asked, op);
    const std::optional<Edn> reported = outcome == OpType::ok && op.f != "read"
                                            ? reported_by(history_.ops[completed], argument)
                                            : std::nullopt;
    const Edn& value = reported ? *reported : argument;
    KeyInProgress& at = key(asked);
    if (reported && without_lists(*reported) != without_lists(argument)) {
      ++chosen_.count;
      lets_system_choose_ = lets_system_choose_ || argument.is_nil();
    }
    if (outcome == OpType::info && op.f == "write" && argument.is_nil())
      chosen_.unknown_writes.push_back(op.index);
    RegisterOperation next{
        .kind = Kind::write,
        .invoked = invoked,
        .completed = outcome == OpType::info ? RegisterOperation::never : completed};
    if (op.f == "read") {
      if (outcome != OpType::info) take_read(next, at);
      return;
    }
    if (op.f == "write") {
      next.written = at.numbers.of(value);
    } else if (const auto* swap = items_of(value); swap != nullptr && swap->size() == 2) {
      next.kind = Kind::cas;
      next.expected = at.numbers.of(swap->front());
      next.written = at.numbers.of(swap->back());
    } else if (outcome == OpType::fail) {
      return;
    } else {
      fail(op);
    }
    (outcome == OpType::fail ? at.failures : at.operations).push_back(next);
  }

  void take_read(RegisterOperation read, KeyInProgress& at) {
    const Op& completion = history_.ops[read.completed];
    if (completion.type != OpType::ok && !reports_missing_key(completion)) return;
    const Edn got = value_edn(completion, history_.elements);
    const Edn found = completion.type == OpType::ok ? second(got, completion) : Edn();
    if (found.is_nil() && nil_reads_ == NilReads::fit_any_state) return;
    read.kind = Kind::read;
    read.expected = at.numbers.of(found);
    at.operations.push_back(read);
  }

  const History& history_;
  NilReads nil_reads_;
  Edn initial_;
  bool has_keys_;
  ChosenValues chosen_;
  bool lets_system_choose_ = false;                     // a write of nil has completed with a value
  std::unordered_map<std::int64_t, std::size_t> open_;  // positions of invocations, by process
  std::vector<std::pair<Edn, KeyInProgress>> keys_;
  std::map<Edn, std::size_t> places_;
};

// Whether the operation of the counterexample fits once `extra` may have happened too.
bool fits_with(const KeyResult& key, const RegisterOperation& failed,
               const RegisterOperation& extra) {
  std::vector<RegisterOperation> operations = history_until(key.operations, failed.completed);
  operations.insert(operations.begin(), extra);
  return check_register(operations, probe_limits).validity == Validity::valid;
}

// Swaps fail often and for a good reason, so a failed cas is blamed only for a value that no other
// operation wrote. A failed write is blamed only if it is the latest write of the value.
void find_failed_write(KeyResult& key, const std::vector<RegisterOperation>& failures) {
  if (!key.result.counterexample) return;
  const RegisterOperation& failed = key.operations[key.result.counterexample->operation];
  const auto writes_it = [&](const RegisterOperation& operation) {
    return operation.kind != Kind::read && operation.written == failed.expected &&
           operation.invoked < failed.completed;
  };
  const bool is_written = std::ranges::any_of(key.operations, writes_it);
  const bool has_other_source = failed.expected == 0 || is_written;
  const auto latest = [&](Kind kind) {
    return std::find_if(failures.rbegin(), failures.rend(), [&](const RegisterOperation& each) {
      return each.kind == kind && writes_it(each);
    });
  };
  auto suspect = latest(Kind::write);
  if (suspect == failures.rend() && !has_other_source) suspect = latest(Kind::cas);
  if (suspect == failures.rend()) return;
  RegisterOperation open = *suspect;
  open.completed = RegisterOperation::never;
  const bool is_latest = std::ranges::none_of(key.operations, [&](const RegisterOperation& each) {
    return writes_it(each) && each.invoked > open.invoked;
  });
  if (has_other_source && !(is_latest && fits_with(key, failed, open))) return;
  key.failed_write = suspect->completed;
  key.may_be_stale = is_written;
}

// The verdict on the operations if the register starts with the value of this number.
Validity validity_from(std::vector<RegisterOperation> operations, std::uint32_t initial) {
  const auto exchange = [&](std::uint32_t& number) {
    if (number == 0 || number == initial) number = initial - number;
  };
  for (RegisterOperation& operation : operations) {
    exchange(operation.expected);
    exchange(operation.written);
  }
  return check_register(operations, probe_limits).validity;
}

// The numbers of the initial values with which `failed` fits.
std::vector<std::uint32_t> initial_values_for(const KeyResult& key,
                                              const RegisterOperation& failed) {
  // A swap without an outcome may have hidden the initial value from the failed operation.
  constexpr std::size_t candidates_max = 8;
  std::vector<std::uint32_t> candidates{failed.expected};
  for (const RegisterOperation& operation : key.operations) {
    const bool may_hide = operation.kind == Kind::cas && operation.invoked < failed.completed &&
                          operation.completed > failed.completed;
    if (may_hide && candidates.size() < candidates_max &&
        std::ranges::count(candidates, operation.expected) == 0) {
      candidates.push_back(operation.expected);
    }
  }
  const std::vector<RegisterOperation> earlier = history_until(key.operations, failed.completed);
  std::erase_if(candidates, [&](std::uint32_t number) {
    return number == 0 || validity_from(earlier, number) != Validity::valid;
  });
  return candidates;
}

}  // namespace

Validity LinKvResult::validity() const {
  Validity validity = Validity::valid;
  for (const auto& key : keys) validity = merge(validity, key.result.validity);
  return validity;
}

NilReadCounts count_nil_reads(const History& history, Pairs pairs) {
  const bool has_keys = has_register_keys(history, pairs);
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

LinKvResult check_lin_kv(const History& history, const RegisterRules& rules) {
  LinKvResult result;
  Collector collector(history, rules);
  for (auto& [key, collected] : collector.run()) {
    LinearizabilityResult found = check_register(collected.operations);
    result.keys.push_back({.key = key,
                           .operations = std::move(collected.operations),
                           .values = collected.numbers.values(),
                           .result = std::move(found)});
    find_failed_write(result.keys.back(), collected.failures);
  }
  result.chosen = std::move(collector).chosen_values();
  return result;
}

std::optional<InitialValue> find_initial_value(const LinKvResult& result, const History& history,
                                               RegisterRules rules) {
  constexpr std::size_t keys_max = 2;  // as many as the reasons show
  std::size_t keys = 0;
  std::optional<InitialValue> partial;
  for (const KeyResult& key : result.keys) {
    if (!key.result.counterexample) continue;
    if (++keys > keys_max) break;
    const RegisterOperation& failed = key.operations[key.result.counterexample->operation];
    for (const std::uint32_t number : initial_values_for(key, failed)) {
      rules.initial = key.values[number];
      if (keys == 1 && validity_from(key.operations, number) != Validity::invalid &&
          check_lin_kv(history, rules).validity() == Validity::valid) {
        return InitialValue{.value = rules.initial, .makes_valid = true};
      }
      if (!partial) partial = InitialValue{.value = rules.initial};
    }
  }
  return partial;
}

}  // namespace bruit::workbench

#include "bruit/checkers/objects/key_value.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <stdexcept>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include "bruit/basics/excerpt.h"
#include "bruit/basics/phrases.h"
#include "bruit/basics/utf8.h"
#include "bruit/checkers/history/edn_items.h"
#include "bruit/checkers/history/history_io.h"
#include "bruit/checkers/history/shape/calls.h"
#include "bruit/checkers/register/model_check.h"

namespace bruit::workbench {
namespace {

using Kind = RegisterOperation::Kind;

// Equal values, and only these, have equal bytes. No string of a history has the byte 0xff.
std::string bytes_of(const Edn& value) {
  if (const auto* text = value.get_if<std::string>()) return *text;
  return value.is_nil() ? "" : "\xff" + canonical_text(without_lists(value));
}

// A state is a prefix of some results of gets. All other values are Model::unreadable, so the
// search does not try the orders of appends that no get has seen.
class KeyValueModel final : public Model {
 public:
  explicit KeyValueModel(const KeyResult& object) : values_(object.values) {
    for (const Edn& value : values_) bytes_.push_back(bytes_of(value));
    for (const RegisterOperation& operation : object.operations) {
      if (operation.kind == Kind::read) results_.emplace_back(bytes_[operation.expected]);
    }
    std::ranges::sort(results_);
    const Prefix initial = extend({.end = results_.size()}, bytes_.front());
    prefixes_.push_back(initial);
    states_.emplace(initial, 0);
  }

  std::optional<State> step(State state, const RegisterOperation& operation) override {
    if (operation.kind == Kind::write)
      return state_of(extend({.end = results_.size()}, bytes_[operation.written]));
    const bool is_append = operation.kind == Kind::cas;
    if (state == unreadable) return is_append ? std::optional(state) : std::nullopt;
    const Prefix prefix = prefixes_[state];
    if (is_append) return state_of(extend(prefix, bytes_[operation.written]));
    // A prefix sorts before the longer strings that have it.
    const std::string& result = bytes_[operation.expected];
    const bool fits = prefix.begin < prefix.end && result.size() == prefix.size &&
                      results_[prefix.begin] == result;
    return fits ? std::optional(state) : std::nullopt;
  }

  void apply(Edn& value, const RegisterOperation& operation) const override {
    if (operation.kind == Kind::write) value = values_[operation.written];
    if (operation.kind != Kind::cas) return;
    if (value.is_nil()) value = "";
    *value.get_if<std::string>() += bytes_[operation.written];
  }

 private:
  // The first `size` bytes, which the results from `begin` to `end` share.
  struct Prefix {
    std::size_t begin = 0;
    std::size_t end = 0;
    std::size_t size = 0;

    bool operator<(const Prefix& other) const {
      return std::tie(begin, end, size) < std::tie(other.begin, other.end, other.size);
    }
  };

  Prefix extend(const Prefix& prefix, std::string_view suffix) const {
    const auto range = std::span(results_).subspan(prefix.begin, prefix.end - prefix.begin);
    const auto found = std::ranges::equal_range(range, suffix, {}, [&](std::string_view result) {
      return result.substr(prefix.size, suffix.size());
    });
    const std::size_t begin =
        prefix.begin + static_cast<std::size_t>(found.begin() - range.begin());
    return {.begin = begin,
            .end = begin + static_cast<std::size_t>(found.end() - found.begin()),
            .size = prefix.size + suffix.size()};
  }

  State state_of(const Prefix& prefix) {
    if (prefix.begin == prefix.end) return unreadable;
    const auto [place, is_new] = states_.try_emplace(prefix, static_cast<State>(prefixes_.size()));
    if (is_new) prefixes_.push_back(prefix);
    return place->second;
  }

  std::vector<Edn> values_;
  std::vector<std::string> bytes_;         // of `values_`
  std::vector<std::string_view> results_;  // of the gets, sorted
  std::vector<Prefix> prefixes_;           // by state
  std::map<Prefix, State> states_;
};

// The result of a get, or else the argument. Some stores answer an append with the previous value.
Edn value_of_call(const Call& call, const History& history) {
  const Op& invocation = history.ops[call.invoked];
  Edn argument = value_edn(invocation, history.elements);
  if (call.outcome != OpType::ok || !call.completed ||
      (invocation.f != "get" && !argument.is_nil()))
    return argument;
  return value_edn(history.ops[*call.completed], history.elements);
}

KeyResult collect_key_value_operations(const History& history, const Edn& initial) {
  KeyResult object;
  object.values = {initial.is_nil() ? Edn("") : initial};
  std::map<std::string, std::uint32_t> numbers{{bytes_of(initial), 0}};
  for (const Call& call : calls_of(history, {"get", "put", "append"})) {
    const std::string& f = history.ops[call.invoked].f;
    if (call.outcome == OpType::fail || (f == "get" && call.outcome != OpType::ok)) continue;
    const Edn value = value_of_call(call, history);
    const auto [number, is_new] =
        numbers.try_emplace(bytes_of(value), static_cast<std::uint32_t>(numbers.size()));
    if (is_new) object.values.push_back(value);
    RegisterOperation operation{.kind = f == "put" ? Kind::write : Kind::cas,
                                .invoked = call.invoked};
    if (f == "get") operation.kind = Kind::read;
    (f == "get" ? operation.expected : operation.written) = number->second;
    if (call.outcome == OpType::ok) operation.completed = call.completed.value_or(0);
    object.operations.push_back(operation);
    object.labels.push_back(fmt::format("{} {}", f, excerpt_of_end(to_string(value))));
  }
  if (!std::ranges::contains(object.operations, Kind::cas, &RegisterOperation::kind)) return object;
  for (const Edn& value : object.values) {
    if (value.is_nil() || value.get_if<std::string>() != nullptr) continue;
    throw std::invalid_argument(
        fmt::format("expected the key of operation {}, which has an :append, to hold only strings, "
                    "found {}",
                    history.ops.front().index, excerpt(to_string(value))));
  }
  return object;
}

// Long strings mostly agree at first, so both are shown from shortly before their first difference.
std::string describe_wrong_get(const KeyResult& object, const History& history) {
  const Counterexample& found = object.result.counterexample.value();
  const std::string returned =
      to_string(object.values[object.operations[found.operation].expected]);
  std::string closest;
  std::size_t common = 0;
  for (const std::uint32_t state : found.possible) {
    std::string text = to_string(object.values[state]);
    const auto size =
        static_cast<std::size_t>(std::ranges::mismatch(text, returned).in1 - text.begin());
    if (!closest.empty() && size <= common) continue;
    closest = std::move(text);
    common = size;
  }
  constexpr std::size_t context = 30;
  const auto shown = [&](std::string_view text) {
    std::size_t split = std::min(common, text.size());
    while (split > 0 && split < text.size() && is_continuation(text[split])) --split;
    return excerpt_of_end(text.substr(0, split), context) + excerpt(text.substr(split));
  };
  return fmt::format(
      "the get of {} returned {}, but a valid order of the earlier operations gives {}",
      who(rejected_reply(object, history)), shown(returned), shown(closest));
}

}  // namespace

CheckResult check_key_value(const History& history, const Edn& initial) {
  KeyResult operations = collect_key_value_operations(history, initial);
  KeyValueModel model(operations);
  CheckResult result = check_model(model, std::move(operations), history);
  const KeyResult& object = result.pictures.linearizations.keys.front();
  if (result.validity == Validity::invalid) {
    const std::string why = describe_wrong_get(object, history);
    result.map.get_if<EdnMap>()->set("why", why);
    result.reasons = {
        "The key is not linearizable: no order of the operations explains the results.",
        capitalised(why) + "."};
  } else if (result.validity == Validity::unknown) {
    result.reasons = {fmt::format("It is unknown whether the key is linearizable. The search {}.",
                                  describe_limit(object.result.limit))};
  }
  return result;
}

void cover_key_value(const History& history, Coverage& coverage) {
  std::vector<const Op*> unrecorded;
  bool lets_system_choose = false;
  for (const Call& call : calls_of(history, {"get", "put", "append"})) {
    const Op& invocation = history.ops[call.invoked];
    const Edn argument = value_edn(invocation, history.elements);
    const Edn value = value_of_call(call, history);
    if (invocation.f != "get") {
      lets_system_choose = lets_system_choose || argument != value;
      if (call.outcome == OpType::info && argument.is_nil()) unrecorded.push_back(&invocation);
    } else if (!bytes_of(argument).empty() && argument != value) {
      coverage.add_unchecked("get", "its argument may name a key; write keys as [key value]",
                             Coverage::Doubt::always);
      coverage.add_dropped(0);
    }
  }
  if (!lets_system_choose) return;
  for (const Op* write : unrecorded) coverage.add_unrecorded_write(write->f, write->index);
}

}  // namespace bruit::workbench

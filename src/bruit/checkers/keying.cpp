#include "bruit/checkers/keying.h"

#include <fmt/format.h>

#include <algorithm>
#include <numeric>
#include <optional>
#include <stdexcept>
#include <string>
#include <unordered_map>
#include <utility>

#include "bruit/checkers/history/edn_items.h"
#include "bruit/checkers/history/history_io.h"

namespace bruit::workbench {
namespace {

struct KeyedValue {
  Edn key;
  Edn value;
};

std::optional<KeyedValue> as_pair(const Op& op, const ElementTable& elements) {
  const auto* list = std::get_if<ElementList>(&op.value);
  if (list != nullptr && list->size() != 2) return std::nullopt;
  const Edn value = value_edn(op, elements);
  const auto* items = items_of(value);
  if (items == nullptr || items->size() != 2) return std::nullopt;
  return KeyedValue{items->front(), items->back()};
}

const Edn* key_field(const History& history, const Call& call) {
  const Edn* const first = history.ops[call.invoked].more.at("key");
  const Edn* const second = call.completed ? history.ops[*call.completed].more.at("key") : nullptr;
  if (first != nullptr && second != nullptr && *first != *second) {
    throw std::invalid_argument(
        fmt::format("operation {}: it was invoked with the :key {}, but completed with the :key {}",
                    history.ops[call.invoked].index, to_string(*first), to_string(*second)));
  }
  return first != nullptr ? first : second;
}

// The checkers would otherwise assign the result to a key that the client may not have used.
void expect_same_pair_key(const History& history, const Call& call) {
  if (call.outcome != OpType::ok || !call.completed) return;
  const Op& invocation = history.ops[call.invoked];
  const auto argument = as_pair(invocation, history.elements);
  const auto result = as_pair(history.ops[*call.completed], history.elements);
  if (!argument || !result || argument->key.is_nil()) return;
  if (invocation.f == "cas" && items_of(result->value) == nullptr) return;  // [from to], no key
  if (without_lists(argument->key) == without_lists(result->key)) return;
  throw std::invalid_argument(fmt::format(
      "operation {}: it was invoked with the key {}, but completed with the key {}. Record the "
      "same [key value] form in both entries",
      invocation.index, to_string(argument->key), to_string(result->key)));
}

// Whether the operation has the form that it has in a history with pairs.
bool fits_pairs(const History& history, const Call& call, Keys keys) {
  const Op& invocation = history.ops[call.invoked];
  const auto argument = as_pair(invocation, history.elements);
  if (invocation.f == "cas") return argument && items_of(argument->value) != nullptr;
  if (invocation.f == "get" && call.outcome != OpType::ok) return true;
  if (invocation.f != "read" || keys == Keys::of_registers) return argument.has_value();
  if (call.outcome != OpType::ok || !call.completed) return true;
  const Op& completion = history.ops[*call.completed];
  const auto result = as_pair(completion, history.elements);
  if (!result || keys != Keys::of_collections) return result.has_value();
  // One set whose elements are pairs can return two of them, as in [[1 2] [3 4]].
  if (!argument && items_of(result->key) != nullptr) return false;
  return result->value.is_nil() || members_of(result->value) != nullptr ||
         result->value.get_if<EdnMap>() != nullptr;
}

// Arguments alone leave a doubt: a value that is added, written or enqueued may itself be a pair.
bool proves_pairs(const History& history, const Call& call) {
  const Op& invocation = history.ops[call.invoked];
  if (invocation.f == "add" || invocation.f == "write" || invocation.f == "enqueue") return false;
  return call.outcome == OpType::ok || as_pair(invocation, history.elements);
}

// Nothing for an operation without an effect or a result that names no key.
std::optional<Edn> key_of(const History& history, const Call& call, Keying keying) {
  const Edn* const field = keying.by_field ? key_field(history, call) : nullptr;
  std::optional<KeyedValue> pair;
  if (keying.by_pair && call.completed && call.outcome == OpType::ok) {
    pair = as_pair(history.ops[*call.completed], history.elements);
  }
  if (keying.by_pair && (!pair || history.ops[call.invoked].f != "read")) {
    pair = as_pair(history.ops[call.invoked], history.elements);
  }
  if (!pair) return field == nullptr || keying.by_pair ? std::nullopt : std::optional(*field);
  if (field == nullptr || *field == pair->key) return pair->key;
  return Edn(EdnVector{{*field, pair->key}});
}

// A completion that reports no result may have any value.
Edn value_without_key(const History& history, const Op& op, Keying keying) {
  auto pair = keying.by_pair ? as_pair(op, history.elements) : std::nullopt;
  return pair ? std::move(pair->value) : value_edn(op, history.elements);
}

// Stores a value in the way of the history's reader.
OpValue store_value(const Op& op, Edn value, ElementTable& elements) {
  if (op.f == "add") return elements.intern(canonical_text(without_lists(std::move(value))));
  if (value.is_nil()) return Nil{};
  const auto* members = members_of(value);
  if (op.f != "read" || members == nullptr) return value;
  ElementList list;
  for (const Edn& member : *members)
    list.push_back(elements.intern(canonical_text(without_lists(member))));
  return list;
}

History part_of(const History& history, std::span<const std::size_t> positions, Keying keying) {
  History part;
  part.ops.reserve(positions.size());
  for (const std::size_t position : positions) {
    Op op = history.ops[position];
    op.value = store_value(op, value_without_key(history, op, keying), part.elements);
    part.ops.push_back(std::move(op));
  }
  return part;
}

}  // namespace

Keying find_keying(const History& history, const OperationNames& operations, Keys keys) {
  if (keys == Keys::none) return {};
  const std::vector<Call> calls = calls_of(history, operations);
  std::size_t with_field = 0;
  std::size_t without_field = 0;
  for (const Call& call : calls) {
    const bool matters = call.outcome == OpType::ok ||
                         (call.outcome == OpType::info && history.ops[call.invoked].f != "read");
    if (key_field(history, call) != nullptr) {
      ++with_field;
    } else if (matters) {
      ++without_field;
    }
  }
  const auto fits = [&](const Call& call) { return fits_pairs(history, call, keys); };
  const auto proves = [&](const Call& call) { return proves_pairs(history, call); };
  Keying keying{.by_field = with_field > 0 && without_field == 0,
                .by_pair = std::ranges::all_of(calls, fits) && std::ranges::any_of(calls, proves),
                .without_field = with_field == 0 ? 0 : without_field};
  if (keys != Keys::of_values || keying.has_keys()) return keying;
  const auto stray = std::ranges::find_if(calls, [&](const Call& call) {
    return proves(call) && as_pair(history.ops[call.invoked], history.elements);
  });
  if (stray != calls.end()) keying.stray_pair = stray->invoked;
  return keying;
}

void expect_same_pair_keys(const History& history, const OperationNames& operations) {
  for (const Call& call : calls_of(history, operations)) expect_same_pair_key(history, call);
}

void KeyedHistory::for_each(const KeyVisitor& visit) const {
  if (!has_keys()) {
    std::vector<std::size_t> positions(whole_.ops.size());
    std::iota(positions.begin(), positions.end(), 0);
    visit(Edn(), whole_, positions);
    return;
  }
  if (!parts_) parts_ = split();
  for (const Part& part : *parts_)
    visit(part.key, part_of(whole_, part.positions, keying_), part.positions);
}

std::vector<KeyedHistory::Part> KeyedHistory::split() const {
  std::vector<Part> parts;
  std::unordered_map<std::string, std::size_t> places;
  for (const Call& call : calls_of(whole_, operations_)) {
    std::optional<Edn> key = key_of(whole_, call, keying_);
    if (!key) continue;
    const auto [place, is_new] = places.try_emplace(canonical_text(*key), parts.size());
    if (is_new) parts.push_back({.key = *std::move(key)});
    std::vector<std::size_t>& positions = parts[place->second].positions;
    positions.push_back(call.invoked);
    if (call.completed) positions.push_back(*call.completed);
  }
  for (Part& part : parts) std::ranges::sort(part.positions);
  return parts;
}

void fold_key_fields(History& history, const OperationNames& operations, Keying keying) {
  for (const Call& call : calls_of(history, operations)) {
    const Edn key = key_of(history, call, keying).value_or(Edn());
    const auto fold = [&](Op& op) {
      op.value = Edn(EdnVector{{key, value_without_key(history, op, keying)}});
      op.more = {};
    };
    fold(history.ops[call.invoked]);
    if (call.completed) fold(history.ops[*call.completed]);
  }
}

}  // namespace bruit::workbench

#include "bruit/checkers/objects/queue.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <span>
#include <stdexcept>
#include <unordered_map>
#include <utility>

#include "bruit/basics/phrases.h"
#include "bruit/checkers/history/edn_items.h"
#include "bruit/checkers/history/shape/calls.h"
#include "bruit/checkers/validity.h"
#include "bruit/checkers/value_lists.h"

namespace bruit::workbench::jepsen {
namespace {

std::span<const Edn> dequeued_by(const Op& op) {
  if (op.type != OpType::ok || op.process.is_nemesis()) return {};
  if (op.f == "dequeue") return {&op.edn(), 1};
  // Some clients record the values of a drain as dequeues, and end it with a word such as
  // :exhausted.
  if (op.f != "drain" || op.edn().is_nil() || op.edn().get_if<EdnKeyword>() != nullptr) return {};
  if (const auto* values = members_of(op.edn())) return *values;
  throw std::invalid_argument(
      fmt::format("operation {}: expected a successful :drain to return a collection", op.index));
}

// How often one value passed through the queue.
struct Tally {
  const Edn* value = nullptr;
  std::size_t attempts = 0;
  std::size_t acknowledged = 0;
  std::size_t dequeued = 0;
  const Op* last_acknowledgement = nullptr;
  const Op* first_dequeue = nullptr;
};

// In the order of the values.
std::vector<Tally> tally_values(const History& history) {
  std::vector<Tally> tallies;
  std::unordered_map<std::string, std::size_t> places;
  const auto tally_of = [&](const Edn& value) -> Tally& {
    const auto [place, is_new] =
        places.try_emplace(canonical_text(without_lists(value)), tallies.size());
    if (is_new) tallies.push_back({.value = &value});
    return tallies[place->second];
  };
  for (const Op& op : history.ops) {
    for (const Edn& value : dequeued_by(op)) {
      Tally& tally = tally_of(value);
      if (++tally.dequeued == 1) tally.first_dequeue = &op;
    }
    if (op.f != "enqueue" || op.process.is_nemesis()) continue;
    if (op.type == OpType::invoke) ++tally_of(op.edn()).attempts;
    if (op.type != OpType::ok) continue;
    Tally& tally = tally_of(op.edn());
    ++tally.acknowledged;
    tally.last_acknowledgement = &op;
  }
  std::ranges::sort(tallies, [](const Tally& a, const Tally& b) { return *a.value < *b.value; });
  return tallies;
}

// Multisets: a value stands as often as it counts.
struct QueueBalance {
  std::size_t attempts = 0;
  std::size_t acknowledged = 0;
  std::size_t ok = 0;
  std::vector<Edn> lost;
  std::vector<Edn> unexpected;
  std::vector<Edn> duplicated;
  std::vector<Edn> recovered;
  const Op* lost_example = nullptr;
  const Op* unexpected_example = nullptr;

  void add(const Tally& tally) {
    const auto add_excess = [&](std::vector<Edn>& values, std::size_t count, std::size_t allowed) {
      if (count > allowed) values.insert(values.end(), count - allowed, *tally.value);
    };
    const std::size_t expected = std::min(tally.dequeued, tally.attempts);
    attempts += tally.attempts;
    acknowledged += tally.acknowledged;
    ok += expected;
    add_excess(lost, tally.acknowledged, tally.dequeued);
    add_excess(tally.attempts == 0 ? unexpected : duplicated, tally.dequeued, tally.attempts);
    add_excess(recovered, expected, tally.acknowledged);
    if (!lost.empty() && lost_example == nullptr) lost_example = tally.last_acknowledgement;
    if (!unexpected.empty() && unexpected_example == nullptr)
      unexpected_example = tally.first_dequeue;
  }
};

// Operations that may have removed values without reporting them, and drains that succeeded.
struct Removals {
  std::size_t open_dequeues = 0;
  std::size_t open_drains = 0;
  std::size_t drains = 0;
};

Removals count_removals(const History& history) {
  Removals removals;
  for (const Call& call : calls_of(history, {"enqueue", "dequeue", "drain"})) {
    const std::string& f = history.ops[call.invoked].f;
    if (f == "dequeue" && call.outcome == OpType::info) ++removals.open_dequeues;
    if (f == "drain" && call.outcome == OpType::info) ++removals.open_drains;
    if (f == "drain" && call.outcome == OpType::ok) ++removals.drains;
  }
  return removals;
}

void describe_missing_values(const QueueBalance& balance, const Removals& removals,
                             CheckResult& conclusion) {
  const std::string some = fmt::format("{} of {} {}", balance.lost.size(),
                                       count_of(balance.acknowledged, "acknowledged value"),
                                       balance.lost.size() == 1 ? "was" : "were");
  if (removals.open_drains > 0) {
    conclusion.reasons.push_back(
        fmt::format("It is unknown whether values were lost. {} never dequeued ({}), but a drain "
                    "has no outcome and may have removed any value.",
                    some, enumerate_values(balance.lost)));
    return;
  }
  conclusion.reasons.push_back(fmt::format("{} lost: {}.", some, enumerate_values(balance.lost)));
  conclusion.reasons.push_back(fmt::format(
      "Value {} was acknowledged to {}, but no dequeue or drain returned it for that enqueue.",
      to_string(balance.lost.front()), who(*balance.lost_example)));
  if (removals.drains == 0) {
    conclusion.notes.emplace_back(
        "No :drain succeeded. Values that remain in the queue count as lost, so the test must "
        "empty the queue at its end.");
  }
  if (removals.open_dequeues > 0) {
    conclusion.notes.push_back(fmt::format(
        "{} no outcome. As in Jepsen, a value that such a dequeue removed counts as lost.",
        count_of(removals.open_dequeues, "dequeue has", "dequeues have")));
  }
}

}  // namespace

CheckResult check_queue(const History& history) {
  QueueBalance balance;
  for (const Tally& tally : tally_values(history)) balance.add(tally);
  const Removals removals = count_removals(history);
  CheckResult conclusion;
  Validity validity = Validity::valid;
  if (!balance.unexpected.empty()) {
    validity = Validity::invalid;
    conclusion.reasons.push_back(
        fmt::format("{} dequeued but never enqueued: {}. The first was returned to {}.",
                    count_of(balance.unexpected.size(), "value was", "values were"),
                    enumerate_values(balance.unexpected), who(*balance.unexpected_example)));
    if (balance.unexpected.front().is_nil())
      conclusion.notes.emplace_back(
          "Record a dequeue that found the queue empty as :fail, not as :ok with nil.");
  }
  if (!balance.lost.empty()) {
    validity = merge(validity, removals.open_drains > 0 ? Validity::unknown : Validity::invalid);
    describe_missing_values(balance, removals, conclusion);
  }
  if (!balance.duplicated.empty()) {
    conclusion.notes.push_back(fmt::format(
        "{} returned a value again: {}. The checker allows that, unless --complete is given.",
        count_of(balance.duplicated.size(), "dequeue"), enumerate_values(balance.duplicated)));
  }
  EdnMap map;
  map.set("valid?", to_edn(validity));
  map.set("attempt-count", balance.attempts);
  map.set("acknowledged-count", balance.acknowledged);
  map.set("ok-count", balance.ok);
  set_values(map, "lost", balance.lost);
  set_values(map, "unexpected", balance.unexpected);
  set_values(map, "duplicated", balance.duplicated);
  set_values(map, "recovered", balance.recovered);
  conclusion.validity = validity;
  conclusion.map = std::move(map);
  return conclusion;
}

std::vector<std::string> find_surplus_dequeues(const History& history) {
  std::vector<bool> may_enqueue(history.ops.size());
  for (const Call& call : calls_of(history, {"enqueue", "dequeue", "drain"})) {
    may_enqueue[call.invoked] =
        history.ops[call.invoked].f == "enqueue" && call.outcome != OpType::fail;
  }
  std::unordered_map<std::string, std::size_t> queued;
  std::vector<std::string> errors;
  for (std::size_t i = 0; i < history.ops.size(); ++i) {
    const Op& op = history.ops[i];
    if (may_enqueue[i]) ++queued[canonical_text(without_lists(op.edn()))];
    for (const Edn& value : dequeued_by(op)) {
      if (std::size_t& count = queued[canonical_text(without_lists(value))]; count > 0) {
        --count;
      } else {
        errors.push_back(
            fmt::format("A value was dequeued although it was not in the queue: {} received {}.",
                        who(op), to_string(value)));
      }
    }
  }
  return errors;
}

}  // namespace bruit::workbench::jepsen

#include "bruit/checkers/set/sets.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <optional>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

#include "bruit/basics/phrases.h"
#include "bruit/checkers/history/shape/calls.h"
#include "bruit/checkers/set/set_full.h"
#include "bruit/checkers/validity.h"
#include "bruit/checkers/value_lists.h"

namespace bruit::workbench::jepsen {
namespace {

bool is_successful_read(const Op& op) { return is_client_success(op, "read"); }

// By element: the last entry of this type that adds it, or null.
std::vector<const Op*> additions(const History& history, OpType type) {
  std::vector<const Op*> found(history.elements.size());
  for (const Op& op : history.ops) {
    const auto* element = std::get_if<ElementId>(&op.value);
    if (element != nullptr && op.type == type && op.f == "add") found[*element] = &op;
  }
  return found;
}

std::vector<Edn> sorted_values(const std::vector<ElementId>& elements, const History& history) {
  std::vector<Edn> values;
  values.reserve(elements.size());
  for (const ElementId element : elements) values.push_back(history.elements.value(element));
  std::sort(values.begin(), values.end());
  return values;
}

std::size_t count_entries(const std::vector<const Op*>& entries) {
  return entries.size() - static_cast<std::size_t>(std::ranges::count(entries, nullptr));
}

std::string describe_loss(const std::vector<Edn>& lost, std::size_t attempts) {
  return fmt::format("{} of {} {} lost: {}.", lost.size(), count_of(attempts, "value"),
                     lost.size() == 1 ? "was" : "were", enumerate_values(lost));
}

std::string describe_unexpected(const std::vector<Edn>& unexpected, const Op& read) {
  return fmt::format("{} read but never added: {}. The first such read is that of {}.",
                     count_of(unexpected.size(), "value was", "values were"),
                     enumerate_values(unexpected), who(read));
}

std::string describe_missing(ElementId element, const Op& known, const Op& read,
                             const History& history) {
  return fmt::format("Value {} was {} {}, but the last read, by {}, did not return it.",
                     history.elements.text(element),
                     known.f == "add" ? "acknowledged to" : "read by", who(known), who(read));
}

// Neither of Jepsen's checkers finds duplicates.
void note_duplicates(const History& history, CheckResult& conclusion) {
  std::vector<const Op*> last_read(history.elements.size());
  for (const Op& op : history.ops) {
    const auto* list = std::get_if<ElementList>(&op.value);
    if (list == nullptr || !is_successful_read(op)) continue;
    for (const ElementId element : *list) {
      if (std::exchange(last_read[element], &op) != &op) continue;
      conclusion.notes.push_back(fmt::format(
          "The read of {} returned {} more than once, which Jepsen's checkers of sets allow.",
          who(op), history.elements.text(element)));
      return;
    }
  }
}

void add_unexpected(const History& history, CheckResult& conclusion) {
  std::vector<const Op*> explained = additions(history, OpType::invoke);
  std::vector<ElementId> unexpected;
  const Op* first = nullptr;
  for (const Op& op : history.ops) {
    const auto* list = std::get_if<ElementList>(&op.value);
    if (list == nullptr || !is_successful_read(op)) continue;
    for (const ElementId element : *list) {
      if (explained[element] != nullptr) continue;
      explained[element] = &op;
      unexpected.push_back(element);
      if (first == nullptr) first = &op;
    }
  }
  EdnMap& map = *conclusion.map.get_if<EdnMap>();
  const std::vector<Edn> values = sorted_values(unexpected, history);
  set_values(map, "unexpected", values);
  if (first == nullptr) return;
  if (conclusion.validity != Validity::invalid) conclusion.reasons.clear();
  conclusion.set_validity(Validity::invalid);
  conclusion.has_unexpected_values = true;
  conclusion.reasons.push_back(describe_unexpected(values, *first));
}

// Jepsen compares times in milliseconds. The order of the entries also exposes shorter delays, and
// those of a history without times.
void report_stale_reads(const History& history, StaleReads rule, CheckResult& conclusion) {
  std::vector<ElementId> stale;
  std::string example;
  for (const ElementOutcome& outcome : element_outcomes(history)) {
    if (outcome.kind != ElementOutcome::Kind::stable || !outcome.known || !outcome.last_absent ||
        *outcome.last_absent < *outcome.known) {
      continue;
    }
    stale.push_back(outcome.element);
    if (!example.empty()) continue;
    const Op& known = history.ops[*outcome.known];
    example = fmt::format("Value {} was {} {}, but the later read of {} did not return it.",
                          history.elements.text(outcome.element),
                          known.f == "add" ? "acknowledged to" : "read by", who(known),
                          who(history.ops[*outcome.last_absent]));
  }
  if (stale.empty()) return;
  if (rule == StaleReads::are_allowed) {
    conclusion.notes.push_back(
        fmt::format("{} missing from a stale read and returned later, which set-full allows unless "
                    "--linearizable is given: {}.",
                    count_of(stale.size(), "value was", "values were"),
                    enumerate_values(sorted_values(stale, history))));
    return;
  }
  conclusion.set_validity(Validity::invalid);
  conclusion.reasons.push_back(
      fmt::format("The set is not linearizable: {} missing from a stale read: {}.",
                  count_of(stale.size(), "value was", "values were"),
                  enumerate_values(sorted_values(stale, history))));
  conclusion.reasons.push_back(std::move(example));
}

}  // namespace

CheckResult check_final_read(const History& history) {
  const auto read = std::find_if(history.ops.rbegin(), history.ops.rend(), is_successful_read);
  if (read == history.ops.rend() || std::holds_alternative<Nil>(read->value)) {
    return {
        .map = Edn::map({{"valid?", to_edn(Validity::unknown)}, {"error", "Set was never read"}}),
        .reasons = {read == history.ops.rend()
                        ? "The verdict is unknown: no read of the set succeeded."
                        : fmt::format("The verdict is unknown: the last read, by {}, returned nil.",
                                      who(*read))}};
  }
  const auto* list = std::get_if<ElementList>(&read->value);
  if (list == nullptr) {
    throw std::invalid_argument(fmt::format(
        "operation {}: expected the read of a set to return a collection", read->index));
  }
  const std::vector<const Op*> attempted = additions(history, OpType::invoke);
  const std::vector<const Op*> acknowledged = additions(history, OpType::ok);
  std::vector<bool> is_read(history.elements.size());
  for (const ElementId element : *list) is_read[element] = true;
  std::vector<ElementId> lost;
  std::vector<ElementId> unexpected;
  std::vector<ElementId> recovered;
  std::size_t ok_count = 0;
  for (ElementId element = 0; element < is_read.size(); ++element) {
    if (!is_read[element]) {
      if (acknowledged[element] != nullptr) lost.push_back(element);
    } else if (attempted[element] == nullptr) {
      unexpected.push_back(element);
    } else {
      ++ok_count;
      if (acknowledged[element] == nullptr) recovered.push_back(element);
    }
  }
  const std::vector<Edn> lost_values = sorted_values(lost, history);
  const std::vector<Edn> unexpected_values = sorted_values(unexpected, history);
  EdnMap map;
  map.set("valid?", lost.empty() && unexpected.empty());
  map.set("attempt-count", count_entries(attempted));
  map.set("acknowledged-count", count_entries(acknowledged));
  map.set("ok-count", ok_count);
  set_values(map, "lost", lost_values);
  set_values(map, "unexpected", unexpected_values);
  set_values(map, "recovered", sorted_values(recovered, history));
  CheckResult conclusion{.validity = valid_if(lost.empty() && unexpected.empty()),
                         .map = std::move(map)};
  note_duplicates(history, conclusion);
  if (conclusion.validity == Validity::invalid) conclusion.note_proof(read->index);
  if (!lost.empty()) {
    conclusion.reasons.push_back(describe_loss(lost_values, count_entries(attempted)));
    conclusion.reasons.push_back(
        describe_missing(lost.front(), *acknowledged[lost.front()], *read, history));
    if (!has_only_a_final_read(history)) {
      conclusion.notes.emplace_back(
          "The workload set expects one read after all additions. Use -w set-full if reads and "
          "additions overlap.");
    }
  }
  if (!unexpected.empty())
    conclusion.reasons.push_back(describe_unexpected(unexpected_values, *read));
  return conclusion;
}

CheckResult check_all_reads(const History& history, UnexpectedValues unexpected_values,
                            StaleReads stale_reads) {
  const SetFullResult result = check_set_full(history);
  CheckResult conclusion{
      .validity = result.validity, .map = to_edn(result, history), .set_full = result};
  note_duplicates(history, conclusion);
  if (result.validity == Validity::unknown) {
    conclusion.reasons.emplace_back("The verdict is unknown: no read confirmed an added value.");
  }
  if (!result.lost.empty()) {
    conclusion.reasons.push_back(
        describe_loss(sorted_values(result.lost, history), result.attempt_count));
    for (const ElementOutcome& outcome : element_outcomes(history)) {
      if (outcome.element != result.lost.front() || !outcome.known || !outcome.last_absent)
        continue;
      conclusion.reasons.push_back(describe_missing(outcome.element, history.ops[*outcome.known],
                                                    history.ops[*outcome.last_absent], history));
    }
  }
  report_stale_reads(history, stale_reads, conclusion);
  if (unexpected_values == UnexpectedValues::are_errors) add_unexpected(history, conclusion);
  if (conclusion.validity == Validity::invalid) {
    conclusion.note_proof(
        std::find_if(history.ops.rbegin(), history.ops.rend(), is_successful_read)->index);
  }
  return conclusion;
}

bool has_only_a_final_read(const History& history) {
  std::optional<std::size_t> read;
  std::size_t last_addition = 0;
  for (const Call& call : calls_of(history, {"add", "read"})) {
    const bool succeeded = call.outcome == OpType::ok;
    if (history.ops[call.invoked].f == "add") {
      last_addition =
          std::max(last_addition, succeeded ? call.completed.value_or(0) : call.invoked);
    } else if (succeeded) {
      if (read || std::holds_alternative<Nil>(history.ops[call.completed.value_or(0)].value))
        return false;
      read = call.invoked;
    }
  }
  return !read || *read >= last_addition;
}

}  // namespace bruit::workbench::jepsen

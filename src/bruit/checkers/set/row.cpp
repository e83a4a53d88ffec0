// The rows of broadcast, g-set, set and set-full.
#include <algorithm>
#include <cstdint>
#include <optional>
#include <variant>
#include <vector>

#include "bruit/checkers/counter/counter_bounds.h"
#include "bruit/checkers/lookalikes.h"
#include "bruit/checkers/rows.h"
#include "bruit/checkers/set/set_reasons.h"
#include "bruit/checkers/set/sets.h"

namespace bruit::workbench::rows {
namespace {

// Jepsen's set-full forgets what it knew of a value that is added again, which hides a loss.
// Returns the history without the values of such invocations, or nothing if it has none.
std::optional<History> without_repeated_additions(const History& history) {
  std::optional<History> changed;
  std::vector<bool> is_added(history.elements.size());
  for (std::size_t i = 0; i < history.ops.size(); ++i) {
    const Op& op = history.ops[i];
    const auto* const element = std::get_if<ElementId>(&op.value);
    if (element == nullptr || op.type != OpType::invoke || op.f != "add") continue;
    if (is_added[*element]) (changed ? *changed : changed.emplace(history)).ops[i].value = Nil{};
    is_added[*element] = true;
  }
  return changed;
}

Fit fit_of_set(const Survey& survey) {
  if (!survey.has({"add"})) return Fit::none;
  if (survey.reads_collection) return Fit::clear;
  // If no read returned anything, no checker can confirm an addition.
  return survey.has({"read"}) && !survey.reads_anything ? Fit::likely : Fit::none;
}

// A read of a counter with keys, such as [3 10], looks like the read of a set at first.
std::string_view tell_set_from_counters(const History& history) {
  const auto reads_no_number = [&](const Op& op) {
    const auto* list = std::get_if<ElementList>(&op.value);
    if (list == nullptr || op.type != OpType::ok || list->size() != 2) return false;
    const Edn result = history.elements.value((*list)[1]);
    return !result.is_nil() && !whole_number_of(result);
  };
  const auto has_pairs = [&](Keys keys) {
    return find_keying(history, {"add", "read"}, keys).by_pair;
  };
  const bool are_counters = has_pairs(Keys::of_values) && !has_pairs(Keys::of_collections) &&
                            std::ranges::none_of(history.ops, reads_no_number);
  return are_counters ? "g-counter" : "g-set";
}

std::string_view choose_set_rules(const KeyedHistory& history, const JudgeOptions& options) {
  if (options.linearizable) return "set-full";
  bool are_all_final = true;
  history.for_each([&](const Edn& /*key*/, const History& part, auto /*positions*/) {
    are_all_final = are_all_final && jepsen::has_only_a_final_read(part);
  });
  return are_all_final ? "set" : "set-full";
}

CheckResult check_values(const Subject& subject) {
  CheckResult result;
  const SetFullResult& values = result.set_full.emplace(check_set_full(subject.history));
  result.validity = values.validity;
  result.map = to_edn(values, subject.history);
  return result;
}

void cover_values(const Subject& subject, const CheckResult& /*result*/, Coverage& coverage) {
  add_ignored_set_results(subject.history, false, coverage);
}

Sentences explain_values(const CheckResult& result, const History& history,
                         const Speakers& speakers) {
  return result.set_full ? set_reasons(*result.set_full, history, speakers) : Sentences{};
}

CheckResult check_last_read(const Subject& subject) {
  return jepsen::check_final_read(subject.history);
}

void cover_last_read(const Subject& subject, const CheckResult& result, Coverage& coverage) {
  add_changed_arguments(subject.history, "add", coverage);
  const std::uint64_t reads = count_successes(subject.history, "read");
  if (reads > 1) {
    coverage.add_unchecked("read",
                           "the workload set compares only the last read; set-full compares all",
                           Coverage::Doubt::if_complete, reads - 1);
  } else if (result.validity == Validity::valid) {
    add_ignored_set_results(subject.history, true, coverage);
  }
}

// Unless the user chose set-full, a value that `set` rejects is an error too.
CheckResult check_every_read(const Subject& subject) {
  const std::optional<History> changed = without_repeated_additions(subject.history);
  return jepsen::check_all_reads(
      changed ? *changed : subject.history,
      subject.is_substitute ? jepsen::UnexpectedValues::are_errors
                            : jepsen::UnexpectedValues::are_ignored,
      subject.options.linearizable ? StaleReads::are_errors : StaleReads::are_allowed);
}

void cover_every_read(const Subject& subject, const CheckResult& result, Coverage& coverage) {
  add_changed_arguments(subject.history, "add", coverage);
  if (!result.has_unexpected_values)
    add_ignored_set_results(subject.history, subject.is_substitute, coverage);
}

}  // namespace

Checker broadcast_checker() {
  return {.name = "broadcast",
          .origin = Checker::Origin::maelstrom,
          .operations = {"broadcast", "add", "read"},
          .fit = [](const Survey& survey) { return clear_if(survey.has({"broadcast"})); },
          .check = check_values,
          .cover = cover_values,
          .explain = explain_values};
}

Checker g_set_checker() {
  return {.name = "g-set",
          .origin = Checker::Origin::maelstrom,
          .operations = {"broadcast", "add", "read"},
          .keys = Keys::of_collections,
          .flags = {"--linearizable"},
          .fit = fit_of_set,
          .reconsider = tell_set_from_counters,
          .choose_jepsen_rules = choose_set_rules,
          .describe_lookalike = describe_set_lookalike,
          .check = check_values,
          .cover = cover_values,
          .explain = explain_values};
}

Checker set_checker() {
  return {.name = "set",
          .operations = {"add", "read"},
          .keys = Keys::of_collections,
          .check = check_last_read,
          .cover = cover_last_read};
}

Checker set_full_checker() {
  return {.name = "set-full",
          .operations = {"add", "read"},
          .keys = Keys::of_collections,
          .flags = {"--linearizable"},
          .check = check_every_read,
          .cover = cover_every_read};
}

}  // namespace bruit::workbench::rows

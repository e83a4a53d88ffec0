// The rows of g-counter, pn-counter and counter.
#include <algorithm>
#include <stdexcept>
#include <utility>

#include "bruit/checkers/counter/counter.h"
#include "bruit/checkers/counter/counter_reads.h"
#include "bruit/checkers/counter/counter_reasons.h"
#include "bruit/checkers/rows.h"

namespace bruit::workbench::rows {
namespace {

// Earlier reads may be stale, so only final reads can be wrong.
Pictures picture_of_final_sums(const CounterResult& counter, const History& history) {
  if (counter.errors.empty()) return {};
  try {
    ReadTotals totals = jepsen::totals_of(find_read_bounds(history, StaleReads::are_errors));
    for (ReadTotals::Read& read : totals.reads)
      read.is_wrong = std::ranges::binary_search(counter.errors, read.completed);
    return {.totals = {std::move(totals)}};
  } catch (const std::invalid_argument&) {
    return {};  // a read that these rules ignore is no integer
  }
}

std::string_view choose_counter_rules(const KeyedHistory& /*history*/,
                                      const JudgeOptions& /*options*/) {
  return "counter";
}

CheckResult check_final_sums(const Subject& subject) {
  const CounterResult counter = check_counter(subject.history);
  const std::int64_t highest = counter.acceptable.intervals().back().upper;
  return {.validity = counter.validity(),
          .map = to_edn(counter, subject.history),
          .exceeds_every_sum = std::ranges::any_of(
              counter.final_reads, [highest](std::int64_t sum) { return sum > highest; }),
          .pictures = picture_of_final_sums(counter, subject.history)};
}

void cover_final_sums(const Subject& subject, const CheckResult& /*result*/, Coverage& coverage) {
  add_ignored_counter_results(subject.history, coverage);
}

Sentences explain_final_sums(const CheckResult& result, const History& history,
                             const Speakers& speakers) {
  return result.validity == Validity::valid ? Sentences() : counter_reasons(history, speakers);
}

CheckResult check_sums(const Subject& subject) {
  return jepsen::check_counter_reads(subject.history);
}

void cover_sums(const Subject& subject, const CheckResult& /*result*/, Coverage& coverage) {
  add_changed_arguments(subject.history, "add", coverage);
}

}  // namespace

Checker g_counter_checker() {
  return {
      .name = "g-counter",
      .origin = Checker::Origin::maelstrom,
      .operations = {"add", "read"},
      .keys = Keys::of_values,
      .needs_final_reads = true,
      .fit =
          [](const Survey& survey) {
            return clear_if(survey.has({"add"}) && survey.reads_number && !survey.adds_negative);
          },
      .choose_jepsen_rules = choose_counter_rules,
      .check = check_final_sums,
      .prove = check_final_sums,
      .cover = cover_final_sums,
      .explain = explain_final_sums,
      .has_pictures = true};
}

Checker pn_counter_checker() {
  return {.name = "pn-counter",
          .origin = Checker::Origin::maelstrom,
          .operations = {"add", "read"},
          .keys = Keys::of_values,
          .needs_final_reads = true,
          .fit =
              [](const Survey& survey) {
                return clear_if(survey.reads_number && survey.adds_negative);
              },
          .choose_jepsen_rules = choose_counter_rules,
          .check = check_final_sums,
          .prove = check_final_sums,
          .cover = cover_final_sums,
          .explain = explain_final_sums,
          .has_pictures = true};
}

Checker counter_checker() {
  return {.name = "counter",
          .operations = {"add", "read"},
          .keys = Keys::of_values,
          .compared = {"read"},
          .idle = "No read succeeded, so no sum was compared",
          .check = check_sums,
          .cover = cover_sums,
          .has_pictures = true};
}

}  // namespace bruit::workbench::rows

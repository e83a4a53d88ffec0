#include "bruit/workbench/check/rows/counters.h"

#include "bruit/workbench/check/rows/counter_reasons.h"
#include "bruit/workbench/checkers/counter.h"
#include "bruit/workbench/checkers/jepsen/counter_reads.h"

namespace bruit::workbench::rows {

std::string_view choose_counter_rules(const KeyedHistory& /*history*/,
                                      const JudgeOptions& /*options*/) {
  return "counter";
}

CheckResult check_final_sums(const Subject& subject) {
  const CounterResult counter = check_counter(subject.history);
  return {.validity = counter.validity(), .map = to_edn(counter, subject.history)};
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

}  // namespace bruit::workbench::rows

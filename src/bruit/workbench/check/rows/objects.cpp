#include "bruit/workbench/check/rows/objects.h"

#include <string>
#include <utility>

#include "bruit/workbench/checkers/echo.h"
#include "bruit/workbench/checkers/jepsen/bank.h"
#include "bruit/workbench/checkers/jepsen/mutex.h"
#include "bruit/workbench/checkers/jepsen/queue.h"
#include "bruit/workbench/checkers/unique_ids.h"

namespace bruit::workbench::rows {

CheckResult check_echoes(const Subject& subject) {
  const EchoResult echoes = check_echo(subject.history);
  return {.validity = echoes.validity(), .map = to_edn(echoes)};
}

CheckResult check_ids(const Subject& subject) {
  const UniqueIdsResult ids = check_unique_ids(subject.history);
  return {.validity = ids.validity(), .map = to_edn(ids)};
}

void cover_ids(const Subject& subject, const CheckResult& /*result*/, Coverage& coverage) {
  if (count_successes(subject.history, "generate") < 2)
    coverage.nothing_compared = "Fewer than two IDs were generated, so none were compared";
}

CheckResult check_bank(const Subject& subject) {
  return jepsen::check_bank(subject.history,
                            {.total = subject.options.total_amount,
                             .allows_negative_balances = subject.options.negative_balances});
}

CheckResult check_mutex(const Subject& subject) { return jepsen::check_mutex(subject.history); }

CheckResult check_queue(const Subject& subject) { return jepsen::check_queue(subject.history); }

void cover_queue(const Subject& subject, const CheckResult& /*result*/, Coverage& coverage) {
  if (!subject.options.complete) return;
  for (std::string& error : jepsen::find_surplus_dequeues(subject.history))
    coverage.add_error(std::move(error));
}

}  // namespace bruit::workbench::rows

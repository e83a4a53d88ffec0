// The playground spreads values and does nothing else. This takes the place of
// workbench/workloads/workloads.cpp and checkers/table.cpp, which would bring all other
// workloads and their checkers along.
#include "bruit/checkers/kafka/past_exceptions.h"
#include "bruit/workbench/workloads/workloads.h"

#include "bruit/checkers/counter/counter_bounds.h"
#include "bruit/checkers/model_remark.h"
#include "bruit/checkers/register/empty_read.h"
#include "bruit/checkers/set/set_reasons.h"
#include "bruit/checkers/table.h"
#include "bruit/core/check.h"
#include "bruit/workbench/judge/application_rules.h"
#include "bruit/workbench/workloads/broadcast.h"

namespace bruit::workbench {

std::unique_ptr<WorkloadRules> make_workload(const TestOptions& options, ElementTable& elements) {
  BRUIT_CHECK(options.load.workload == Workload::broadcast);
  return std::make_unique<BroadcastRules>(elements);
}

// The page shows no map of results.
CheckResult check_history(Workload, const History& history, std::string_view, Rigor) {
  CheckResult result;
  result.validity = result.set_full.emplace(check_set_full(history)).validity;
  return result;
}

// A value that is missing from a set may still arrive.
CheckResult find_proofs(Workload, const History&, std::string_view) { return {}; }

Sentences reasons_of(Workload, const CheckResult& result, const History& history,
                     const Speakers& speakers) {
  return set_reasons(*result.set_full, history, speakers);
}

// The judge calls the remaining functions only for other workloads.
std::vector<BoundedRead> find_read_bounds(const History&, StaleReads) {
  BRUIT_CHECK(false);
  return {};
}

std::string describe(const BoundedRead&, const History&) {
  BRUIT_CHECK(false);
  return {};
}

CheckResult kafka::check_past_exceptions(const History&) {
  BRUIT_CHECK(false);
  return {};
}

Verdict judge_application(const Evidence&, const Policy&, std::optional<Verdict::Finding>) {
  BRUIT_CHECK(false);
  return {};
}

std::string remark_on_models(std::string_view) {
  BRUIT_CHECK(false);
  return {};
}

std::optional<std::string> describe_empty_read(const History&, const Speakers&) {
  BRUIT_CHECK(false);
  return {};
}

}  // namespace bruit::workbench

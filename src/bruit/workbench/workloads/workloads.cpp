#include "bruit/workbench/workloads/workloads.h"

#include "bruit/workbench/workloads/broadcast.h"
#include "bruit/workbench/workloads/counter.h"
#include "bruit/workbench/workloads/echo.h"
#include "bruit/workbench/workloads/g_set.h"
#include "bruit/workbench/workloads/kafka.h"
#include "bruit/workbench/workloads/lin_kv.h"
#include "bruit/workbench/workloads/steps.h"
#include "bruit/workbench/workloads/txn.h"
#include "bruit/workbench/workloads/unique_ids.h"

namespace bruit::workbench {

std::unique_ptr<WorkloadRules> make_workload(const TestOptions& options, ElementTable& elements) {
  switch (options.load.workload) {
    case Workload::broadcast:
      return std::make_unique<BroadcastRules>(elements);
    case Workload::echo:
      return std::make_unique<EchoRules>();
    case Workload::unique_ids:
      return std::make_unique<UniqueIdsRules>();
    case Workload::g_set:
      return std::make_unique<GSetRules>(elements);
    case Workload::g_counter:
      return std::make_unique<CounterRules>(CounterRules::Deltas::not_negative);
    case Workload::pn_counter:
      return std::make_unique<CounterRules>(CounterRules::Deltas::any_sign);
    case Workload::lin_kv:
      return std::make_unique<LinKvRules>(options);
    case Workload::kafka:
      return std::make_unique<KafkaRules>(options.load);
    case Workload::txn_list_append:
      return std::make_unique<TxnRules>(options.load, txn::Values::lists);
    case Workload::txn_rw_register:
      return std::make_unique<TxnRules>(options.load, txn::Values::registers);
    case Workload::application:
      return std::make_unique<StepRules>(options);
  }
  return nullptr;
}

}  // namespace bruit::workbench

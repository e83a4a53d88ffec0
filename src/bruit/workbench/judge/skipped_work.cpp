#include "bruit/workbench/judge/skipped_work.h"

#include <algorithm>

#include "bruit/workbench/warnings/programs/ignored_writes.h"
#include "bruit/workbench/warnings/programs/refused_operations.h"
#include "bruit/workbench/warnings/programs/shared_state.h"

namespace bruit::workbench {

SkippedWork::SkippedWork(const LoadOptions& load, EventLogs& logs)
    : flow_(cluster_of(load).nodes), commits_(cluster_of(load).nodes) {
  logs.add(&flow_);
  if (load.workload == Workload::kafka) logs.add(&commits_);
}

std::vector<Finding> SkippedWork::added_to(const std::vector<Finding>& known, const Engine& engine,
                                           const ConductLog& conduct) const {
  Findings findings;
  for (const Finding& finding : known) findings.add(finding);
  const LoadOptions& load = engine.options().load;
  const std::vector<ClientCall> calls = client_calls_of(engine.history(), cluster_of(load));
  const Outages outages = conduct.outages();

  // A partition cannot affect nodes that never use the links which it cuts.
  const bool meets_faults =
      flow_.has_peer_messages() || flow_.has_loss() || !outages.of_nodes.empty();
  const auto may_be_due_to_fault = [&](const ClientCall& call) {
    // After an error of its disk, a correct program may refuse all writes until it restarts.
    const auto has_begun = [&](const Outage& disk) { return disk.from <= call.completion->time; };
    if (std::ranges::any_of(outages.of_disks, has_begun)) return true;
    return meets_faults && were_apart(conduct.faults(), engine.started_at() + call.invocation->time,
                                      engine.started_at() + call.completion->time);
  };
  find_refused_operations(load.workload, calls, may_be_due_to_fault, findings);
  commits_.add_to(findings);

  // A message under another name hides its sender.
  const bool are_senders_known = std::ranges::none_of(
      known, [](const Finding& finding) { return finding.conduct == Conduct::borrowed_name; });
  if (are_senders_known) {
    if (has_transactions(load.workload)) {
      find_ignored_writes(load, calls, flow_, outages.of_nodes, findings);
    }
    find_shared_state(load, engine.history(), calls, flow_, findings);
  }
  return findings.sorted();
}

}  // namespace bruit::workbench

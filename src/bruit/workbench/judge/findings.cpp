#include "bruit/workbench/judge/findings.h"

#include "bruit/checkers/counter/counter_bounds.h"
#include "bruit/checkers/history/cluster.h"

namespace bruit::workbench {
namespace {

// The checker of a counter compares only the final reads.
void find_impossible_sums(const History& history, const Cluster& cluster, Findings& findings) {
  for (const BoundedRead& read : find_read_bounds(history, StaleReads::are_allowed)) {
    const Op& op = history.ops[read.completed];
    if (read.fits() || op.final) continue;
    findings.add(Conduct::impossible_sum, cluster.node_of(op.process),
                 [&] { return describe(read, history); });
  }
}

}  // namespace

std::vector<Finding> findings_of(const Engine& engine, const ConductLog& conduct) {
  Findings findings = check_conduct(engine.history(), cluster_of(engine.options().load),
                                    conduct.outages().of_nodes);
  if (const Workload workload = engine.options().load.workload;
      workload == Workload::g_counter || workload == Workload::pn_counter) {
    find_impossible_sums(engine.history(), cluster_of(engine.options().load), findings);
  }
  for (Finding& finding : conduct.findings().sorted()) findings.add(std::move(finding));
  for (Finding& finding : engine.client_findings().sorted()) findings.add(std::move(finding));
  return findings.sorted();
}

}  // namespace bruit::workbench

#include "bruit/workbench/runs/client_observations.h"

#include <map>
#include <set>
#include <string_view>
#include <vector>

#include "bruit/checkers/history/client_error.h"
#include "bruit/workbench/trace/load_log.h"
#include "bruit/workbench/warnings/programs/client_calls.h"

namespace bruit::workbench {
namespace {

// Final reads can succeed in a cluster that accepts no change.
std::vector<Success> successes_in(const History& history, const LoadOptions& load) {
  const Cluster cluster = cluster_of(load);
  const std::string_view change = to_string(change_of(load.workload, 0).verb);
  std::vector<Success> successes;
  for (const ClientCall& call : client_calls_of(history, cluster)) {
    const Op& op = *call.completion;
    if (!call.is_ok() || (op.f != change && op.f != to_string(Verb::cas))) continue;
    successes.push_back({call.node, op.time, call.invocation->time});
  }
  return successes;
}

// The probe of a search asks only for changes, so each of its reads is a final one.
std::uint32_t reading_nodes_in(const History& history, const LoadOptions& load) {
  const Cluster cluster = cluster_of(load);
  std::set<std::uint32_t> nodes;
  for (const Op& op : history.ops) {
    if (op.type == OpType::ok && op.f == "read") nodes.insert(cluster.node_of(op.process));
  }
  return static_cast<std::uint32_t>(nodes.size());
}

ClientObservations::Timeouts timeouts_in(const History& history) {
  ClientObservations::Timeouts timeouts;
  std::map<std::int64_t, const Op*> invocations;  // the latest of each process
  for (const Op& op : history.ops) {
    if (op.type == OpType::invoke) invocations[op.process.id] = &op;
    const Op* const invocation = is_timeout(op.error) ? invocations[op.process.id] : nullptr;
    if (invocation != nullptr) timeouts = {timeouts.count + 1, invocation->f, invocation->time};
  }
  return timeouts;
}

}  // namespace

ClientObservations observe_clients(const History& history, const TestOptions& options,
                                   const Verdict& verdict) {
  ClientObservations clients{.successes = successes_in(history, options.load),
                             .reading_nodes = reading_nodes_in(history, options.load)};
  if (verdict.validity() != Validity::invalid) return clients;
  clients.timeouts = timeouts_in(history);
  const auto& scenario = options.faults.scenario;
  if (scenario == nullptr || !scenario->operations) clients.load = load_of(history, options.load);
  return clients;
}

}  // namespace bruit::workbench

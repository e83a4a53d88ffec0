#include "bruit/workbench/runs/stored_test.h"

#include <map>
#include <set>
#include <string_view>
#include <vector>

#include "bruit/core/fnv.h"
#include "bruit/workbench/history/client_error.h"
#include "bruit/workbench/history/cluster.h"
#include "bruit/workbench/history/compressed_input.h"
#include "bruit/workbench/history/history_io.h"
#include "bruit/workbench/record/record_file.h"
#include "bruit/workbench/trace/load_log.h"
#include "bruit/workbench/trace/timed_log.h"
#include "bruit/workbench/warnings/programs/client_calls.h"
#include "bruit/workbench/workloads/workloads.h"

namespace bruit::workbench {
namespace {

namespace fs = std::filesystem;

// Empty if the history cannot be read, as on a full disk. The test has failed all the same.
History history_in(const fs::path& folder) {
  try {
    return read_history_file(folder / "history.edn");
  } catch (const HistoryError&) {
    return {};
  }
}

// Final reads can succeed in a cluster that accepts no change.
std::vector<Success> successes_in(const History& history, const HuntCase& test) {
  const Cluster cluster{.nodes = test.nodes, .concurrency = test.clients};
  const std::string_view change = to_string(change_of(test.workload, 0).verb);
  std::vector<Success> successes;
  for (const ClientCall& call : client_calls_of(history, cluster)) {
    const Op& op = *call.completion;
    if (!call.is_ok() || (op.f != change && op.f != to_string(Verb::cas))) continue;
    successes.push_back({call.node, op.time, call.invocation->time});
  }
  return successes;
}

// A probe asks only for changes, so each of its reads is a final one.
std::uint32_t reading_nodes_in(const History& history, const HuntCase& probe) {
  const Cluster cluster{.nodes = probe.nodes, .concurrency = probe.clients};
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

LineKinds read_log_lines(const fs::path& run, Duration setup_length) {
  constexpr std::uint64_t size_max = std::uint64_t{8} << 20U;
  LineKinds kinds;
  try {
    const auto file = open_input((run / timed_log_name).string(), size_max);
    for (const LogLine& line : read_timed_log(*file)) {
      kinds.add(line.node, line.text,
                {core::fnv1a(std::string_view(line.node)), line.at < setup_length});
    }
  } catch (const InputError&) {
    return {};  // A finding then quotes more lines.
  }
  return kinds;
}

}  // namespace

std::optional<TestRecord> read_stored_test(const fs::path& run, const HuntCase& test) {
  std::optional<TestRecord> record = read_record_file(run);
  if (!record) return std::nullopt;
  if (test.is_of_application()) {
    ApplicationObservations& seen = record->seen.application;
    if (test.scenario.faults.empty()) seen.log_lines = read_log_lines(run, seen.setup_length);
    return record;
  }
  const bool is_probe = test.stage == SearchStage::probe;
  const bool is_invalid = record->verdict.validity() == Validity::invalid;
  if (!is_probe && !is_pilot(test.stage) && !is_invalid) return record;
  const History history = history_in(run);
  ClientObservations& clients = record->seen.clients;
  if (is_probe || is_pilot(test.stage)) clients.successes = successes_in(history, test);
  if (is_probe) clients.reading_nodes = reading_nodes_in(history, test);
  if (!is_invalid) return record;
  clients.timeouts = timeouts_in(history);
  if (!test.scenario.operations) clients.load = load_of(history, options_of(test).load);
  return record;
}

}  // namespace bruit::workbench

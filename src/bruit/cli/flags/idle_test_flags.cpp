#include "bruit/cli/flags/idle_test_flags.h"

#include <algorithm>
#include <string>
#include <string_view>

#include "bruit/workbench/faults/fault_kinds.h"
#include "bruit/workbench/faults/scenario.h"

namespace bruit::cli {
namespace {

using workbench::Duration;
using workbench::TestOptions;
using workbench::Workload;

// How far apart they are is what --nemesis-interval says.
bool has_faults_in_turn(const workbench::FaultOptions& faults) {
  return std::ranges::any_of(workbench::fault_rows(), [&](const workbench::FaultRow& row) {
    // Releases have accepted the flag with clock-offset too.
    return (row.random.recurs || needs_open_cluster(row.hosts)) && faults.has(row.kind);
  });
}

// Empty if the flag makes a difference.
std::string_view why_idle(std::string_view flag, const TestOptions& test, FaultFlags::Nodes nodes) {
  const auto is = [flag](auto... names) { return ((flag == names) || ...); };
  if (nodes == FaultFlags::Nodes::strategies &&
      is("--skip-waiting", "--virtual-time", "--log-stderr", "--topology")) {
    return "it applies only to programs. Add --bin, or remove the flag";
  }
  if (is("--topology") && test.load.workload != Workload::broadcast) {
    return "only the broadcast workload sends a topology";
  }
  if (is("--max-txn-length", "--consistency-models") && !has_transactions(test.load.workload)) {
    return "it applies only to transactions. Use -w txn-list-append or txn-rw-register";
  }
  if (is("--key-count", "--max-writes-per-key") && !has_transactions(test.load.workload) &&
      test.load.workload != Workload::kafka) {
    return "this workload has no keys. Use -w kafka, txn-list-append or txn-rw-register";
  }
  if (test.faults.scenario != nullptr) {
    if (is("--nemesis", "--nemesis-shape", "--nemesis-interval")) {
      return "--schedule defines the faults; give only one of them";
    }
    if (is("--rate", "--only-operations", "--key-count", "--max-txn-length",
           "--max-writes-per-key") &&
        test.faults.scenario->operations) {
      return "the schedule lists the operations";
    }
  }
  // A schedule may have been made with them: the line that --shrink prints gives them again.
  const bool may_change_latency =
      test.faults.has(workbench::FaultKind::latency_jump) || test.faults.scenario != nullptr;
  if (test.environment.latency_matrix != nullptr && is("--latency", "--latency-dist") &&
      !may_change_latency && !test.faults.has(workbench::FaultKind::reorder)) {
    return "--latency-matrix defines the latencies; give only one of them";
  }
  if (test.environment.latency_replay != nullptr &&
      (is("--network") || (is("--latency", "--latency-dist") && !may_change_latency))) {
    return "--latency-replay sets the delays and the network; give only one of them";
  }
  if (is("--remove-after") &&
      (test.environment.virtual_time || !workbench::is_open_cluster(test))) {
    return "the members are fixed. Add --faults churn";
  }
  if (is("--nemesis-shape") && !test.faults.has(workbench::FaultKind::partition)) {
    return "there is no partition. Add --nemesis partition";
  }
  if (is("--nemesis-interval") && !has_faults_in_turn(test.faults)) {
    return "there is no recurring fault. Add --nemesis partition, or another fault that recurs";
  }
  if (is("--latency-dist") && test.environment.latency == Duration::zero() && !may_change_latency) {
    return "there is no latency. Add --latency";
  }
  if (is("--expect-drain") && test.environment.capacity == 0) {
    return "the network has no queue after the last fault. Add --capacity";
  }
  if (is("--region-latency") && test.environment.region_latency > Duration::zero() &&
      test.environment.regions == 1) {
    return "there is only one region. Add --regions";
  }
  if (is("--regions") && test.environment.regions > 1 &&
      test.environment.region_latency == Duration::zero()) {
    return "all regions have the same latency. Add --region-latency";
  }
  return {};
}

}  // namespace

std::vector<IdleFlag> idle_test_flags(const CLI::App& app, const TestOptions& test,
                                      FaultFlags::Nodes nodes) {
  std::vector<IdleFlag> idle;
  for (const CLI::Option* option : app.get_options()) {
    if (option->count() == 0) continue;
    const std::string_view why = why_idle(option->get_name(), test, nodes);
    if (!why.empty()) idle.emplace_back(option->get_name(), std::string(why));
  }
  return idle;
}

}  // namespace bruit::cli

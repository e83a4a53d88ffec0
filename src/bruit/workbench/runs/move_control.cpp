#include "bruit/workbench/runs/move_control.h"

#include <algorithm>
#include <memory>
#include <set>
#include <string_view>
#include <utility>

#include "bruit/workbench/nodes/processes/sandbox_host.h"

namespace bruit::workbench {
namespace {

// The kinds of finding that the record can cause.
std::set<std::string_view> possible_failures_in(const ApplicationRecord& record) {
  std::set<std::string_view> kinds;
  if (record.checks.empty() || !record.checks.back().has_passed)
    kinds.insert(finding_kinds::check_failed);
  if (!record.abandoned.all.empty()) kinds.insert(finding_kinds::unanswered_request);
  for (const AssertionRecord& assertion : record.assertions) {
    if (assertion.violation) kinds.insert(finding_kinds::assertion);
  }
  for (const ServiceExits& exits : record.exits) {
    if (exits.first_failure) kinds.insert(finding_kinds::service_exit);
    if (exits.first_clean) kinds.insert(finding_kinds::clean_exit);
    if (exits.dead_since) kinds.insert(finding_kinds::dead_service);
  }
  return kinds;
}

}  // namespace

void run_move_control(const TestOptions& options, ApplicationRecord& record,
                      const ControlRuns& runs) {
  if (options.faults.scenario == nullptr) return;
  Scenario scenario = *options.faults.scenario;
  for (TimedFault& timed : scenario.faults) {
    if (auto* const kill = std::get_if<Kill>(&timed.fault)) kill->moves = false;
  }
  if (scenario == *options.faults.scenario) return;
  std::set<std::string_view> kinds = possible_failures_in(record);
  if (record.unanswered.empty()) kinds.erase(finding_kinds::unanswered_request);
  if (kinds.empty()) return;
  TestOptions control = options;
  control.faults.scenario = std::make_shared<const Scenario>(std::move(scenario));
  const ControlResult result =
      runs.run(std::move(control),
               [](const SandboxHost& host, Time /*due*/) { return host.has_check_failed(); });
  if (runs.is_interrupted()) {
    record.has_interrupted_control = true;
    return;
  }
  for (const std::string_view kind : possible_failures_in(result.record)) kinds.erase(kind);
  record.failures_by_move = std::move(kinds);
}

}  // namespace bruit::workbench

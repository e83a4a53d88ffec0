#include "bruit/workbench/runs/check_control.h"

#include <algorithm>
#include <memory>
#include <utility>
#include <vector>

#include "bruit/checkers/history/store.h"
#include "bruit/workbench/options/application.h"
#include "bruit/workbench/record/verdict.h"
#include "bruit/workbench/runs/control_runs.h"
#include "bruit/workbench/runs/sandboxed_run.h"

namespace bruit::workbench {
namespace {

// `options` and `control` are those of the first control.
bool fails_by_resent_writes(TestOptions options, const ApplicationRecord& control,
                            const ControlRuns& runs) {
  const CommandRun& failed = control.checks.front();
  if (failed.has_passed || control.resent_check_writes.empty()) return false;
  auto doubling = std::make_shared<Application>(*options.environment.application);
  doubling->doubled_check_requests = control.resent_check_writes;
  options.environment.application = std::move(doubling);
  options.faults.scenario = std::make_shared<const Scenario>();
  const std::vector<CommandRun> checks =
      runs.run(std::move(options), [](const SandboxHost&, Time) { return false; }).record.checks;
  if (checks.empty()) return false;
  const CommandRun& doubled = checks.front();
  return doubled.ending == failed.ending && doubled.command == failed.command &&
         doubled.message == failed.message && doubled.origin.source == failed.origin.source &&
         std::ranges::equal(doubled.further_failures, failed.further_failures, {},
                            &CommandFailure::message, &CommandFailure::message);
}

}  // namespace

bool needs_check_control(const TestOptions& options, const ApplicationRecord& record) {
  return record.checks.size() > 1 && record.checks.back().has_passed &&
         !options.environment.application->flags.checks_without_services &&
         !std::ranges::contains(options.policy.fails_on, finding_kinds::check_repeated);
}

void run_check_control(TestOptions options, ApplicationRecord& record, const Program& program,
                       const std::filesystem::path& folder,
                       const std::function<void(const Progress&)>& on_progress,
                       const std::atomic<bool>* stop) {
  auto delayed = std::make_shared<Application>(*options.environment.application);
  delayed->flags.check_at = record.checks.back().began.time_since_epoch();
  delayed->usual_check_errors = record.check_errors;
  delayed->check_attempts = 1;
  delayed->check_waits.resize(delayed->check_attempts);
  options.environment.application = std::move(delayed);
  options.environment.log_stderr = false;
  const std::filesystem::path logs = folder / "node-logs";
  std::filesystem::create_directories(logs);
  ConductLog conduct(options);
  Engine engine(options, &conduct);
  const RunTiming timing = run_sandboxes(engine, conduct, program, logs, on_progress, stop);
  if (!timing.virtual_time || !timing.virtual_time->application) return;
  const ApplicationRecord& control = *timing.virtual_time->application;
  if (control.checks.empty()) return;
  record.control_check = control.checks.front();
  record.has_control_written_twice =
      fails_by_resent_writes(options, control, {program, folder / "rerun", on_progress, stop});
  if (record.control_check->has_passed || record.has_control_written_twice) remove_tree(folder);
}

}  // namespace bruit::workbench

#include "bruit/workbench/runs/check_control.h"

#include <algorithm>
#include <memory>
#include <set>
#include <utility>
#include <vector>

#include "bruit/checkers/history/store.h"
#include "bruit/workbench/options/application.h"
#include "bruit/workbench/record/verdict.h"
#include "bruit/workbench/runs/control_runs.h"
#include "bruit/workbench/runs/sandboxed_run.h"

namespace bruit::workbench {
namespace {

bool has_same_words(const CommandRun& one, const CommandRun& other) {
  return one.ending == other.ending && one.command == other.command &&
         one.message == other.message && one.origin.source == other.origin.source &&
         std::ranges::equal(one.further_failures, other.further_failures, {},
                            &CommandFailure::message, &CommandFailure::message);
}

// `options` and `control` are those of the first control.
bool fails_by_resent_writes(TestOptions options, const ApplicationRecord& control,
                            const ControlRuns& runs) {
  const CommandRun& failed = control.checks.front();
  if (failed.has_passed || control.resent_check_writes.empty()) return false;
  options.faults.scenario = std::make_shared<const Scenario>();
  const auto checks_with = [&](std::set<std::size_t> doubled) {
    auto application = std::make_shared<Application>(*options.environment.application);
    application->doubled_check_requests = std::move(doubled);
    options.environment.application = std::move(application);
    return runs.run(options, [](const SandboxHost&, Time) { return false; }).record.checks;
  };
  const std::vector<CommandRun> doubled = checks_with(control.resent_check_writes);
  return !doubled.empty() && has_same_words(doubled.front(), failed) &&
         std::ranges::any_of(checks_with({}), &CommandRun::has_passed);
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

#include "bruit/workbench/runs/check_control.h"

#include <algorithm>
#include <memory>
#include <utility>
#include <vector>

#include "bruit/checkers/history/store.h"
#include "bruit/workbench/options/application.h"
#include "bruit/workbench/record/verdict.h"
#include "bruit/workbench/runs/sandboxed_run.h"

namespace bruit::workbench {

bool needs_check_control(const TestOptions& options, const ApplicationRecord& record) {
  return record.checks.size() > 1 && record.checks.back().has_passed &&
         !options.environment.application->flags.checks_without_services &&
         !std::ranges::contains(options.policy.fails_on, finding_kinds::check_repeated);
}

std::optional<CommandRun> run_check_control(TestOptions options, const ApplicationRecord& record,
                                            const Program& program,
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
  if (!timing.virtual_time || !timing.virtual_time->application) return std::nullopt;
  const std::vector<CommandRun>& checks = timing.virtual_time->application->checks;
  if (checks.empty()) return std::nullopt;
  if (checks.front().has_passed) remove_tree(folder);
  return checks.front();
}

}  // namespace bruit::workbench

#include "bruit/workbench/runs/control_runs.h"

#include <memory>

#include "bruit/checkers/history/store.h"
#include "bruit/workbench/nodes/processes/sandbox_host.h"

namespace bruit::workbench {
namespace {

class ControlWatcher final : public RunWatcher {
 public:
  ControlWatcher(const ControlRuns::IsOver& is_over, ControlResult& result)
      : is_over_(is_over), result_(result) {}

  bool stops_before(const Engine& /*engine*/, SandboxHost& host, Time due) override {
    return is_over_(host, due);
  }
  bool takes_over(Engine& engine, SandboxHost& host) override {
    result_.record = host.application_record().value();
    result_.seen.packets = host.sockets()->traffic().packets(engine.started_at());
    result_.seen.segments = host.segments().observations(engine.started_at());
    result_.seen.disks = host.disk_log().observations(engine.started_at());
    return true;
  }

 private:
  const ControlRuns::IsOver& is_over_;
  ControlResult& result_;
};

}  // namespace

ControlResult ControlRuns::run(TestOptions options, const IsOver& is_over) const {
  ControlResult result;
  if (is_interrupted()) return result;
  options.environment.log_stderr = false;
  const std::filesystem::path logs = folder_ / "node-logs";
  std::filesystem::create_directories(logs);
  ConductLog conduct(options);
  Engine engine(options, &conduct);
  ControlWatcher watcher(is_over, result);
  run_sandboxes(engine, conduct, program_, logs, on_progress_, stop_, &watcher);
  remove_tree(folder_);
  return result;
}

ControlResult ControlRuns::run_load(TestOptions options, Scenario scenario) const {
  options.faults.scenario = std::make_shared<const Scenario>(std::move(scenario));
  return run(std::move(options),
             [](const SandboxHost& host, Time /*due*/) { return host.has_load_ended(); });
}

}  // namespace bruit::workbench

#include "bruit/workbench/runs/test_run.h"


#include <chrono>
#include <memory>
#include <optional>
#include <utility>

#include "bruit/checkers/history/store.h"
#include "bruit/workbench/options/application.h"
#include "bruit/workbench/runs/check_control.h"
#include "bruit/workbench/runs/conclusion.h"
#include "bruit/workbench/runs/endless_retries.h"
#include "bruit/workbench/runs/fault_horizon.h"
#include "bruit/workbench/runs/move_control.h"
#include "bruit/workbench/runs/outage_controls.h"
#include "bruit/workbench/runs/repeat_check.h"
#include "bruit/workbench/runs/request_controls.h"
#include "bruit/workbench/runs/sandboxed_run.h"
#include "bruit/workbench/trace/fate_log.h"
#include "bruit/workbench/trace/packet_printer.h"
#include "bruit/workbench/trace/trace_hash.h"
#include "bruit/workbench/warnings/conduct_log.h"

namespace bruit::workbench {
namespace {

// {"gossip" {:sent 24 :cut 2}, ..}
Edn edn_of_fates(const MessageFates& fates) {
  EdnMap types;
  for (const auto& [type, count] : fates) {
    EdnMap counts;
    counts.set("sent", count.sent);
    for (const Fate fate : all_fates) {
      if (count.of(fate) > 0) counts.set(to_string(fate), count.of(fate));
    }
    types.entries.push_back({type, std::move(counts)});
  }
  return types;
}

Edn edn_of_effects(const LinkEffects& effects) {
  EdnMap counts;
  for (const auto& [name, count] : LinkEffects::fields()) counts.set(name, effects.*count);
  return counts;
}

// They tell whether the faults are to blame for what has become of the load.
void run_load_controls(const Engine& engine, VirtualTimeReport& report, const ControlRuns& runs) {
  if (!report.application || engine.early_end()) return;
  ApplicationRecord& record = *report.application;
  record.unanswered =
      run_request_controls(engine.options(), record, report.seen, engine.started_at(), runs);
  record.has_interrupted_control = runs.is_interrupted() && !record.abandoned.all.empty();
  run_outage_controls(engine.options(), record, report.seen, runs);
  run_move_control(engine.options(), record, runs);
}

TestRun run_in_store(const TestOptions& options, const Program& program, const Store& store,
                     const std::function<void(const Progress&)>& on_progress,
                     const std::atomic<bool>* stop, const Recording& recording) {
  const auto printer = make_packet_printer(options);
  ConductLog conduct(options);
  EventLogs logs;
  Engine engine(options, &logs);
  std::optional<TraceFile> trace;
  if (recording.trace) logs.add(trace.emplace(store, engine.options()).log());
  logs.add(printer.get());
  logs.add(&conduct);
  FateLog fates(options.load.nodes.size());
  logs.add(&fates);
  ProgramObservers observers(options, store, logs);
  if (recording.trace) logs.add(&observers.timed_log);
  EarlyRetries early_retries(engine);
  logs.add(&early_retries);
  StormGuard storms(engine, observers.growth, early_retries, recording.on_storm);
  if (recording.on_storm) logs.add(&storms);
  EndlessRetries retries(engine);
  logs.add(&retries);
  TraceHash hash;
  if (options.environment.virtual_time) logs.add(&hash);
  std::optional<RepeatCheck> repeat;
  if (options.environment.check_repeat) logs.add(&repeat.emplace(options, store.folder()));
  TestRun run;
  logs.add(recording.watcher);
  const std::filesystem::path log_folder = store.folder() / "node-logs";
  run.timing = options.environment.virtual_time
                   ? run_sandboxes(engine, conduct, program, log_folder, on_progress, stop,
                                   recording.watcher)
                   : run_processes(engine, conduct, program, log_folder, on_progress, stop);
  Observed observed{.engine = engine, .conduct = conduct, .programs = &observers};
  observed.endless_retries = retries.finding();
  observed.early_retries = early_retries.diagnosis();
  EdnMap extra;
  extra.set("program", options.environment.application ? options.environment.application->file
                                                       : program.command());
  if (!options.environment.server.empty()) extra.set("server", options.environment.server);
  extra.set("virtual-time?", options.environment.virtual_time);
  if (run.timing.virtual_time) {
    VirtualTimeReport& report = *run.timing.virtual_time;
    report.set_trace_hash(hash.value());
    if (repeat && (!engine.early_end() || engine.early_end()->is_repeatable())) {
      observed.second_run_differs = repeat->run_again(program, report, on_progress, stop);
    }
    if (auto& record = report.application; record && needs_check_control(options, *record)) {
      run_check_control(options, *record, program,
                                                store.folder() / "control", on_progress, stop);
    }
    run_load_controls(engine, report, {program, store.folder() / "rerun", on_progress, stop});
    report.add_to(extra);
    observed.record = {.seen = std::exchange(report.seen, {}), .repeatability = report.repeatability()};
    if (options.environment.date) extra.set("date", format_date(*options.environment.date));
  } else {
    extra.set("repeatable?", false);
  }
  if (Edn times = conduct.answer_times(); times != Edn()) {
    extra.set("answer-times", std::move(times));
  }
  if (!fates.fates().empty()) extra.set("message-types", edn_of_fates(fates.fates()));
  Observations& seen = observed.record.seen;
  seen.fates = fates.fates();
  seen.link_effects.add(fates.link_effects());
  if (!engine.scenario().faults.empty())
    extra.set("link-effects", edn_of_effects(seen.link_effects));
  if (run.timing.skipping) {
    run.timing.skipping->add_to(extra);
    seen.waited_for_timers = run.timing.skipping->waited_for_timers();
  }
  conclude_test(run, std::move(observed), std::move(extra), store, recording, trace);
  return run;
}

}  // namespace

TestRun run_test(const TestOptions& options, const Program& program,
                 const std::filesystem::path& root,
                 const std::function<void(const Progress&)>& on_progress,
                 const std::atomic<bool>* stop, const Recording& recording) {
  const auto create_store = [&] {
    return Store::create(root, to_string(options.load.workload), std::chrono::system_clock::now());
  };
  const Store store = create_store();
  try {
    return run_in_store(options, program, store, on_progress, stop, recording);
  } catch (const sandbox::TapeMismatch&) {
    remove_tree(store.folder());
  }
  return run_in_store(without_warm_starts(options), program, create_store(), on_progress, stop,
                      recording);
}

}  // namespace bruit::workbench

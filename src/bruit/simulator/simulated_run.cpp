#include "bruit/simulator/simulated_run.h"

#include <fmt/format.h>

#include <chrono>
#include <optional>
#include <string>
#include <utility>

#include "bruit/checkers/history/store.h"
#include "bruit/simulator/invariants/invariants.h"
#include "bruit/simulator/time_needed.h"
#include "bruit/workbench/engine/virtual_time.h"
#include "bruit/workbench/runs/conclusion.h"
#include "bruit/workbench/trace/packet_printer.h"
#include "bruit/workbench/trace/trace_hash.h"
#include "bruit/workbench/warnings/conduct_log.h"

namespace bruit::workbench {
namespace {

Edn edn_of_invariants(const InvariantReport& report) {
  EdnVector violations;
  for (const Violation& violation : report.told) violations.items.emplace_back(describe(violation));
  return Edn::map({{"valid?", report.total() == 0},
                   {"count", report.total()},
                   {"gaps", report.gaps},
                   {"violations", Edn(std::move(violations))}});
}

}  // namespace

TestRun run_simulated_test(const SimulationOptions& simulation, const std::filesystem::path& root,
                           const std::function<void(const Progress&)>& on_progress,
                           const std::atomic<bool>* stop, const Recording& recording) {
  const TestOptions& options = simulation.test;
  const Store store =
      Store::create(root, to_string(options.load.workload), std::chrono::system_clock::now());
  const auto printer = make_packet_printer(options);
  TraceHash hash;
  ConductLog conduct(options);
  EventLogs logs;
  Engine engine(with_recovery(simulation), &logs);
  Invariants invariants(options, expectations_of(simulation), engine.scenario());
  std::optional<TraceFile> trace;
  if (recording.trace) logs.add(trace.emplace(store, engine.options()).log());
  logs.add(&hash);
  logs.add(&invariants);
  logs.add(&conduct);
  logs.add(printer.get());

  TestRun run;
  run.timing.launched = std::chrono::system_clock::now();
  const auto host = make_watched_host(simulation, engine, invariants);
  run_virtual(engine, *host, [&] {
    if (on_progress) on_progress(engine.progress(engine.now()));
    if (stop != nullptr && *stop) engine.end_early({EarlyEnd::Kind::interrupt, "a signal"});
  });
  run.timing.ended = std::chrono::system_clock::now();
  const InvariantReport report =
      invariants.finish(host->statistics(), engine.history().elements, engine.now());
  const Simulated simulated{
      .has_died = [&invariants](ElementId element) { return invariants.has_died(element); },
      .violations = report.told,
      .trace_hash = hash.value(),
      .runs_strategy = simulation.runs_strategy};
  EdnMap extra;
  if (!simulation.host) {
    extra.set("strategy", std::string(core::to_string(simulation.strategy.kind)));
  }
  extra.set("trace-hash", fmt::format("{:016x}", simulated.trace_hash));
  extra.set("invariants", edn_of_invariants(report));
  conclude_test(run, {.engine = engine, .conduct = conduct, .simulated = &simulated},
                std::move(extra), store, recording, trace);
  return run;
}

}  // namespace bruit::workbench

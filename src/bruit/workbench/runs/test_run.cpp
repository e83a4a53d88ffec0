#include "bruit/workbench/runs/test_run.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <chrono>
#include <iterator>
#include <memory>
#include <optional>
#include <span>
#include <utility>

#include "bruit/workbench/warnings/conduct_log.h"
#include "bruit/workbench/engine/findings.h"
#include "bruit/workbench/engine/results.h"
#include "bruit/workbench/engine/skipped_work.h"
#include "bruit/workbench/engine/virtual_time.h"
#include "bruit/workbench/history/cluster.h"
#include "bruit/workbench/history/compressed_output.h"
#include "bruit/workbench/history/store.h"
#include "bruit/workbench/simulator/invariants/invariants.h"
#include "bruit/workbench/nodes/processes/log_traceback.h"
#include "bruit/workbench/report/report.h"
#include "bruit/workbench/runs/jepsen_log.h"
#include "bruit/workbench/runs/repeat_check.h"
#include "bruit/workbench/runs/sandboxed_run.h"
#include "bruit/workbench/runs/server_verdict.h"
#include "bruit/workbench/simulator/time_needed.h"
#include "bruit/workbench/trace/fate_log.h"
#include "bruit/workbench/trace/packet_printer.h"
#include "bruit/workbench/trace/trace_hash.h"
#include "bruit/workbench/trace/trace_writer.h"
#include "bruit/workbench/engine/stale_cause.h"

namespace bruit::workbench {
namespace {

// Nothing if no flag asks for it.
std::unique_ptr<EventLog> packet_printer(const TestOptions& options) {
  if (!options.log_net_send && !options.log_net_recv) return nullptr;
  return std::make_unique<PacketPrinter>(options);
}

// trace.jsonl.gz, from the first event to the verdict.
class TraceFile {
 public:
  TraceFile(const Store& store, const TestOptions& options)
      : file_(store.open_file("trace.jsonl.gz")),
        packed_(file_->stream()),
        writer_(packed_.stream(), options) {}

  EventLog* log() { return &writer_; }
  // Throws StoreError if anything could not be written.
  void finish(bool passed, std::span<const Violation> violations,
              std::optional<std::uint64_t> trace_hash) {
    writer_.finish(passed, violations, trace_hash);
    packed_.finish();
    file_->commit();
  }

 private:
  std::unique_ptr<StoreFile> file_;
  GzipOutput packed_;
  TraceWriter writer_;
};

// What only simulated nodes tell.
struct Simulated {
  const Invariants& checker;
  InvariantReport invariants;
  std::uint64_t trace_hash = 0;
};

// What is observed only in tests of programs.
struct ProgramObservers {
  ProgramObservers(const TestOptions& options, EventLogs& logs) : skipped_work(options, logs) {
    logs.add(&stale);
  }

  SkippedWork skipped_work;
  StaleReplyLog stale;
};

// Which of the lost values no strategy could have saved.
void find_dead(std::optional<SetFullResult>& values, const Invariants& checker) {
  if (!values) return;
  std::copy_if(values->lost.begin(), values->lost.end(), std::back_inserter(values->died),
               [&](ElementId element) { return checker.has_died(element); });
}

std::vector<std::string> texts_of(const InvariantReport& report) {
  std::vector<std::string> texts;
  for (const Violation& violation : report.told) {
    texts.push_back(describe(violation));
  }
  return texts;
}

// One test between its run and its results.
class Conclusion {
 public:
  Conclusion(const Engine& engine, const ConductLog& conduct, const Store& store,
             const Recording& recording, const ProgramObservers* programs = nullptr)
      : engine_(engine),
        conduct_(conduct),
        store_(store),
        recording_(recording),
        programs_(programs) {}

  // The test is not valid, whatever its history shows.
  void doubt(std::string why) { doubts_.push_back(std::move(why)); }

  // Judges first and writes then, so that a full disk takes no verdict. If the trace has filled it,
  // that goes, and the results are kept.
  void draw(TestRun& run, EdnMap extra, const std::optional<Simulated>& simulated,
            std::optional<TraceFile>& trace) {
    run.folder = store_.folder();
    run.early_end = engine_.early_end();
    judge(run, std::move(extra), simulated);
    try {
      write(run, simulated, trace);
    } catch (const std::exception& error) {
      run.store_error = error.what();
      if (trace) save_without_trace(run, trace);
    }
  }

 private:
  void judge(TestRun& run, EdnMap extra, const std::optional<Simulated>& simulated) {
    const TestOptions& options = engine_.options();
    CheckerResults checked = check_workload(options.workload, engine_.history(), engine_.net(),
                                            options.availability, options.consistency_models);
    checked.stats.allows_failures = options.allows_failures;
    if (simulated) find_dead(checked.workload.set_full, simulated->checker);
    std::vector<Finding> findings = findings_of(engine_, conduct_);
    // These observers would miss what nodes tell each other through sockets.
    const bool sees_all_messages = programs_ != nullptr && !options.sockets;
    if (sees_all_messages && !run.early_end && checked.stats.validity() == Validity::valid &&
        checked.workload.validity == Validity::valid) {
      findings = programs_->skipped_work.added_to(findings, engine_, conduct_);
    }
    add_findings(extra, findings);
    const ServerVerdict servers = judge_servers(engine_, findings, run.timing.virtual_time);
    if (servers.validity == Validity::unknown) doubts_.push_back(servers.reason);
    if (servers.validity == Validity::invalid) {
      extra.set("servers", Edn::map({{"valid?", false}, {"why", servers.reason}}));
    }
    if (!doubts_.empty()) {
      extra.set("doubts", Edn::map({{"valid?", Edn::keyword("unknown")},
                                    {"why", EdnVector{{doubts_.begin(), doubts_.end()}}}}));
    }
    const auto violations =
        simulated ? texts_of(simulated->invariants) : std::vector<std::string>();
    run.words = checked.workload.words;
    const bool interrupted = run.early_end && run.early_end->kind != EarlyEnd::Kind::failure;
    run.results = compose_results(checked, extra, interrupted ? Ending::interrupt : Ending::own);
    run.headline = headline_of(checked, validity_of(run.results));
    run.verdict = make_verdict(run.headline.validity, {.options = options,
                                                       .history = engine_.history(),
                                                       .checked = checked,
                                                       .early_end = run.early_end,
                                                       .findings = findings,
                                                       .violations = violations,
                                                       .outages = conduct_.outages()});
    if (programs_ != nullptr) add_causes(run, checked);
    std::ranges::copy(doubts_,
                      std::back_inserter(run.early_end ? run.verdict.notes : run.verdict.reasons));
    if (servers.validity == Validity::invalid) {
      run.verdict.reasons.insert(run.verdict.reasons.begin(), servers.reason);
    } else if (servers.validity == Validity::valid && !servers.reason.empty()) {
      run.verdict.notes.push_back(servers.reason);
    }
    if (run.timing.virtual_time) {
      std::ranges::move(run.timing.virtual_time->notes(), std::back_inserter(run.verdict.notes));
    }
    if (const auto* challenge = find_in_series(recording_.challenge)) {
      run.verdict.missed = missed_limits(run.headline, challenge->limits);
    }
    Edn verdict = to_edn(run.verdict);
    if (const auto& values = checked.workload.set_full; values && !values->died.empty()) {
      EdnVector died;
      for (const ElementId id : values->died) {
        died.items.push_back(engine_.history().elements.value(id));
      }
      verdict.get_if<EdnMap>()->set("died", std::move(died));
    }
    run.results.get_if<EdnMap>()->set("verdict", std::move(verdict));
  }

  void add_causes(TestRun& run, const CheckerResults& checked) const {
    const TestOptions& options = engine_.options();
    std::vector<std::string> stale;
    if (!options.sockets) stale = stale_cause_of(engine_, checked, programs_->stale.replies());
    if (run.early_end) {
      // The reason already quotes the node's log.
      if (stale.empty()) return;
      run.early_end->reason = fmt::format("{}\n{}", fmt::join(stale, "\n"), run.early_end->reason);
      run.verdict.reasons = {run.early_end->reason};
      return;
    }
    lead_with_stale_cause(std::move(stale), options.workload, run.verdict.reasons);
    std::string note = traceback_note(store_.folder() / "node-logs", options.nodes);
    if (!note.empty()) run.verdict.notes.push_back(std::move(note));
  }

  // What the results say beside what the checkers found.
  void add_findings(EdnMap& extra, std::span<const Finding> findings) const {
    const TestOptions& options = engine_.options();
    extra.set("seed", options.seed);
    extra.set(
        "test",
        Edn::map({{"node-count", options.nodes.size()},
                  {"rate", options.rate},
                  {"time-limit", std::chrono::duration<double>(options.time_limit).count()}}));
    if (!recording_.name.empty()) extra.set("name", recording_.name);
    if (!recording_.challenge.empty()) extra.set("challenge", recording_.challenge);
    if (!findings.empty()) {
      extra.set("warnings", to_edn(findings, options.nodes, options.strict));
    }
    if (has_transactions(options.workload)) {
      extra.set("consistency-models", options.consistency_models);
    }
    if (const auto& early_end = engine_.early_end()) {
      const bool failed = early_end->kind == EarlyEnd::Kind::failure;
      extra.set("early-end", Edn::map({{"valid?", failed ? Edn(false) : Edn::keyword("unknown")},
                                       {"reason", early_end->reason}}));
      if (early_end->kind == EarlyEnd::Kind::abandoned) extra.set("needs-real-time?", true);
    }
  }

  void save_without_trace(TestRun& run, std::optional<TraceFile>& trace) const {
    trace.reset();
    try {
      write(run, std::nullopt, trace);
    } catch (const std::exception&) {  // the first error has been told
    }
  }

  void write(TestRun& run, const std::optional<Simulated>& simulated,
             std::optional<TraceFile>& trace) const {
    store_.write_results(run.results);  // the smallest first
    store_.write_file("jepsen.log",
                      jepsen_log(recording_.command_line, run.results, run.headline.validity,
                                 run.timing.launched, run.timing.ended));
    store_.write_history(engine_.history());
    if (!run.words.empty()) store_.write_file("why.txt", run.words);
    store_.mark_latest();
    if (trace) {
      const bool passed = run.headline.validity == Validity::valid && !run.early_end;
      std::optional<std::uint64_t> hash;
      if (simulated) hash = simulated->trace_hash;
      if (run.timing.virtual_time) hash = run.timing.virtual_time->trace_hash;
      trace->finish(passed, simulated ? simulated->invariants.told : std::vector<Violation>(),
                    hash);
    }
    if (recording_.report) run.report = report::write_report(run.folder);
  }

  const Engine& engine_;
  const ConductLog& conduct_;
  const Store& store_;
  const Recording& recording_;
  const ProgramObservers* programs_;  // null for strategies
  std::vector<std::string> doubts_;
};

// {"gossip" {:sent 24 :cut 2}, ..}
Edn to_edn(const MessageFates& fates) {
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

Edn to_edn(const InvariantReport& report) {
  EdnVector told;
  for (std::string& text : texts_of(report)) told.items.push_back(std::move(text));
  return Edn::map({{"valid?", report.total() == 0},
                   {"count", report.total()},
                   {"gaps", report.gaps},
                   {"violations", Edn(std::move(told))}});
}

}  // namespace

TestRun run_test(const TestOptions& options, const Program& program,
                 const std::filesystem::path& root,
                 const std::function<void(const Progress&)>& on_progress,
                 const std::atomic<bool>* stop, const Recording& recording) {
  const Store store =
      Store::create(root, to_string(options.workload), std::chrono::system_clock::now());
  const auto printer = packet_printer(options);
  ConductLog conduct(options);
  EventLogs logs;
  Engine engine(options, &logs);
  std::optional<TraceFile> trace;
  if (recording.trace) logs.add(trace.emplace(store, engine.options()).log());
  logs.add(printer.get());
  logs.add(&conduct);
  FateLog fates(options.nodes.size());
  logs.add(&fates);
  ProgramObservers observers(options, logs);
  TraceHash hash;
  if (options.virtual_time) logs.add(&hash);
  std::optional<RepeatCheck> repeat;
  if (options.check_repeat) logs.add(&repeat.emplace(options, store.folder()));
  TestRun run;
  const auto run_nodes = options.virtual_time ? run_sandboxes : run_processes;
  run.timing = run_nodes(engine, conduct, program, store.folder() / "node-logs", on_progress, stop);
  Conclusion conclusion(engine, conduct, store, recording, &observers);
  EdnMap extra;
  extra.set("program", program.command());
  if (!options.server.empty()) extra.set("server", options.server);
  extra.set("virtual-time?", options.virtual_time);
  if (run.timing.virtual_time) {
    VirtualTimeReport& report = *run.timing.virtual_time;
    report.set_trace_hash(hash.value());
    if (repeat && (!engine.early_end() || engine.early_end()->kind == EarlyEnd::Kind::failure)) {
      if (auto difference = repeat->run_again(program, report, on_progress, stop)) {
        conclusion.doubt(*std::move(difference));
      }
    }
    report.add_to(extra);
  } else {
    extra.set("repeatable?", false);
  }
  if (Edn times = conduct.answer_times(); times != Edn()) {
    extra.set("answer-times", std::move(times));
  }
  if (!fates.fates().empty()) extra.set("message-types", to_edn(fates.fates()));
  if (run.timing.skipping) run.timing.skipping->add_to(extra);
  conclusion.draw(run, std::move(extra), std::nullopt, trace);
  return run;
}

TestRun run_simulated_test(const SimulationOptions& simulation, const std::filesystem::path& root,
                           const std::function<void(const Progress&)>& on_progress,
                           const std::atomic<bool>* stop, const Recording& recording) {
  const TestOptions& options = simulation.test;
  const Store store =
      Store::create(root, to_string(options.workload), std::chrono::system_clock::now());
  const auto printer = packet_printer(options);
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
  const auto host = make_host(simulation, engine.host_context());
  if (host->tells_what_is_visible()) {
    wait_for_sweep(simulation, invariants, *host, engine);
  } else {
    invariants.rely_on_clients();
  }
  run_virtual(engine, *host, [&] {
    if (on_progress) on_progress(engine.progress(engine.now()));
    if (stop != nullptr && *stop) engine.end_early({EarlyEnd::Kind::interrupt, "a signal"});
  });
  run.timing.ended = std::chrono::system_clock::now();
  const Simulated simulated{
      .checker = invariants,
      .invariants = invariants.finish(host->statistics(), engine.history().elements, engine.now()),
      .trace_hash = hash.value()};
  EdnMap extra;
  if (!simulation.host) {
    extra.set("strategy", std::string(core::to_string(simulation.strategy.kind)));
  }
  extra.set("trace-hash", fmt::format("{:016x}", simulated.trace_hash));
  extra.set("invariants", to_edn(simulated.invariants));
  Conclusion(engine, conduct, store, recording).draw(run, std::move(extra), simulated, trace);
  return run;
}

}  // namespace bruit::workbench

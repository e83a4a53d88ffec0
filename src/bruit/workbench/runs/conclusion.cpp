#include "bruit/workbench/runs/conclusion.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <iterator>
#include <sstream>
#include <utility>
#include <vector>

#include "bruit/basics/phrases.h"
#include "bruit/core/fnv.h"
#include "bruit/workbench/judge/application_rules.h"
#include "bruit/workbench/judge/disk_events.h"
#include "bruit/workbench/judge/findings.h"
#include "bruit/workbench/judge/judge.h"
#include "bruit/workbench/judge/results.h"
#include "bruit/workbench/record/record_file.h"
#include "bruit/workbench/runs/client_observations.h"
#include "bruit/workbench/runs/jepsen_log.h"
#include "bruit/workbench/runs/run_tables.h"
#include "bruit/workbench/runs/server_verdict.h"

namespace bruit::workbench {
namespace {

// Which of the lost values no strategy could have saved.
void find_dead(std::optional<SetFullResult>& values, const Simulated& simulated) {
  if (!values) return;
  std::ranges::copy_if(values->lost, std::back_inserter(values->died), simulated.has_died);
}

class Conclusion {
 public:
  Conclusion(Observed& observed, const Store& store, const Recording& recording)
      : engine_(observed.engine),
        conduct_(observed.conduct),
        store_(store),
        recording_(recording),
        programs_(observed.programs),
        record_(observed.record),
        early_retries_(observed.early_retries),
        endless_retries_(observed.endless_retries) {
    if (!observed.second_run_differs) return;
    observations_.push_back({.kind = "not-repeated",
                             .severity = engine_.early_end() ? Severity::note : Severity::doubt,
                             .text = {*observed.second_run_differs}});
  }

  void draw(TestRun& run, EdnMap extra, const Simulated* simulated,
            std::optional<TraceFile>& trace) {
    run.folder = store_.folder();
    run.early_end = engine_.early_end();
    conclude(run, std::move(extra), simulated);
    try {
      write(run, simulated, trace);
    } catch (const std::exception& error) {
      run.store_error = error.what();
      if (trace) save_without_trace(run, trace);
    }
    if (recording_.completes_record) complete_record(run.verdict);
    run.record = std::move(record_);
  }

 private:
  void conclude(TestRun& run, EdnMap extra, const Simulated* simulated) {
    const TestOptions& options = engine_.options();
    CheckerResults checked = check_run(engine_);
    if (simulated != nullptr) find_dead(checked.workload.set_full, *simulated);
    std::vector<Finding> conduct = find_conduct(checked);
    observe_retries(checked, conduct);
    Policy policy = policy_of(options.policy);
    policy.is_complete =
        options.policy.complete && (simulated == nullptr || !simulated->runs_strategy);
    if (policy.is_complete) complete_check(engine_, conduct, checked.workload);
    const std::optional<VirtualTimeReport>& virtual_time = run.timing.virtual_time;
    observe(virtual_time);
    Evidence evidence = evidence_of(engine_, checked);
    evidence.conduct = conduct;
    evidence.outages = conduct_.outages();
    evidence.is_repeatable = virtual_time && virtual_time->obstacles.empty();
    evidence.observations = observations_;
    if (simulated != nullptr) evidence.broken_invariants = simulated->violations;
    if (sees_all_messages()) {
      evidence.stale_cause = stale_cause_of(engine_, checked, programs_->stale.replies());
    }
    std::optional<ApplicationEvidence> application;
    if (options.environment.application) {
      application.emplace(
          ApplicationEvidence{*virtual_time->application, *programs_->fault_story, record_.seen});
      evidence.application = &*application;
      extra.set("application", to_edn(application->record, options));
    }
    record_.verdict = judge(evidence, policy);
    if (virtual_time && record_.verdict.validity() == Validity::invalid) {
      // A correct program loses unsynced writes too, so these are shown only beside a violation.
      add_disk_events(virtual_time->disk_events, engine_.options().load.nodes, record_.verdict);
    }
    run.verdict = with_story(record_.verdict);
    record_.seen.completed_operations = checked.stats.all.total();
    if (const auto& end = engine_.early_end()) record_.repeatability.why_real_time = end->cause;
    run.words = checked.workload.paragraphs.text();
    run.headline = headline_of(checked, run.verdict.validity());
    if (const auto* challenge = find_in_series(recording_.challenge)) {
      run.verdict.missed = missed_limits(run.headline, challenge->limits);
    }
    add_settings(extra);
    add_sections(extra, run.verdict, conduct);
    run.results = compose_results(checked, extra);
    EdnMap& results = *run.results.get_if<EdnMap>();
    results.set("valid?", to_edn(run.verdict.validity()));
    results.set("verdict", verdict_edn(run.verdict, checked.workload));
  }

  // The observers of programs would miss what nodes tell each other through sockets.
  bool sees_all_messages() const {
    return programs_ != nullptr && !engine_.options().environment.sockets;
  }

  std::vector<Finding> find_conduct(const CheckerResults& checked) const {
    if (engine_.options().environment.application) return {};  // It speaks no protocol.
    std::vector<Finding> findings = findings_of(engine_, conduct_);
    if (sees_all_messages() && !engine_.early_end() &&
        checked.stats.validity() == Validity::valid &&
        checked.workload.validity == Validity::valid) {
      return programs_->skipped_work.added_to(findings, engine_, conduct_);
    }
    return findings;
  }

  // A timeout below the round trip explains the other signs of too many messages, whose advice
  // would mislead.
  void observe_retries(const CheckerResults& checked, std::vector<Finding>& conduct) {
    if (early_retries_ && early_retries_->may_be_gossip) {
      const SeriesChallenge* const challenge = find_in_series(recording_.challenge);
      const Headline headline = headline_of(checked, checked.workload.validity);
      const bool has_missed =
          challenge != nullptr && !missed_limits(headline, challenge->limits).empty();
      if (engine_.early_end() || (headline.lost == 0 && !has_missed)) early_retries_.reset();
    }
    if (early_retries_) {
      observations_.push_back(early_retries_->note);
      std::erase_if(conduct,
                    [](const Finding& each) { return each.conduct == Conduct::message_storm; });
    } else if (endless_retries_) {
      observations_.push_back(*endless_retries_);
    }
  }

  void observe_sanitizers(const SanitizerReports& reports) {
    if (!reports.first()) return;
    const TestOptions& options = engine_.options();
    const bool fails =
        options.policy.strict ||
        std::ranges::contains(options.policy.fails_on, finding_kinds::sanitizer_report);
    observations_.push_back({.kind = std::string(finding_kinds::sanitizer_report),
                             .severity = fails ? Severity::violation : Severity::warning,
                             .text = {reports.describe(options.load.nodes)},
                             .node = options.load.nodes[reports.first()->node],
                             .message = reports.first()->heading});
  }

  void observe(const std::optional<VirtualTimeReport>& virtual_time) {
    if (programs_ != nullptr) observe_sanitizers(programs_->sanitizers);
    // The output of an application's load is full of tracebacks that faults have rightly caused.
    if (programs_ != nullptr && !engine_.options().environment.application) {
      observe_tracebacks(programs_->tracebacks);
      if (auto cause = programs_->growth.finding(engine_, early_retries_.has_value())) {
        observations_.push_back(*std::move(cause));
      }
    }
    if (!virtual_time) return;
    if (auto servers = observe_servers(engine_, virtual_time)) {
      observations_.push_back(*std::move(servers));
    }
    for (std::string& note : virtual_time->notes()) {
      observations_.push_back(
          {.kind = std::string(finding_kinds::virtual_time), .text = {std::move(note)}});
    }
  }

  void observe_tracebacks(const Tracebacks& tracebacks) {
    const auto& first = tracebacks.first();
    const auto& early_end = engine_.early_end();
    // The report of a crash quotes the end of that node's log.
    if (!first || (early_end && early_end->node == first->node && tracebacks.count() == 1)) return;
    const auto& nodes = engine_.options().load.nodes;
    observations_.push_back({.kind = std::string(finding_kinds::traceback),
                             .text = {tracebacks.describe(nodes)},
                             .node = nodes[first->node],
                             .time = first->at - engine_.started_at()});
  }

  void add_settings(EdnMap& extra) const {
    const TestOptions& options = engine_.options();
    extra.set("seed", options.seed);
    extra.set(
        "test",
        Edn::map({{"node-count", options.load.nodes.size()},
                  {"rate", options.load.rate},
                  {"time-limit", std::chrono::duration<double>(options.load.time_limit).count()}}));
    if (!recording_.name.empty()) extra.set("name", recording_.name);
    if (!recording_.challenge.empty()) extra.set("challenge", recording_.challenge);
    if (has_transactions(options.load.workload)) {
      extra.set("consistency-models", options.policy.consistency_models);
    }
  }

  // The sections that show the verdict in the form of Maelstrom's checkers.
  void add_sections(EdnMap& extra, const Verdict& verdict, std::span<const Finding> conduct) const {
    const TestOptions& options = engine_.options();
    if (!conduct.empty()) {
      Edn warnings = to_edn(conduct, options.load.nodes, options.policy.strict);
      if (std::ranges::any_of(conduct, [&](const Finding& each) {
            return std::ranges::contains(options.policy.fails_on, to_string(each.conduct));
          })) {
        warnings.get_if<EdnMap>()->set("valid?", false);
      }
      extra.set("warnings", std::move(warnings));
    }
    if (const auto& early_end = engine_.early_end()) {
      const bool failed = verdict.early_end()->severity == Severity::violation;
      extra.set("early-end", Edn::map({{"valid?", failed ? Edn(false) : Edn::keyword("unknown")},
                                       {"reason", early_end->reason}}));
      if (early_end->kind == EarlyEnd::Kind::abandoned) {
        extra.set("needs-real-time?", true);
        extra.set("needs-real-time-because", early_end->cause);
      }
    }
    const Verdict::Finding* const empty_read = verdict.find(finding_kinds::empty_read);
    if (!options.environment.server.empty() && empty_read != nullptr &&
        empty_read->severity == Severity::violation) {
      extra.set("servers", Edn::map({{"valid?", false}, {"why", empty_read->text.front()}}));
    }
    if (const auto& check = engine_.recovery_check(); check && !engine_.early_end()) {
      extra.set("recovery",
                Edn::map({{"valid?", verdict.find(finding_kinds::no_recovery) == nullptr},
                          {"serving-nodes", check->serving()}}));
    }
    if (const auto& check = engine_.read_back(); check && !engine_.early_end()) {
      extra.set("read-back",
                Edn::map({{"valid?", !check->has_failed()}, {"reading-nodes", check->reading()}}));
    }
    EdnVector doubts;
    for (const Verdict::Finding& each : observations_) {
      if (each.severity == Severity::doubt) doubts.items.emplace_back(each.text.front());
    }
    if (doubts.items.empty()) return;
    extra.set("doubts",
              Edn::map({{"valid?", Edn::keyword("unknown")}, {"why", std::move(doubts)}}));
  }

  Edn verdict_edn(const Verdict& verdict, const CheckResult& workload) const {
    Edn map = to_edn(verdict);
    if (!workload.set_full || workload.set_full->died.empty()) return map;
    EdnVector died;
    for (const ElementId id : workload.set_full->died) {
      died.items.push_back(engine_.history().elements.value(id));
    }
    map.get_if<EdnMap>()->set("died", std::move(died));
    return map;
  }

  // The times around which a long log is kept. Without a failure, its end is kept.
  std::vector<Time> focus_of(const Verdict& verdict) const {
    std::vector<Time> focus;
    for (const Verdict::Finding& finding : verdict.findings) {
      if (finding.time) focus.push_back(engine_.started_at() + *finding.time);
      for (const NamedOperation& operation : finding.operations) {
        focus.push_back(engine_.started_at() + operation.end());
      }
    }
    return focus;
  }

  void complete_record(const Verdict& verdict) {
    const TestOptions& options = engine_.options();
    if (!options.environment.application) {
      record_.seen.clients = observe_clients(engine_.history(), options, record_.verdict);
    } else if (!options.faults.scenario || options.faults.scenario->faults.empty()) {
      observe_log_lines(verdict, record_.seen.application);
    }
  }

  // These are the lines that the run stores, so their number is bounded.
  void observe_log_lines(const Verdict& verdict, ApplicationObservations& seen) const {
    if (programs_->timed_log.empty()) return;
    std::stringstream stored;
    programs_->timed_log.write(stored, focus_of(verdict));
    for (const LogLine& line : read_timed_log(stored)) {
      seen.log_lines.add(line.node, line.text,
                         {core::fnv1a(std::string_view(line.node)), line.at < seen.setup_length});
    }
  }

  void write_timed_log(const Verdict& verdict) const {
    if (programs_ == nullptr || programs_->timed_log.empty()) return;
    store_.write_file(timed_log_name, [&](std::ostream& out) {
      GzipOutput packed(out);
      programs_->timed_log.write(packed.stream(), focus_of(verdict));
      packed.finish();
    });
  }

  void save_without_trace(TestRun& run, std::optional<TraceFile>& trace) const {
    trace.reset();
    try {
      write(run, nullptr, trace);
    } catch (const std::exception&) {  // the first error is reported
    }
  }

  void write(TestRun& run, const Simulated* simulated, std::optional<TraceFile>& trace) const {
    store_.write_results(run.results);  // the smallest first
    store_.write_file("jepsen.log",
                      jepsen_log(recording_.command_line, run.results, run.headline.validity,
                                 run.timing.launched, run.timing.ended));
    store_.write_history(engine_.history());
    if (!run.words.empty()) store_.write_file("why.txt", run.words);
    store_.write_file(record_file_name, to_json(record_));
    if (recording_.is_latest_if_valid || run.headline.validity != Validity::valid) {
      store_.mark_latest();
    }
    write_table_of_syncs(run.folder, record_.seen.disks);
    if (trace) {
      const bool passed = run.headline.validity == Validity::valid && !run.early_end;
      std::optional<std::uint64_t> hash;
      if (simulated != nullptr) hash = simulated->trace_hash;
      if (run.timing.virtual_time) hash = run.timing.virtual_time->trace_hash;
      trace->finish(passed,
                    simulated != nullptr ? simulated->violations : std::span<const Violation>(),
                    hash);
    }
    write_timed_log(run.verdict);
    if (recording_.write_report) run.report = recording_.write_report(run.folder);
  }

  const Engine& engine_;
  const ConductLog& conduct_;
  const Store& store_;
  const Recording& recording_;
  const ProgramObservers* programs_;  // null for strategies
  TestRecord& record_;
  std::optional<EarlyRetries::Diagnosis> early_retries_;
  std::optional<Verdict::Finding> endless_retries_;
  std::vector<Verdict::Finding> observations_;
};

}  // namespace

void conclude_test(TestRun& run, Observed observed, EdnMap extra, const Store& store,
                   const Recording& recording, std::optional<TraceFile>& trace) {
  Conclusion(observed, store, recording).draw(run, std::move(extra), observed.simulated, trace);
}

}  // namespace bruit::workbench

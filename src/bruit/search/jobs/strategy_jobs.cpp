#include "bruit/search/jobs/strategy_jobs.h"

#include <fmt/format.h>

#include <algorithm>
#include <string>

#include "bruit/simulator/shrink.h"
#include "bruit/simulator/simulated_run.h"
#include "bruit/simulator/time_needed.h"
#include "bruit/workbench/trace/fate_log.h"
#include "bruit/workbench/trace/load_log.h"
#include "bruit/workbench/trace/violation.h"

namespace bruit::workbench {

void StrategyJobs::start(const HuntCase& test, std::uint64_t ticket) {
  running_.push_back(
      std::async(std::launch::async, [this, test, ticket] { return run(test, ticket); }));
}

std::optional<TestJobs::Done> StrategyJobs::wait(std::chrono::milliseconds timeout) {
  if (running_.empty()) return std::nullopt;
  if (running_.front().wait_for(timeout) != std::future_status::ready) return std::nullopt;
  Done done = running_.front().get();
  running_.pop_front();
  return done;
}

std::vector<std::string> StrategyJobs::command(const HuntCase& test,
                                               const std::filesystem::path& schedule,
                                               bool /*is_finding*/) const {
  HuntCase whole = test;
  whole.recovery = options_for(test).test.load.recovery;
  std::vector<std::string> words{"test"};
  for (const auto& more : {flags_of(whole), flags_, {"--schedule", schedule.string()}}) {
    words.insert(words.end(), more.begin(), more.end());
  }
  return words;
}

// A hunt is in a hurry. What may take long has its time all the same.
SimulationOptions StrategyJobs::options_for(const HuntCase& test) const {
  SimulationOptions options = nodes_;
  options.test = options_of(test);
  options.test.environment.journal_sync = nodes_.test.environment.journal_sync;
  options.test.policy.consistency_models = nodes_.test.policy.consistency_models;
  options.test.policy.strict = nodes_.test.policy.strict;
  for (const std::string& kind : nodes_.test.policy.fails_on) {
    if (std::ranges::count(options.test.policy.fails_on, kind) == 0)
      options.test.policy.fails_on.push_back(kind);
  }
  options.test.load.recovery = std::max(test.recovery, recovery_needed(options));
  return options;
}

TestJobs::Done StrategyJobs::run(const HuntCase& test, std::uint64_t ticket) const {
  const SimulationOptions options = options_for(test);
  FateLog fates(options.test.load.nodes.size());
  LoadLog load(options.test.load);
  EventLogs logs;
  logs.add(&fates);
  if (!test.scenario.operations) logs.add(&load);
  const SimulationResult result = simulate(options, &logs);
  Done done{ticket,
            {.seen = {.fates = fates.fates(), .link_effects = fates.link_effects()},
             .repeatability = {.is_repeatable = true,
                               .trace_hash = fmt::format("{:016x}", result.trace_hash)}}};
  std::vector<Verdict::Finding>& findings = done.record.verdict.findings;
  // Nodes that break off, or stop the time for good, are no better than those that lose values.
  const auto failure = failure_of(result);
  if (!failure) {
    if (!result.passed()) findings.push_back({std::string(finding_kinds::unchecked_history), Severity::doubt, {""}});
    return done;
  }
  findings.push_back({.kind = std::string(violation_name(to_string(*failure))),
                      .severity = Severity::violation,
                      .text = {describe_failure(result)},
                      .may_be_slowness = true});
  done.record.seen.clients.load = load.take();
  // Once more, since few runs fail and only those are worth files.
  if (!folder_.empty()) done.folder = run_simulated_test(options, folder_, {}, nullptr).folder;
  return done;
}

}  // namespace bruit::workbench

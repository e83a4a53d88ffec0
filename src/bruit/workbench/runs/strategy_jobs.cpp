#include "bruit/workbench/runs/strategy_jobs.h"

#include <fmt/format.h>

#include <algorithm>
#include <string>

#include "bruit/workbench/runs/test_run.h"
#include "bruit/workbench/simulator/shrink.h"
#include "bruit/workbench/simulator/time_needed.h"
#include "bruit/workbench/trace/fate_log.h"
#include "bruit/workbench/trace/load_log.h"
#include "bruit/workbench/trace/violation.h"

namespace bruit::workbench {

void StrategyJobs::start(const HuntCase& test, std::uint64_t ticket) {
  running_.emplace_back(ticket, std::async(std::launch::async, [this, test] { return run(test); }));
}

std::optional<TestJobs::Done> StrategyJobs::wait(std::chrono::milliseconds timeout) {
  if (running_.empty()) return std::nullopt;
  auto& [ticket, outcome] = running_.front();
  if (outcome.wait_for(timeout) != std::future_status::ready) return std::nullopt;
  Done done{ticket, outcome.get()};
  running_.pop_front();
  return done;
}

std::vector<std::string> StrategyJobs::command(const HuntCase& test,
                                               const std::filesystem::path& schedule) const {
  HuntCase whole = test;
  whole.recovery = options_for(test).test.recovery;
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
  options.test.journal_sync = nodes_.test.journal_sync;
  options.test.consistency_models = nodes_.test.consistency_models;
  options.test.strict = nodes_.test.strict;
  for (const std::string& kind : nodes_.test.fails_on) {
    if (std::ranges::count(options.test.fails_on, kind) == 0) options.test.fails_on.push_back(kind);
  }
  options.test.recovery = std::max(test.recovery, recovery_needed(options));
  return options;
}

TestOutcome StrategyJobs::run(const HuntCase& test) const {
  const SimulationOptions options = options_for(test);
  FateLog fates(options.test.nodes.size());
  LoadLog load(options.test);
  EventLogs logs;
  logs.add(&fates);
  if (!test.scenario.operations) logs.add(&load);
  const SimulationResult result = simulate(options, &logs);
  TestOutcome outcome{.kind = TestOutcome::Kind::undecided,
                      .why = {},
                      .folder = {},
                      .fates = fates.fates(),
                      .link_effects = fates.link_effects(),
                      .is_repeatable = true,
                      .trace_hash = fmt::format("{:016x}", result.trace_hash)};
  if (result.passed()) outcome.kind = TestOutcome::Kind::passed;
  // Nodes that break off, or stop the time for good, are no better than those that lose values.
  const auto failure = failure_of(result);
  if (!failure) return outcome;
  outcome.kind = TestOutcome::Kind::failed;
  outcome.mistakes = {std::string(violation_name(to_string(*failure)))};
  outcome.why = describe_failure(result);
  outcome.load = load.take();
  if (folder_.empty()) return outcome;
  // Once more, since few runs fail and only those are worth files.
  const TestRun again = run_simulated_test(options, folder_, {}, nullptr, {.report = false});
  outcome.folder = again.folder;
  return outcome;
}

}  // namespace bruit::workbench

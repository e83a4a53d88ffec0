#include "bruit/simulation/simulation.h"

#include <fmt/format.h>
#include <fmt/ostream.h>

#include <algorithm>
#include <functional>
#include <memory>
#include <ostream>
#include <sstream>
#include <stdexcept>
#include <thread>
#include <utility>

#include "bruit/basics/figures.h"
#include "bruit/basics/phrases.h"
#include "bruit/checkers/model_remark.h"
#include "bruit/report/explanation_text.h"
#include "bruit/report/read_run.h"
#include "bruit/report/report.h"
#include "bruit/report/run_record.h"
#include "bruit/search/hunt.h"
#include "bruit/search/jobs/strategy_jobs.h"
#include "bruit/simulation/fault_options.h"
#include "bruit/simulation/require.h"
#include "bruit/simulator/explore.h"
#include "bruit/simulator/shrink.h"
#include "bruit/simulator/simulated_run.h"
#include "bruit/simulator/simulation_batch.h"
#include "bruit/workbench/faults/scenario_text.h"
#include "bruit/workbench/nodes/library_host.h"
#include "bruit/workbench/warnings/conduct.h"
#include "bruit/workbench/workloads/txn_generator.h"

namespace bruit::simulation {
namespace {

using workbench::DeviationKind;

constexpr std::size_t failures_told = 5;
constexpr std::size_t values_explained = 3;
// On any machine, so that the same tests are tried.
constexpr std::size_t hunted_at_once = 16;

unsigned threads(unsigned jobs) {
  return jobs > 0 ? jobs : std::max(1U, std::thread::hardware_concurrency());
}

std::shared_ptr<const workbench::Scenario> read_schedule(const std::string& schedule,
                                                         const workbench::LoadOptions& load) {
  const bool complete = std::ranges::any_of(
      workbench::scenario_headers(),
      [&](const std::string& header) { return schedule.find(header) != std::string::npos; });
  const workbench::ScenarioBounds bounds{.nodes = load.nodes,
                                         .clients = load.concurrency,
                                         .time_limit = load.time_limit,
                                         .workload = load.workload};
  try {
    return std::make_shared<const workbench::Scenario>(
        complete ? workbench::parse_scenario(schedule, bounds)
                 : workbench::parse_scenario_body(schedule, bounds));
  } catch (const workbench::ScenarioError& error) {
    throw std::invalid_argument(std::string("schedule: ") + error.what());
  }
}

void check(const Simulation& simulation) {
  constexpr double highest_rate = 1e9;
  require(simulation.program != nullptr, "no program is given");
  require(simulation.nodes > 0, "the cluster has 0 nodes; expected at least 1");
  require(simulation.rate >= 0 && simulation.rate <= highest_rate,
          "rate: expected 0 to a billion operations per second");
  require(simulation.time_limit > Duration::zero() && simulation.time_limit <= longest_time,
          "time_limit: expected more than 0 and at most 1 year");
  require(simulation.fault_interval >= std::chrono::milliseconds(1) &&
              simulation.fault_interval <= longest_time,
          "fault_interval: expected 1 ms to 1 year");
  constexpr std::uint32_t keys_most = workbench::TxnGenerator::key_count_max;
  require(simulation.keys >= 1 && simulation.keys <= keys_most,
          fmt::format("{} keys; expected 1 to {}", simulation.keys, keys_most));
  const auto& only = simulation.only_operations;
  require(std::adjacent_find(only.begin(), only.end(), std::greater_equal<>()) == only.end() &&
              (only.empty() || only.front() > 0),
          "only_operations: expected ascending numbers of at least 1");
  require_latency(simulation.latency);
  require_probability(simulation.faults.loss, "faults.loss");
  require_probability(simulation.faults.duplication, "faults.duplication");
  for (const Duration stall : {simulation.faults.stall, simulation.faults.stall_node}) {
    require(stall >= Duration::zero() && stall <= longest_time,
            "faults.stall and .stall_node: expected 0 to 1 year");
  }
  if (const auto* fraction = std::get_if<AvailabilityFraction>(&simulation.availability)) {
    require_probability(fraction->at_least, "availability");
  }
  for (const std::string& kind : simulation.fails_on) {
    require(std::ranges::count(workbench::breach_names(), kind) > 0,
            fmt::format("fails_on: {} is not a kind of warning, such as duplicate", kind));
  }
  if (workbench::has_transactions(simulation.workload)) {
    const std::string remark = workbench::remark_on_models(simulation.consistency_models);
    require(remark.empty(), "consistency_models: " + remark);
  }
}

// Those of lin-kv work in groups of two a node.
std::uint32_t clients_of(const Simulation& simulation) {
  const std::uint32_t group = fewest_clients_per_node(simulation.workload) * simulation.nodes;
  if (simulation.clients == 0) return group;
  require(simulation.workload != Workload::lin_kv || simulation.clients % group == 0,
          fmt::format("{} clients; lin_kv needs two for each node, {}, or a multiple of that",
                      simulation.clients, group));
  return simulation.clients;
}

workbench::SimulationOptions options_of(const Simulation& simulation, std::uint64_t seed) {
  check(simulation);
  workbench::SimulationOptions options{.test = {}, .strategy = {}};
  workbench::TestOptions& test = options.test;
  test.load.workload = simulation.workload;
  test.load.nodes = workbench::numbered_nodes(simulation.nodes);
  test.load.concurrency = clients_of(simulation);
  test.load.rate = simulation.rate;
  test.load.time_limit = simulation.time_limit;
  test.environment.latency = simulation.latency;
  test.environment.latency_distribution = simulation.latency_distribution;
  test.environment.network = simulation.network;
  test.policy.strict = simulation.strict;
  test.policy.fails_on = simulation.fails_on;
  test.policy.allows_failures = simulation.allows_failures;
  test.policy.requires_proof = simulation.requires_proof;
  test.faults = random_faults_of(simulation);
  test.policy.availability = simulation.availability;
  test.policy.consistency_models = simulation.consistency_models;
  test.load.key_count = simulation.keys;
  test.load.only_operations = simulation.only_operations;
  test.seed = seed;
  if (!simulation.schedule.empty())
    test.faults.scenario = read_schedule(simulation.schedule, test.load);
  // Nodes of other people may gossip for ever.
  options.expectations.silence = simulation.expect.silence.value_or(Duration::max());
  options.runs_strategy = false;
  options.expectations.messages = simulation.expect.messages;
  options.host = [program = simulation.program, node = simulation.node](
                     const workbench::SimulationOptions& run, workbench::HostContext& context) {
    return std::make_unique<workbench::LibraryHost>(
        run.test, context, std::make_unique<workbench::OneProgram>(program), node);
  };
  return options;
}

RunResult told(const workbench::SimulationResult& result) {
  return {.seed = result.seed,
          .passed = result.passed(),
          .undecided = result.outcome() == workbench::SimulationOutcome::unknown,
          .what = result.passed() ? std::string() : workbench::describe_failure(result),
          .operations = result.operations,
          .messages = result.net.servers.msg_count,
          .trace_hash = result.trace_hash};
}

// The same simulation, but for what makes the run small.
SmallCase small_case(const Simulation& simulation, const workbench::TestOptions& test,
                     std::string what, std::vector<std::string> story = {}) {
  SmallCase small{.simulation = simulation,
                  .seed = test.seed,
                  .what = std::move(what),
                  .story = std::move(story)};
  small.simulation.nodes = static_cast<std::uint32_t>(test.load.nodes.size());
  small.simulation.clients = test.load.concurrency;
  small.simulation.time_limit = test.load.time_limit;
  small.simulation.network = test.environment.network;
  small.simulation.fails_on = test.policy.fails_on;
  small.simulation.allows_failures = test.policy.allows_failures;
  small.simulation.requires_proof = test.policy.requires_proof;
  small.simulation.schedule = to_text(*test.faults.scenario, test.load.nodes);
  return small;
}

std::string explain(const workbench::TestRun& run) {
  if (!run.words.empty()) return run.words;
  namespace report = workbench::report;
  const report::RunRecord record = report::read_run(run.folder);
  std::string text;
  for (const auto element : report::worst_values(record, values_explained)) {
    if (!text.empty()) text += "\n----\n\n";
    text += report::to_text(record, report::explain(record, element));
  }
  // Only broadcast values can be followed.
  return text.empty() ? run.verdict.details() : text;
}

// Of a search that has found nothing. Nodes that answer nothing do nothing wrong either, so the
// usual test, in which every kind of operation must succeed, has the last word.
Explored after_usual_test(const Simulation& searched, std::uint64_t runs) {
  const Simulation usual{.program = searched.program,
                         .workload = searched.workload,
                         .nodes = searched.nodes,
                         .strict = searched.strict,
                         .consistency_models = searched.consistency_models,
                         .node = searched.node,
                         .fails_on = searched.fails_on};
  return {.runs = runs + 1, .smallest = usual.shrink(0)};
}

workbench::KindSet kinds_of(const Deviations& deviations) {
  workbench::KindSet kinds = 0;
  const auto choose = [&](bool chosen, DeviationKind kind) {
    if (chosen) kinds |= workbench::set_of(kind);
  };
  choose(deviations.loss, DeviationKind::loss);
  choose(deviations.duplication, DeviationKind::duplication);
  choose(deviations.hold, DeviationKind::hold);
  choose(deviations.cut, DeviationKind::cut);
  choose(deviations.kill, DeviationKind::kill);
  choose(deviations.death, DeviationKind::death);
  choose(deviations.freeze, DeviationKind::freeze);
  return kinds;
}

}  // namespace

RunResult Simulation::run(std::uint64_t seed) const {
  return told(workbench::simulate(options_of(*this, seed)));
}

Runs Simulation::run(Seeds seeds, unsigned jobs) const {
  require(seeds.first <= seeds.last, "the first seed is greater than the last");
  const auto results = workbench::simulate_seeds(options_of(*this, seeds.first),
                                                 {seeds.first, seeds.last}, threads(jobs), {});
  Runs runs{.count = results.size(), .undecided = 0, .failed = {}};
  for (const auto& result : results) {
    RunResult run = told(result);
    if (run.undecided) {
      ++runs.undecided;
    } else if (!run.passed) {
      runs.failed.push_back(std::move(run));
    }
  }
  return runs;
}

std::optional<SmallCase> Simulation::shrink(std::uint64_t seed) const {
  const auto shrunk = workbench::shrink(options_of(*this, seed));
  if (!shrunk) return std::nullopt;
  return small_case(*this, shrunk->options.test, workbench::describe_failure(shrunk->result));
}

Recorded Simulation::record(std::uint64_t seed, const std::filesystem::path& store) const {
  const auto run = workbench::run_simulated_test(options_of(*this, seed), store, {}, nullptr,
                                                 {.write_report = workbench::report::write_report});
  if (!run.store_error.empty()) throw std::runtime_error(run.store_error);
  return {.folder = run.folder, .report = *run.report, .explanation = explain(run)};
}

Explored Simulation::hunt(const Hunt& hunt) const {
  using workbench::FaultKind;
  workbench::HuntPlan plan{
      .workload = workload, .faults = {}, .nodes_most = nodes, .seed = hunt.seed};
  for (const FaultKind fault : workbench::hunted_kinds()) {
    // The checker of echo takes no answer for a wrong one.
    const bool silences = fault == FaultKind::pause || fault == FaultKind::kill;
    if (needs_virtual_time(fault) || (silences && workload == Workload::echo)) continue;
    if (fault == FaultKind::kill ? hunt.kill : hunt.faults) plan.faults.push_back(fault);
  }
  // Runs repeat themselves and cost no time, so nothing is tried twice, and no clock decides.
  std::uint64_t runs = 0;
  const workbench::HuntLimits limits{.search_is_over = [&] { return runs >= hunt.runs_most; },
                                     .last_tests = {},
                                     .recovery = workbench::quiet_period,
                                     .stop = {},
                                     .shrinking_time = std::chrono::hours(24),
                                     .tries = 1,
                                     .repetitions = 1,
                                     .sure = 1};
  workbench::StrategyJobs tests(options_of(*this, 0), {}, {}, hunted_at_once);
  const workbench::HuntResult result = workbench::hunt(
      plan, limits, tests, [&](const workbench::HuntProgress& progress) { runs = progress.runs; });
  if (!result.find) return after_usual_test(*this, result.progress.runs);
  Explored explored{.runs = result.progress.runs, .smallest = {}};
  const workbench::HuntCase& test = result.find->test;
  workbench::TestOptions options = tests.options_for(test).test;
  options.faults.scenario = std::make_shared<const workbench::Scenario>(test.scenario);
  explored.smallest = small_case(*this, options, result.find->outcome.why);
  Simulation& small = explored.smallest->simulation;
  small.rate = test.rate;
  small.latency = test.latency;
  small.latency_distribution = options.environment.latency_distribution;
  small.only_operations = {};
  small.keys = test.keys;
  return explored;
}

Explored Simulation::explore(const Deviations& deviations, std::uint64_t runs_most,
                             unsigned jobs) const {
  require(
      workload == Workload::broadcast,
      "explore() supports only the broadcast workload; use run() with many seeds for the others");
  require(nodes >= 2 && nodes <= 10, "explore() needs 2 to 10 nodes");
  require(latency > Duration::zero() && latency_distribution == LatencyDistribution::constant,
          "explore() needs a constant latency above zero");
  workbench::ExploreOptions options;
  Simulation searched = *this;
  searched.clients = nodes;
  options.simulation = options_of(searched, 0);
  if (!schedule.empty()) options.placements = {workbench::Placement::listed};
  options.deviations = deviations.most;
  options.kinds = {{kinds_of(deviations), deviations.most}};
  options.messages_most = expect.messages.value_or(UINT64_MAX);
  options.jobs = threads(jobs);
  if (runs_most > 0) options.runs_most = runs_most;
  const workbench::Exploration exploration = workbench::explore(options);
  const auto& found = exploration.smallest;
  if (!found) {
    Explored explored = after_usual_test(*this, exploration.runs());
    explored.stopped_at_limit = exploration.end == workbench::Exploration::End::limit;
    return explored;
  }
  return {.runs = exploration.runs(),
          .smallest = small_case(*this, found->options.test, found->what, found->words)};
}

std::ostream& operator<<(std::ostream& out, const RunResult& run) {
  fmt::print(out, "seed {}: {}{}", run.seed, run.undecided ? "inconclusive: " : "",
             run.passed ? "passed" : run.what);
  return out;
}

std::ostream& operator<<(std::ostream& out, const Runs& runs) {
  fmt::print(out, "{} of {} runs failed\n", runs.failed.size(), runs.count);
  if (runs.undecided > 0) {
    fmt::print(out, "  {} inconclusive: too few operations succeeded; raise time_limit or rate\n",
               runs.undecided);
  }
  const std::size_t told = std::min(runs.failed.size(), failures_told);
  for (std::size_t i = 0; i < told; ++i) out << "  " << runs.failed[i] << '\n';
  if (runs.failed.size() > told) fmt::print(out, "  and {} more\n", runs.failed.size() - told);
  return out;
}

std::ostream& operator<<(std::ostream& out, const SmallCase& found) {
  std::string comment = fmt::format(
      "{}, {}, time limit {} s, seed {}: {}", workbench::count_of(found.simulation.nodes, "node"),
      workbench::count_of(found.simulation.clients, "client"),
      workbench::seconds_of(found.simulation.time_limit), found.seed, found.what);
  if (!found.simulation.fails_on.empty()) {
    comment += "\nfails_on: " + workbench::enumerate(found.simulation.fails_on);
  }
  for (const auto& sentence : found.story) comment += "\n" + sentence;
  std::istringstream lines(comment);
  for (std::string line; std::getline(lines, line);) out << "# " << line << '\n';
  return out << found.schedule();
}

std::ostream& operator<<(std::ostream& out, const Explored& explored) {
  fmt::print(out, "{} runs, {}\n", explored.runs,
             explored.passed() ? "none failed" : "one failed:");
  if (explored.smallest) out << *explored.smallest;
  if (explored.stopped_at_limit)
    out << "The search reached its limit before it had tried every schedule.\n";
  return out;
}

}  // namespace bruit::simulation

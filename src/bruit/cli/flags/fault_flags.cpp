#include "bruit/cli/flags/fault_flags.h"

#include <fmt/format.h>

#include <CLI/Error.hpp>
#include <CLI/Validators.hpp>
#include <algorithm>
#include <atomic>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <stdexcept>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "bruit/basics/input_file.h"
#include "bruit/cli/flags/fault_names.h"
#include "bruit/terminal/flags/duration_option.h"
#include "bruit/terminal/flags/number_check.h"
#include "bruit/terminal/screen.h"
#include "bruit/workbench/faults/disk_faults.h"
#include "bruit/workbench/faults/scenario_text.h"
#include "bruit/workbench/network/latency_matrix.h"
#include "bruit/workbench/network/latency_replay.h"

namespace bruit::cli {
namespace {

using workbench::FaultHosts;
using workbench::FaultKind;

std::string read_file(const std::string& flag, const std::string& path, const workbench::InputLimit& limit) {
  try {
    return workbench::read_text(path, limit);
  } catch (const std::invalid_argument& error) {
    throw CLI::ValidationError(flag, error.what());
  }
}

// A sweep applies its flags to each of its points, so the note is printed only once.
void note_replaced_delay(const workbench::FaultOptions& faults) {
  std::vector<std::string_view> names;
  if (faults.has(FaultKind::reorder)) names.emplace_back("reorder");
  if (faults.has(FaultKind::jitter) && !faults.has(FaultKind::start_noise))
    names.emplace_back("jitter");
  if (faults.has(FaultKind::slow_host)) names.emplace_back("slow-host");
  if (faults.has(FaultKind::start_noise)) names.emplace_back("start-noise");
  static std::atomic_flag is_noted;
  if (names.size() < 2 || is_noted.test_and_set()) return;
  terminal::warn("note: {} replaces {}, because both set the extra delay of messages\n",
                 names.back(), names.front());
}

// Returns why a program cannot have the faults of these hosts, or nothing if it can.
std::string obstacle_for_programs(FaultHosts hosts,
                                  const workbench::EnvironmentOptions& environment) {
  switch (hosts) {
    case FaultHosts::members:
    case FaultHosts::members_with_journals:
      return fmt::format(
          "the members of a program's cluster are fixed. Remove {}, use chaos instead of all, or "
          "test --strategy rounds without --bin",
          workbench::names_of_faults({FaultHosts::members, FaultHosts::members_with_journals}));
    case FaultHosts::without_sockets:
      if (!environment.sockets) break;
      return fmt::format(
          "the packets of sockets do not pass the shared queue of {}. Remove that fault, or use "
          "slow-link",
          workbench::names_of_faults({hosts}));
    case FaultHosts::clocks:
    case FaultHosts::wall_clocks:
      if (environment.virtual_time) break;
      return "clock faults cannot be injected into a program in real time. Add --virtual-time, "
             "or remove them";
    case FaultHosts::sockets:
      if (environment.sockets) break;
      return fmt::format("{} strike the segments of TCP. Use --app, --server or --sockets",
                         workbench::names_of_faults({hosts}));
    case FaultHosts::applications:  // The reader of schedules has checked that.
    case FaultHosts::all:
    case FaultHosts::sandbox:
    case FaultHosts::directories:
    case FaultHosts::journals:
      break;
  }
  return {};
}

// The same for a built-in strategy. check_open_cluster() covers the faults of members.
std::string obstacle_for_strategies(FaultHosts hosts,
                                    const workbench::EnvironmentOptions& environment) {
  constexpr std::string_view lack =
      "need nodes with journals. Add --journal, with --strategy rounds";
  if (hosts == FaultHosts::sockets) return obstacle_for_programs(hosts, environment);
  if (environment.may_have_journals()) return {};
  if (hosts == FaultHosts::journals || hosts == FaultHosts::directories) {
    return fmt::format("{} faults {}",
                       workbench::names_of_faults({FaultHosts::journals, FaultHosts::directories}),
                       lack);
  }
  if (hosts != FaultHosts::members_with_journals) return {};
  return fmt::format("{} {}", workbench::names_of_faults({hosts}), lack);
}

std::vector<std::string> nemesis_of(const CLI::App& app) {
  const CLI::Option* const nemesis = app.get_option_no_throw("--nemesis");
  return nemesis != nullptr ? nemesis->results() : std::vector<std::string>();
}

// TestFlags has selected the faults of --nemesis that have Jepsen's distribution.
void select_faults(const std::vector<std::string>& of_faults,
                   const std::vector<std::string>& of_nemesis, FaultFlags::Nodes nodes,
                   workbench::FaultOptions& options) {
  std::vector<NamedFault> faults = parse_random_faults("--faults", of_faults);
  for (const NamedFault& fault : parse_random_faults("--nemesis", of_nemesis)) {
    if (fault.is_optional || !row_of(fault.kind).random.is_of_jepsen()) faults.push_back(fault);
  }
  // A value such as that of loss=0 replaces the default of a group, wherever it stands.
  std::ranges::stable_partition(faults, &NamedFault::is_optional);
  std::map<workbench::FaultKind, workbench::FaultValue> values;
  for (const NamedFault& fault : faults) {
    if (!fault.is_optional &&
        values.emplace(fault.kind, fault.value).first->second != fault.value) {
      throw CLI::ValidationError(
          "--nemesis",
          fmt::format("{} is given twice, with different values", row_of(fault.kind).name));
    }
    select_fault(fault.kind, options, fault.value);
    if (fault.kind == workbench::FaultKind::disk && !fault.is_optional &&
        nodes == FaultFlags::Nodes::programs) {
      for (const workbench::FaultKind kind : workbench::disk_kinds) select_fault(kind, options);
    }
  }
}

// The hosts that the faults of a test need, each with a flag that asks for such a fault.
// The most demanding come first, so that no error advises a flag that would not be enough.
using NeededHosts = std::map<FaultHosts, std::string, std::greater<>>;

void add_needed_hosts(const std::string& flag, const std::vector<std::string>& words,
                      NeededHosts& needed) {
  for (const NamedFault& fault : parse_random_faults(flag, words)) {
    const FaultHosts hosts = row_of(fault.kind).hosts;
    // `all` does not go without the faults of members, or it would be little more than `chaos`.
    if (!fault.is_optional || hosts == FaultHosts::members) needed.emplace(hosts, flag);
  }
}

// `needed` has the hosts that the flags need. The faults of the sandbox also imply virtual time.
void check_hosts(NeededHosts needed, FaultFlags::Nodes nodes, workbench::TestOptions& options) {
  if (options.faults.scenario != nullptr) {
    for (const workbench::TimedFault& timed : options.faults.scenario->faults) {
      needed.try_emplace(row_of(timed.fault).hosts, "--schedule");
    }
  }
  // The disk of a program is part of the sandbox.
  if (const auto disk = needed.find(FaultHosts::journals);
      disk != needed.end() && nodes == FaultFlags::Nodes::programs) {
    needed.try_emplace(FaultHosts::sandbox, disk->second);
  }
  if (const auto sandbox = needed.find(FaultHosts::sandbox); sandbox != needed.end()) {
    if (nodes != FaultFlags::Nodes::programs || options.environment.skip_waiting) {
      throw CLI::ValidationError(
          sandbox->second,
          fmt::format("{} need a program in virtual time. Use bruit test with --bin, and without "
                      "--skip-waiting",
                      workbench::names_of_faults({FaultHosts::sandbox})));
    }
    options.environment.virtual_time = true;
  }
  for (const auto& [hosts, flag] : needed) {
    const std::string obstacle = nodes == FaultFlags::Nodes::programs
                                     ? obstacle_for_programs(hosts, options.environment)
                                     : obstacle_for_strategies(hosts, options.environment);
    if (!obstacle.empty()) throw CLI::ValidationError(flag, obstacle);
  }
}

std::shared_ptr<const workbench::Scenario> parse_schedule(const std::string& name,
                                                          const std::string& text,
                                                          const workbench::LoadOptions& load) {
  try {
    return std::make_shared<const workbench::Scenario>(
        workbench::parse_scenario(text, {.nodes = load.nodes,
                                         .clients = load.concurrency,
                                         .time_limit = load.time_limit,
                                         .workload = load.workload}));
  } catch (const workbench::ScenarioError& error) {
    throw CLI::ValidationError("--schedule", name + ": " + error.what());
  }
}

}  // namespace

void apply_schedule_of_search(const std::string& text, workbench::TestOptions& options) {
  options.faults.scenario = parse_schedule("the schedule of the test", text, options.load);
  check_hosts({}, FaultFlags::Nodes::programs, options);
}

void FaultFlags::add_network_to(CLI::App& app) {
  app_ = &app;
  app.add_option("--faults", faults_, faults_help())
      ->type_name("LIST:" + faults_choices())
      ->transform(with_standard_fault_name)
      ->delimiter(',');
  app.add_option("--schedule", schedule_,
                 "Inject the faults and operations of this schedule instead of random ones (- for "
                 "stdin); see docs/workbench/faults.md")
      ->type_name("FILE");
  add_remove_after_to(app, remove_after_);
  app.add_option("--regions", regions_, "Divide the nodes into N regions of equal size")
      ->check(whole_number(1, 1'000'000))
      ->capture_default_str();
  app.add_option("--region-latency", region_latency_ms_,
                 "Add this delay to messages between regions (a bare number is in milliseconds)")
      ->transform(optional_unit(std::chrono::milliseconds(1)))
      ->check(decimal_number(Bound::from, 0, 3'600'000))
      ->capture_default_str();
  app.add_option("--latency-matrix", latency_matrix_,
                 "Read the latencies within and between regions from this table or CSV file, "
                 "instead of --latency; see docs/workbench/faults.md")
      ->type_name("FILE");
}

void add_remove_after_to(CLI::App& app, workbench::Duration& remove_after) {
  add_duration_option(app, "--remove-after", remove_after,
                      "Remove a member that has been unreachable for this long (with churn)",
                      std::chrono::seconds(1));
}

void check_open_cluster(const workbench::SimulationOptions& options) {
  if (options.strategy.kind != core::StrategyKind::rounds) {
    throw CLI::ValidationError(
        "--strategy", "this strategy needs a fixed list of members. Use --strategy rounds");
  }
  if (options.host) {
    throw CLI::ValidationError("--through-codec",
                               "the node program needs a fixed list of members. Remove this flag");
  }
  constexpr auto remove_after_max = std::chrono::hours(24 * 7);
  if (options.test.environment.remove_after > remove_after_max) {
    throw CLI::ValidationError("--remove-after", "is too long; expected at most a week (168h)");
  }
}

void add_expectations_to(CLI::App& app, workbench::Expectations& expectations) {
  add_duration_option(
      app, "--expect-convergence", expectations.convergence,
      "Fail unless earlier values reach every node within this time after the last fault");
  add_duration_option(app, "--expect-component-progress", expectations.component_progress,
                      "Fail unless connected nodes share all their values within this time");
  add_duration_option(
      app, "--failover-grace", expectations.failover_grace,
      "Suspend the --expect-component-progress check for this long after connectivity changes");
  add_duration_option(app, "--expect-silence", expectations.silence,
                      "Count the cluster as idle this long after the last value or fault; longer "
                      "for strategies whose values may take long");
  app.add_option("--expect-idle-rate", expectations.idle_rate,
                 "Fail if idle nodes send more messages per node and second than this. Default: "
                 "the rate of the sweep for rounds, otherwise none")
      ->check(decimal_number(Bound::from, 0, 1'000'000));
  app.add_option("--expect-pending", expectations.pending,
                 "Fail if a node ever holds more than N unacknowledged values")
      ->check(whole_number());
}

void FaultFlags::add_to(CLI::App& app) {
  add_network_to(app);
  app.add_option("--latency-replay", latency_replay_,
                 "Replay the message delays in this CSV file by send time, on the ideal network; "
                 "see docs/workbench/faults.md")
      ->type_name("FILE");
  app.add_option("--capacity", capacity_,
                 "Pass all messages between nodes through one queue that carries N messages per "
                 "second. Default: no limit")
      ->check(whole_number(1, workbench::capacity_max));
  add_duration_option(app, "--start-spread", start_spread_,
                      "Start the nodes at random times within this interval",
                      workbench::Duration::zero());

  add_duration_option(
      app, "--expect-propagation", expectations_.budget,
      "Fail if, without faults, an acknowledged value takes longer than this to reach every node");
  add_expectations_to(app, expectations_);
  add_duration_option(app, "--expect-drain", expectations_.drain,
                      "Fail if the queue of --capacity is still long this much after the last "
                      "fault. Default for rounds: about a minute, if the capacity is ample");
  app.add_option("--expect-check-ups", expectations_.check_ups,
                 "Allow idle nodes N messages each beyond --expect-idle-rate; with a rate of 0, "
                 "only after two idle minutes")
      ->check(whole_number())
      ->capture_default_str();
  app.add_option("--expect-messages", expectations_.messages,
                 "Fail if the nodes exchange more than N messages in one run")
      ->check(whole_number());
}

void FaultFlags::apply_to(workbench::TestOptions& options, Nodes nodes) const {
  std::set<std::string> named;
  for (const std::string& fault : faults_) {
    const std::string name = fault.substr(0, fault.find('='));
    if (!named.insert(name).second) {
      throw CLI::ValidationError("--faults", fmt::format("{} is given twice", name));
    }
  }
  select_faults(faults_, nemesis_of(*app_), nodes, options.faults);
  note_replaced_delay(options.faults);
  if (regions_ > options.load.nodes.size()) {
    throw CLI::ValidationError(
        "--regions",
        fmt::format(
            "{} regions for {} nodes: each region needs at least one node. Raise --node-count",
            regions_, options.load.nodes.size()));
  }
  options.environment.capacity = capacity_;
  options.environment.start_spread = start_spread_;
  options.environment.remove_after = remove_after_;
  options.environment.regions = regions_;
  options.environment.region_latency = std::chrono::duration_cast<workbench::Duration>(
      std::chrono::duration<double, std::milli>(region_latency_ms_));
  if (!latency_matrix_.empty()) read_latency_matrix(options);
  if (!latency_replay_.empty()) read_latency_replay(options);
  if (!schedule_.empty()) read_schedule(options);
  NeededHosts needed;
  add_needed_hosts("--faults", faults_, needed);
  add_needed_hosts("--nemesis", nemesis_of(*app_), needed);
  check_hosts(std::move(needed), nodes, options);
  if (nodes == Nodes::programs) {  // chaos omits what a program cannot have
    options.faults.kinds.erase(FaultKind::disk);
    if (!options.environment.virtual_time) options.faults.kinds.erase(FaultKind::drift);
  }
}

void FaultFlags::read_schedule(workbench::TestOptions& options) const {
  if (!faults_.empty()) {
    throw CLI::ValidationError("--schedule",
                               "cannot be combined with --faults; give only one of them");
  }
  options.faults.scenario = parse_schedule(
      schedule_, read_file("--schedule", schedule_, workbench::schedule_limit), options.load);
}

void FaultFlags::read_latency_replay(workbench::TestOptions& options) const {
  if (regions_ > 1 || !latency_matrix_.empty()) {
    throw CLI::ValidationError("--latency-replay",
                               "replaces --regions and --latency-matrix; give only one of them");
  }
  const std::string text = read_file("--latency-replay", latency_replay_, workbench::latency_replay_limit);
  try {
    options.environment.latency_replay = std::make_shared<const workbench::LatencyReplay>(
        workbench::parse_latency_replay(text, options.load.nodes));
  } catch (const std::invalid_argument& error) {
    throw CLI::ValidationError("--latency-replay", latency_replay_ + ": " + error.what());
  }
  // Recorded delays already include the time that a message waited for its receiver.
  options.environment.network = workbench::NetworkModel::ideal;
}

void FaultFlags::read_latency_matrix(workbench::TestOptions& options) const {
  if (regions_ > 1) {
    throw CLI::ValidationError("--latency-matrix",
                               "cannot be combined with --regions; give only one of them");
  }
  try {
    auto matrix = workbench::parse_latency_matrix(
        read_file("--latency-matrix", latency_matrix_, workbench::latency_matrix_limit));
    if (matrix.regions.size() > options.load.nodes.size()) {
      throw workbench::LatencyMatrixError(fmt::format(
          "{} regions for {} nodes: each region needs at least one node. Raise --node-count",
          matrix.regions.size(), options.load.nodes.size()));
    }
    options.environment.latency_matrix =
        std::make_shared<const workbench::LatencyMatrix>(std::move(matrix));
  } catch (const workbench::LatencyMatrixError& error) {
    throw CLI::ValidationError("--latency-matrix", latency_matrix_ + ": " + error.what());
  }
}

}  // namespace bruit::cli

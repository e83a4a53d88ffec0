#include "bruit/cli/flags/fault_flags.h"

#include <fmt/format.h>

#include <CLI/Error.hpp>
#include <CLI/Validators.hpp>
#include <algorithm>
#include <atomic>
#include <memory>
#include <set>
#include <stdexcept>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "bruit/cli/flags/duration_option.h"
#include "bruit/cli/flags/input_file.h"
#include "bruit/cli/flags/number_check.h"
#include "bruit/cli/flags/read_number.h"
#include "bruit/core/duration.h"
#include "bruit/workbench/basics/say.h"
#include "bruit/workbench/faults/fault_generator.h"
#include "bruit/workbench/faults/fault_words.h"
#include "bruit/workbench/faults/has_fault.h"
#include "bruit/workbench/faults/scenario_text.h"
#include "bruit/workbench/network/latency_matrix.h"
#include "bruit/workbench/network/latency_replay.h"

namespace bruit::cli {
namespace {

double parse_probability(const std::string& fault, std::string_view text) {
  const auto probability = read_number<double>(workbench::trim(text));
  if (!probability || !(*probability >= 0 && *probability <= 1)) {
    throw CLI::ValidationError("--faults",
                               fmt::format("{}: expected a probability from 0 to 1", fault));
  }
  return *probability;
}

workbench::Duration parse_length(const std::string& fault, std::string_view text) {
  try {
    const workbench::Duration length = core::parse_duration(text, "ms");
    if (length > workbench::Duration::zero()) return length;
  } catch (const std::invalid_argument&) {
  }
  throw CLI::ValidationError("--faults",
                             fmt::format("{}: expected a duration such as 300ms or 1s", fault));
}

std::string read_file(const std::string& flag, const std::string& path, const InputLimit& limit) {
  try {
    return read_text(path, limit);
  } catch (const std::invalid_argument& error) {
    throw CLI::ValidationError(flag, error.what());
  }
}

// Spells the name in "Double = 0.1" as parse_fault() expects it. The words of --kinds stand for the
// nearest equivalent.
std::string with_standard_fault_name(const std::string& text) {
  const std::size_t equals = std::min(text.find('='), text.size());
  std::string name = workbench::standard_fault_word(std::string_view(text).substr(0, equals));
  if (name == "hold") name = "reorder";
  if (name == "cut") name = "partition";
  return name + text.substr(equals);
}

// "oneway", "loss=0.05", ...; "chaos" and "all" are none of them. Adds to `options`; throws
// CLI::ValidationError.
void parse_fault(const std::string& text, workbench::FaultOptions& options) {
  const std::size_t equals = text.find('=');
  const std::string name = text.substr(0, equals);
  const bool has_value = equals != std::string::npos;
  const auto probability = [&](double usual) {
    return has_value ? parse_probability(text, std::string_view(text).substr(equals + 1)) : usual;
  };
  if (name == "loss") {
    options.loss = probability(workbench::usual_loss);
    return;
  }
  if (name == "duplicate") {
    options.duplication = probability(workbench::usual_duplication);
    return;
  }
  const auto duration = [&] {
    return has_value ? parse_length(text, std::string_view(text).substr(equals + 1))
                     : workbench::usual_stall;
  };
  if (name == "stall") {
    options.stall = duration();
    return;
  }
  if (name == "stall-node") {
    options.stall_node = duration();
    return;
  }
  if (has_value) {
    throw CLI::ValidationError(
        "--faults",
        fmt::format("{}: only loss, duplicate, stall and stall-node take a value", text));
  }
  bool known = false;
  const auto choose = [&](const char* candidate, bool& flag) {
    if (name == candidate) flag = known = true;
  };
  choose("oneway", options.one_way);
  choose("reorder", options.reorder);
  choose("latency-jump", options.latency_jump);
  choose("pause", options.pause);
  choose("kill", options.kill);
  choose("drift", options.drift);
  choose("disk", options.disk);
  choose("churn", options.churn);
  choose("slow-link", options.slow_link);
  choose("congestion", options.congestion);
  choose("clock-step", options.clock_step);
  choose("clock-offset", options.clock_offset);
  if (name == "clock") options.drift = options.clock_step = options.clock_offset = known = true;
  choose("suspend", options.suspend);
  choose("restore", options.restore);
  choose("clone", options.clone);
  choose("revert", options.revert);
  choose("jitter", options.jitter);
  choose("slow-host", options.slow_host);
  choose("start-noise", options.start_noise);
  if (!known) {
    throw CLI::ValidationError(
        "--faults",
        fmt::format(
            "\"{}\" is not a valid fault; expected partition, oneway, loss=P, duplicate=P, "
            "reorder, latency-jump, pause, kill, drift, disk, slow-link, congestion, churn, "
            "clock-step, clock-offset, clock, suspend, restore, clone, revert, jitter, "
            "slow-host, start-noise, stall=TIME, stall-node=TIME, chaos or all",
            text));
  }
}

// A sweep applies its flags to each of its points, so the note is printed only once.
void note_replaced_delay(const workbench::FaultOptions& faults) {
  std::vector<std::string_view> names;
  if (faults.reorder) names.emplace_back("reorder");
  if (faults.jitter && !faults.start_noise) names.emplace_back("jitter");
  if (faults.slow_host) names.emplace_back("slow-host");
  if (faults.start_noise) names.emplace_back("start-noise");
  static std::atomic_flag is_noted;
  if (names.size() < 2 || is_noted.test_and_set()) return;
  workbench::say("note: {} replaces {}, because both set the extra delay of messages\n",
                 names.back(), names.front());
}

// Power cuts and preemption imply virtual time.
void choose_sandbox(workbench::TestOptions& options, FaultFlags::Nodes nodes) {
  const bool is_scheduled = options.scenario != nullptr && needs_sandbox(*options.scenario);
  if (!is_scheduled && !options.nemesis_power_cut && !options.nemesis_preempt) return;
  if (nodes != FaultFlags::Nodes::programs || options.skip_waiting) {
    throw CLI::ValidationError(is_scheduled ? "--schedule" : "--nemesis",
                               "power-cut and preempt need a program in virtual time, and so does "
                               "sync. Use bruit test with --bin, and without --skip-waiting");
  }
  options.virtual_time = true;
}

// Steps of the wall clock need an open cluster of strategies, but not of programs.
bool needs_members(workbench::FaultOptions faults, const workbench::Scenario& scenario) {
  faults.clock_step = faults.clock_offset = false;
  return faults.needs_open_cluster() ||
         std::ranges::any_of(scenario.faults, [](const workbench::TimedFault& timed) {
           return needs_open_cluster(timed.fault) &&
                  !std::holds_alternative<workbench::StepClock>(timed.fault);
         });
}

}  // namespace

void FaultFlags::add_network_to(CLI::App& app) {
  app.add_option(
         "--faults", faults_,
         "Inject these faults, separated by commas:\n"
         "loss=P, duplicate=P: lose or duplicate each message with probability P (0.05, 0.02)\n"
         "reorder: delay one message in ten\n"
         "partition, oneway: cut links both ways or one way\n"
         "latency-jump: raise the latency tenfold, to at least 200 ms, at times\n"
         "pause, kill: pause nodes, or restart them without their state\n"
         "drift: skew clock rates by up to 1 %\n"
         "disk: fill or slow a disk (with --journal)\n"
         "chaos: inject all of the above\n"
         "slow-link, congestion: throttle one or all nodes\n"
         "churn: join, leave, remove and move members\n"
         "clock-step: move wall clocks by up to decades\n"
         "suspend: stop a machine and drop its messages\n"
         "restore, clone: start from an old or copied disk\n"
         "revert: return a running process to a snapshot\n"
         "all: inject all of the above (rounds only)\n"
         "clock-offset: start with wrong wall clocks\n"
         "clock: inject drift, clock-step and clock-offset\n"
         "jitter, slow-host: add 0-2 or 2-5 ms per message\n"
         "start-noise: long delays at first, then jitter\n"
         "stall=TIME, stall-node=TIME: stop all links, or one node, once (1s)")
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
  if (options.test.remove_after > remove_after_max) {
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
  // First, since it says something of every fault; what stands beside it says more.
  if (std::find(faults_.begin(), faults_.end(), "chaos") != faults_.end()) {
    options.faults = workbench::chaos();
    options.partition = true;
  }
  if (std::find(faults_.begin(), faults_.end(), "all") != faults_.end()) {
    options.faults = workbench::all_faults();
    options.partition = true;
  }
  for (const auto& fault : faults_) {
    const std::string name = fault.substr(0, fault.find('='));
    if (!named.insert(name).second) {
      throw CLI::ValidationError("--faults", fmt::format("{} is given twice", name));
    }
    if (fault == "none" && faults_.size() > 1) {
      throw CLI::ValidationError("--faults", "none excludes the others");
    }
    if (fault == "partition") {
      options.partition = true;
    } else if (fault == "power-cut" || fault == "preempt") {
      (fault == "preempt" ? options.nemesis_preempt : options.nemesis_power_cut) = true;
    } else if (fault != "chaos" && fault != "all" && fault != "none") {
      parse_fault(fault, options.faults);
    }
  }
  note_replaced_delay(options.faults);
  if (regions_ > options.nodes.size()) {
    throw CLI::ValidationError(
        "--regions",
        fmt::format(
            "{} regions for {} nodes: each region needs at least one node. Raise --node-count",
            regions_, options.nodes.size()));
  }
  options.capacity = capacity_;
  options.start_spread = start_spread_;
  options.remove_after = remove_after_;
  options.regions = regions_;
  options.region_latency = std::chrono::duration_cast<workbench::Duration>(
      std::chrono::duration<double, std::milli>(region_latency_ms_));
  if (!latency_matrix_.empty()) read_latency_matrix(options);
  if (!latency_replay_.empty()) read_latency_replay(options);
  if (!schedule_.empty()) read_schedule(options);
  choose_sandbox(options, nodes);
  check_nodes(options, nodes);
  if (nodes == Nodes::programs) {  // chaos omits what a program cannot have
    options.faults.disk = false;
    options.faults.drift = options.faults.drift && options.virtual_time;
  }
}

void FaultFlags::check_nodes(const workbench::TestOptions& options, Nodes nodes) const {
  const workbench::Scenario nothing{};
  const auto& scenario = options.scenario == nullptr ? nothing : *options.scenario;
  const auto asked = [this](const char* fault) {
    return std::find(faults_.begin(), faults_.end(), fault) != faults_.end();
  };
  const bool clocks = asked("clock") || asked("drift") || asked("clock-step") ||
                      asked("clock-offset") ||
                      workbench::has_fault<workbench::SetClockRate, workbench::StepClock>(scenario);
  const bool disks = asked("disk") || workbench::has_fault<workbench::SetDisk>(scenario);
  const char* const flag = schedule_.empty() ? "--faults" : "--schedule";  // only one is given
  if (nodes == Nodes::programs && disks) {
    throw CLI::ValidationError(flag,
                               "faults of disks cannot be injected into a program. Remove them, or "
                               "test a built-in strategy without --bin");
  }
  if (nodes == Nodes::programs && needs_members(options.faults, scenario)) {
    throw CLI::ValidationError(flag,
                               "the members of a program's cluster are fixed. Remove churn, join, "
                               "leave, remove, move, suspend, snapshot, restore, clone and revert, "
                               "or test --strategy rounds without --bin");
  }
  if (options.sockets &&
      (options.faults.congestion || workbench::has_fault<workbench::SetCapacity>(scenario))) {
    throw CLI::ValidationError(flag,
                               "the packets of sockets do not pass the shared queue of congestion. "
                               "Remove that fault, or use slow-link");
  }
  if (nodes == Nodes::programs && clocks && !options.virtual_time) {
    throw CLI::ValidationError(flag,
                               "faults of clocks cannot be injected into a program in real time. "
                               "Add --virtual-time, or remove them");
  }
  const bool needs_journal = disks || workbench::has_fault<workbench::WipeDisk>(scenario);
  if (nodes == Nodes::programs || options.may_have_journals()) return;
  if (needs_journal) {
    throw CLI::ValidationError(
        flag,
        "disk and wipe faults need nodes with journals. Add --journal, with --strategy rounds");
  }
  if (asked("restore") || asked("clone") ||
      workbench::has_fault<workbench::RestoreBackup, workbench::CloneDisk>(scenario)) {
    throw CLI::ValidationError(
        flag, "restore and clone need nodes with journals. Add --journal, with --strategy rounds");
  }
}

void FaultFlags::read_schedule(workbench::TestOptions& options) const {
  if (!faults_.empty()) {
    throw CLI::ValidationError("--schedule",
                               "cannot be combined with --faults; give only one of them");
  }
  try {
    options.scenario = std::make_shared<const workbench::Scenario>(workbench::parse_scenario(
        read_file("--schedule", schedule_, schedule_limit), {.nodes = options.nodes,
                                                             .clients = options.concurrency,
                                                             .time_limit = options.time_limit,
                                                             .workload = options.workload}));
  } catch (const workbench::ScenarioError& error) {
    throw CLI::ValidationError("--schedule", schedule_ + ": " + error.what());
  }
}

void FaultFlags::read_latency_replay(workbench::TestOptions& options) const {
  if (regions_ > 1 || !latency_matrix_.empty()) {
    throw CLI::ValidationError("--latency-replay",
                               "replaces --regions and --latency-matrix; give only one of them");
  }
  const std::string text = read_file("--latency-replay", latency_replay_, latency_replay_limit);
  try {
    options.latency_replay = std::make_shared<const workbench::LatencyReplay>(
        workbench::parse_latency_replay(text, options.nodes));
  } catch (const std::invalid_argument& error) {
    throw CLI::ValidationError("--latency-replay", latency_replay_ + ": " + error.what());
  }
  // Recorded delays already include the time that a message waited for its receiver.
  options.network = workbench::NetworkModel::ideal;
}

void FaultFlags::read_latency_matrix(workbench::TestOptions& options) const {
  if (regions_ > 1) {
    throw CLI::ValidationError("--latency-matrix",
                               "cannot be combined with --regions; give only one of them");
  }
  try {
    auto matrix = workbench::parse_latency_matrix(
        read_file("--latency-matrix", latency_matrix_, latency_matrix_limit));
    if (matrix.regions.size() > options.nodes.size()) {
      throw workbench::LatencyMatrixError(fmt::format(
          "{} regions for {} nodes: each region needs at least one node. Raise --node-count",
          matrix.regions.size(), options.nodes.size()));
    }
    options.latency_matrix = std::make_shared<const workbench::LatencyMatrix>(std::move(matrix));
  } catch (const workbench::LatencyMatrixError& error) {
    throw CLI::ValidationError("--latency-matrix", latency_matrix_ + ": " + error.what());
  }
}

}  // namespace bruit::cli

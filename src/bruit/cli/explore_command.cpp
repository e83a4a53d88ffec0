// bruit explore: every run of a small cluster with up to k deviations from the one without faults.
#include <fmt/format.h>
#include <unistd.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <atomic>
#include <boost/json/serialize.hpp>
#include <chrono>
#include <csignal>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <memory>
#include <string>
#include <string_view>
#include <thread>
#include <vector>

#include "bruit/basics/figures.h"
#include "bruit/basics/phrases.h"
#include "bruit/basics/say.h"
#include "bruit/cli/commands.h"
#include "bruit/cli/flags/explore_flags.h"
#include "bruit/cli/flags/fault_flags.h"
#include "bruit/cli/flags/shard_flag.h"
#include "bruit/cli/flags/simulated_strategy.h"
#include "bruit/cli/interrupt.h"
#include "bruit/cli/output/command_line.h"
#include "bruit/cli/output/exit_codes.h"
#include "bruit/cli/output/explore_line.h"
#include "bruit/cli/output/explore_report.h"
#include "bruit/cli/output/output_file.h"
#include "bruit/cli/output/verdict_text.h"
#include "bruit/core/coverage/coverage_marks.h"
#include "bruit/core/duration.h"
#include "bruit/core/make_strategy.h"
#include "bruit/node/program/strategy_flags.h"
#include "bruit/simulator/explore.h"
#include "bruit/simulator/time_needed.h"
#include "bruit/terminal/flags/duration_option.h"
#include "bruit/terminal/flags/number_check.h"
#include "bruit/workbench/faults/scenario_text.h"
#include "bruit/workbench/workloads/challenge.h"

namespace bruit::cli {
namespace {

using std::chrono::steady_clock;
using workbench::Exploration;
using workbench::ExploreOptions;
using workbench::ExploreProgress;
using workbench::FoundPattern;
using workbench::say;
using workbench::say_to;

// As in the challenges 3d and 3e.
constexpr double usual_latency_ms = 100;
constexpr double longest_explored_latency_ms = 10'000;
constexpr std::uint32_t nodes_most = 10;
constexpr unsigned deviations_most = 8;
constexpr std::size_t failing_kept = 10'000;

// `what` describes the first failing run, and may start with the name of the check.
std::string failure_heading(std::string_view check, std::uint64_t runs, std::string_view values,
                            std::string_view what) {
  const std::string_view name = workbench::violation_name(check);
  const std::string prefix = fmt::format("{}: ", name);
  if (what.starts_with(prefix)) what.remove_prefix(prefix.size());
  const std::string heading = name == check ? fmt::format("Failure ({})", check)
                                            : workbench::capitalised(std::string(name));
  return fmt::format("{} in {} (--values {}): {}", heading, workbench::count_of(runs, "run"),
                     values, what);
}

struct ExploreCommand {
  explicit ExploreCommand(CLI::App& command) : app(command) {
    app.add_option("--challenge", challenge,
                   "Use the latency and the latency budget of this challenge")
        ->check(CLI::IsMember({"3a", "3b", "3c", "3d", "3e"}));
    strategy.add_to(app);
    app.add_option("--node-count", node_count, "Run N nodes, named n0, n1, ...")
        ->check(whole_number(2, nodes_most))
        ->capture_default_str();
    app.add_option("--latency", latency_ms,
                   "Delay messages between nodes by this time (a bare number is in milliseconds)")
        ->transform(optional_unit(std::chrono::milliseconds(1)))
        ->check(decimal_number(Bound::above, 0, longest_explored_latency_ms))
        ->default_str("100");
    app.add_option("--seed", seed, "Seed the nodes' clocks and --sample")
        ->check(whole_number())
        ->capture_default_str();
    app.add_option("-k,--deviations", deviations, "Inject at most N faults into a run")
        ->check(whole_number(0, deviations_most))
        ->capture_default_str();
    app.add_option("--kinds", kinds,
                   "Inject these faults, separated by commas: loss, duplicate, hold, cut, kill, "
                   "death, pause. Limit a group of faults as in loss+kill:3,cut:1. Default: all "
                   "of these. Add join, leave, remove or move to change the membership")
        ->delimiter(',')
        ->type_name("KINDS:{loss,duplicate,hold,cut,kill,death,pause,join,leave,remove,move}");
    app.add_option("--values", placements,
                   "Publish values in these patterns, separated by commas (default: all):\n"
                   "one: a single value\n"
                   "three: three values in one round, on different nodes\n"
                   "apart: two values, far apart in time\n"
                   "moments: one value on each node and around each event, with at most one fault")
        ->delimiter(',')
        ->type_name("NAMES");
    add_duration_option(app, "--reach", reach,
                        "Inject faults only within this time of a published value or of the start "
                        "or end of another fault");
    add_remove_after_to(app, remove_after);
    add_expectations_to(app, expectations);
    app.add_option("--expect-messages", messages_most,
                   "Fail if the nodes exchange more than N messages in one run. Default: 40 per "
                   "link and direction, more with faults, and no limit for rounds; see "
                   "docs/internals/explorer.md")
        ->check(whole_number());
    app.add_option("--jobs", jobs, "Use N threads")
        ->check(whole_number(1, 4096))
        ->default_str("all cores");
    app.add_option(
           "--shard", shard,
           "Run only shard i of N, counted from 0. The N shards together cover the whole search")
        ->type_name("i/N");
    app.add_option("--sample", sample,
                   "Follow only N randomly chosen faults at each step after the first. Use this if "
                   "the exhaustive search is too large")
        ->check(whole_number(1, UINT32_MAX))
        ->default_str("all");
    app.add_option("--limit", runs_most, "Stop after N runs")
        ->check(whole_number(1))
        ->default_str("none");
    app.add_flag("--keep-going", keep_going, "Continue after the first failing schedule");
    auto* count =
        app.add_flag("--count", count_only, "Count the fault schedules without checking them");
    auto* list = app.add_flag("--list", list_only,
                              "List the fault schedules, one per line, without checking them")
                     ->excludes(count);
    app.add_option("--found", found_file,
                   "Write the smallest failing schedule to this file, for bruit sim --schedule (- "
                   "for stdout)")
        ->type_name("FILE")
        ->capture_default_str()
        ->excludes(count)
        ->excludes(list);
    app.add_option("--failing", failing_folder,
                   "Write up to 10000 failing schedules to this directory (with --keep-going)")
        ->type_name("DIR")
        ->excludes(count)
        ->excludes(list);
    app.add_option("--marks", marks,
                   "List the coverage marks with this prefix that were never reached (example: "
                   "reliable-link.)")
        ->type_name("PREFIX")
        ->excludes(count)
        ->excludes(list);
    app.add_option("--json", json_file, "Write all metrics as JSON (- for stdout)")
        ->type_name("FILE")
        ->excludes(list);
  }

  ExploreOptions options() const {
    ExploreOptions chosen;
    workbench::TestOptions test;
    std::optional<core::Budget> budget;
    double latency = latency_ms.value_or(usual_latency_ms);
    if (const auto* preset = workbench::find_challenge(challenge)) {
      budget = preset->budget;
      const double preset_ms = workbench::milliseconds_of(preset->options.environment.latency);
      if (!latency_ms && preset_ms > 0) latency = preset_ms;
    }
    test.load.nodes = workbench::numbered_nodes(node_count);
    test.environment.latency = std::chrono::duration_cast<workbench::Duration>(
        std::chrono::duration<double, std::milli>(latency));
    test.seed = seed;
    test.environment.remove_after = remove_after;
    chosen.simulation = strategy.simulation(std::move(test), budget);
    chosen.simulation.expectations = expectations;
    chosen.deviations = deviations;
    // What a long budget puts off is still to come long after a value.
    const auto recovery = workbench::with_recovery(chosen.simulation).load.recovery;
    chosen.reach = app.count("--reach") > 0 ? reach : std::max(reach, recovery);
    chosen.kinds = kinds.empty() ? workbench::any_kind(deviations) : parse_kinds(kinds, deviations);
    if (chosen.changes_membership()) {
      check_open_cluster(chosen.simulation);
    } else if (app.count("--remove-after") > 0) {
      throw IdleFlag("--remove-after", "the members are fixed. Add join or leave to --kinds");
    }
    if (!placements.empty()) chosen.placements = parse_placements(placements);
    chosen.messages_most = messages_most;
    chosen.jobs = jobs;
    chosen.shard = choose_shard(shard, [](const char* name) { return std::getenv(name); }).shard;
    chosen.sample = sample;
    chosen.runs_most = runs_most.value_or(UINT64_MAX);
    chosen.keep_going = keep_going;
    if (!failing_folder.empty()) chosen.failing_kept = failing_kept;
    return chosen;
  }

  // The line that runs a pattern again.
  std::string replay(const FoundPattern& found, const std::string& file) const {
    return replay(found.options, file, found.what);
  }
  // `what` went wrong.
  std::string replay(const workbench::SimulationOptions& options, const std::string& file,
                     std::string_view what) const {
    using workbench::Invariant;
    std::vector<std::string> words{"bruit", "sim"};
    for (const char* name :
         {"--strategy", "--flush-interval", "--expect-idle-rate", "--retry-first",
          "--retry-longest", "--queue-limit", "--journal", "--sync", "--through-codec",
          "--expect-convergence", "--expect-component-progress", "--failover-grace",
          "--expect-silence", "--expect-pending", "--remove-after"}) {
      for (std::string& word : words_of(*app.get_option(name))) words.push_back(std::move(word));
    }
    if (options.strategy.kind == core::StrategyKind::rounds) {
      for (const std::string_view name : rounds_flags) {
        const auto given = words_of(*app.get_option(std::string(name)));
        words.insert(words.end(), given.begin(), given.end());
      }
      const std::chrono::duration<double> recovery = options.test.load.recovery;
      words.insert(words.end(), {"--recovery", fmt::format("{}", recovery.count())});
      const core::Budget& budget = options.strategy.rounds.budget;
      words.insert(words.end(), {"--max-latency", core::format_duration(budget.worst),
                                 "--median-latency", core::format_duration(budget.median)});
    }
    // Limits that the explorer has chosen.
    if (what.starts_with(violation_name(Invariant::bounds)) && options.expectations.messages) {
      words.insert(words.end(),
                   {"--expect-messages", std::to_string(*options.expectations.messages)});
    }
    if (what.starts_with(violation_name(Invariant::component_progress)) &&
        !expectations.component_progress) {
      words.insert(words.end(), {"--expect-component-progress",
                                 core::format_duration(*options.expectations.component_progress)});
    }
    if (what.starts_with(violation_name(Invariant::silence))) {
      words.insert(words.end(),
                   {"--expect-check-ups", std::to_string(options.expectations.check_ups)});
    }
    const auto& test = options.test;
    words.insert(words.end(),
                 {"--node-count", std::to_string(test.load.nodes.size()), "--concurrency",
                  std::to_string(test.load.concurrency), "--latency",
                  fmt::format("{:g}", workbench::milliseconds_of(test.environment.latency)),
                  "--network", "ideal", "--time-limit",
                  fmt::format("{:g}", std::chrono::duration<double>(test.load.time_limit).count()),
                  "--seed", std::to_string(test.seed), "--schedule", file});
    return shell_line(words);
  }

  int run() const {
    const ExploreOptions chosen = options();
    const std::string nothing;
    const bool searches = !list_only && !count_only;
    std::FILE* const out =
        check_outputs({{"--json", json_file}, {"--found", searches ? found_file : nothing}});
    const std::atomic<bool>& interrupted = heed_interrupts();
    if (list_only) return list(chosen, interrupted);
    return count_only ? count(chosen, interrupted) : search(chosen, interrupted, out);
  }

  static int list(const ExploreOptions& chosen, const std::atomic<bool>& interrupted) {
    const auto nodes = static_cast<std::uint32_t>(chosen.simulation.test.load.nodes.size());
    workbench::list_patterns(
        chosen, [&](workbench::Placement placement, const workbench::Pattern& pattern) {
          fmt::print("{}\n", pattern_in_words(placement, pattern, nodes));
          return !interrupted;
        });
    return interrupted ? exit_unknown : exit_valid;
  }

  int count(const ExploreOptions& chosen, const std::atomic<bool>& interrupted) const {
    std::vector<workbench::PatternCount> counts;
    {
      ExploreLine line;
      counts = workbench::count_patterns(
          chosen, [&](const ExploreProgress& now) { line.show(now); }, &interrupted);
    }
    const Exploration::End end =
        interrupted ? Exploration::End::interrupt : Exploration::End::complete;
    if (json_file != "-") {
      fmt::print("{}{}", pattern_count_table(counts, terminal::screen_of(stdout)),
                 interrupted ? "\ninterrupted: these counts are incomplete\n" : "");
    }
    if (!json_file.empty()) {
      write_text("--json", json_file,
                 boost::json::serialize(pattern_count_json(counts, end)) + "\n");
    }
    return interrupted ? exit_unknown : exit_valid;
  }

  // A strategy whose assertion fails ends the program. It shall not take with it how that came.
  void leave_schedule_on_crash() const {
    crashing = this;
    for (const int signal : {SIGABRT, SIGSEGV}) {
      struct sigaction action {};
      // What this does is more than a handler may, but the program is lost anyway, and the signal
      // is raised by the thread itself.
      action.sa_handler = [](int number) {
        const auto* options = workbench::run_in_progress();
        if (options == nullptr || crashing == nullptr) {
          ::raise(number);  // as usual
          return;
        }
        crashing.load()->leave_schedule(*options, number);
        ::_exit(exit_crash);
      };
      action.sa_flags = static_cast<int>(SA_RESETHAND);
      ::sigaction(signal, &action, nullptr);
    }
  }

  void leave_schedule(const workbench::SimulationOptions& options, int signal) const {
    const std::string command = replay(options, found_file, "");
    const std::string what = fmt::format("the run crashed: {}", ::strsignal(signal));
    say("{}; its schedule is in {}:\n  {}\n", what, found_file, command);
    write_text(
        "--found", found_file,
        fmt::format("# {}\n# {}\n{}", what, command,
                    workbench::to_text(*options.test.faults.scenario, options.test.load.nodes)));
  }

  int search(const ExploreOptions& chosen, const std::atomic<bool>& interrupted,
             std::FILE* out) const {
    leave_schedule_on_crash();
    if (!failing_folder.empty()) make_output_folder("--failing", failing_folder);
    if (marks) core::forget_coverage();
    const auto started = steady_clock::now();
    Exploration exploration;
    {
      ExploreLine line;
      exploration = workbench::explore(
          chosen, [&](const ExploreProgress& now) { line.show(now); }, &interrupted);
    }
    const double seconds = std::chrono::duration<double>(steady_clock::now() - started).count();
    std::string command;
    if (exploration.smallest) {
      command = replay(*exploration.smallest, found_file);
      write_text("--found", found_file, schedule_of(*exploration.smallest, command));
    }
    write_failing(chosen, exploration);
    if (json_file != "-") print_report(chosen, exploration, command, seconds, out);
    if (!json_file.empty()) {
      write_text(
          "--json", json_file,
          boost::json::serialize(exploration_json(chosen, exploration, command, seconds)) + "\n");
    }
    if (exploration.end == Exploration::End::interrupt) return exit_unknown;
    return exploration.smallest ? exit_invalid : exit_valid;
  }

  void write_failing(const ExploreOptions& chosen, const Exploration& exploration) const {
    std::size_t number = 0;
    for (const auto& summary : exploration.placements) {
      for (const auto& pattern : summary.failing_patterns) {
        const FoundPattern found = describe(chosen, summary.placement, pattern);
        const std::string file =
            (std::filesystem::path(failing_folder) / fmt::format("{:05}.txt", ++number)).string();
        write_text("--failing", file, schedule_of(found, replay(found, file)));
      }
    }
  }

  void print_report(const ExploreOptions& chosen, const Exploration& exploration,
                    const std::string& command, double seconds, std::FILE* out) const {
    print_fitted(out, what_is_explored(chosen, challenge) + "\n");
    int status = exploration.end == Exploration::End::interrupt ? exit_unknown : exit_valid;
    if (exploration.failing() > 0) status = exit_invalid;
    print_verdict_text(out, status, fmt::format("{} of {} runs failed, {} auxiliary runs, {:.1f} s, {:.0f} per second{}\n\n",
           exploration.failing(), exploration.runs(), exploration.auxiliary_runs, seconds,
           static_cast<double>(exploration.runs() + exploration.auxiliary_runs) / seconds,
           in_words(exploration.end)));
    say_to(out, "{}", exploration_table(exploration, terminal::screen_of(out)));
    if (chosen.counts_sweeps()) {
      say_to(out, "\n{} of {} runs needed the sweep to converge\n", exploration.needed_sweep(),
             exploration.runs());
    }
    for (const auto& summary : exploration.placements) {
      for (const auto& [kind, runs, first] : summary.failures) {
        const FoundPattern found = describe(chosen, summary.placement, first);
        say_to(out, "\n{}\n",
               failure_heading(to_string(kind), runs, to_string(summary.placement), found.what));
        for (const auto& line : story_of(found)) say_to(out, "  {}\n", line);
      }
    }
    if (marks) say_to(out, "\n{}", marks_in_words(*marks));
    if (exploration.smallest) {
      say_to(out, "\nThe smallest failing schedule is {}. To replay it:\n  {}\n",
             found_file == "-" ? "on stdout" : "in " + found_file, command);
    }
  }

  static inline std::atomic<const ExploreCommand*> crashing = nullptr;  // for the handler

  CLI::App& app;
  SimulatedStrategy strategy;
  std::string challenge;
  std::uint32_t node_count = 3;
  std::optional<double> latency_ms;
  std::uint64_t seed = 0;
  unsigned deviations = 1;
  workbench::Duration reach = workbench::usual_reach;
  workbench::Duration remove_after = workbench::EnvironmentOptions().remove_after;
  std::vector<std::string> kinds;
  std::vector<std::string> placements;
  workbench::Expectations expectations;
  std::optional<std::uint64_t> messages_most;
  unsigned jobs = std::max(1U, std::thread::hardware_concurrency());
  std::string shard;
  std::optional<std::uint32_t> sample;
  std::optional<std::uint64_t> runs_most;
  bool keep_going = false;
  bool count_only = false;
  bool list_only = false;
  std::string found_file = "found.txt";
  std::string failing_folder;
  std::optional<std::string> marks;
  std::string json_file;
};

}  // namespace

void add_explore_command(CLI::App& app, int& exit_code) {
  auto* command = app.add_subcommand(
      "explore",
      "Check a built-in strategy against every schedule of up to k faults in a small cluster");
  const auto state = std::make_shared<ExploreCommand>(*command);
  command->footer(
      "docs/internals/explorer.md defines the faults and the checks.\n"
      "Ctrl-C stops the search and reports the results so far.\n"
      "Exit status: 0 no schedule failed, 1 a schedule failed, 2 interrupted, 254 invalid "
      "arguments, 255 crash.");
  command->callback([state, &exit_code] { exit_code = state->run(); });
}

}  // namespace bruit::cli

// bruit sim: many seeds of a test in virtual time.
#include <fmt/format.h>

#include <CLI/App.hpp>
#include <CLI/Error.hpp>
#include <CLI/Validators.hpp>
#include <algorithm>
#include <array>
#include <boost/json/serialize.hpp>
#include <chrono>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <thread>
#include <vector>

#include "bruit/basics/phrases.h"
#include "bruit/basics/say.h"
#include "bruit/cli/commands.h"
#include "bruit/cli/flags/simulation_flags.h"
#include "bruit/cli/interrupt.h"
#include "bruit/cli/output/batch_progress.h"
#include "bruit/cli/output/command_line.h"
#include "bruit/cli/output/exit_codes.h"
#include "bruit/cli/output/outcome_code.h"
#include "bruit/cli/output/output_file.h"
#include "bruit/cli/output/simulation_report.h"
#include "bruit/cli/output/verdict_text.h"
#include "bruit/cli/single_run.h"
#include "bruit/core/make_strategy.h"
#include "bruit/simulator/shrink.h"
#include "bruit/simulator/simulation_batch.h"
#include "bruit/terminal/flags/number_check.h"
#include "bruit/terminal/screen.h"
#include "bruit/workbench/faults/fault_generator.h"
#include "bruit/workbench/faults/scenario_text.h"
#include "bruit/workbench/trace/packet_printer.h"

namespace bruit::cli {
namespace {

using workbench::SeedRange;
using workbench::SimulationOptions;
using workbench::SimulationOutcome;
using workbench::SimulationResult;
using workbench::SimulationSummary;

constexpr std::size_t shown_failures = 10;

// Which runs there are and where their results go: no matter of one run.
constexpr std::array<std::string_view, 9> not_of_a_run{"--seeds", "--seed",   "--jobs",
                                                       "--csv",   "--json",   "--write-schedule",
                                                       "--trace", "--shrink", "--report"};
// What a smaller run says by itself, or in its schedule.
constexpr std::array<std::string_view, 13> not_of_a_smaller_run{
    "--schedule",         "--node-count", "--node",           "--nodes",   "--nodes-file",
    "--concurrency",      "--time-limit", "--rate",           "--nemesis", "--nemesis-shape",
    "--nemesis-interval", "--faults",     "--only-operations"};

struct SimCommand {
  explicit SimCommand(CLI::App& command) : app(command), flags(command) {
    flags.add_random_options(command);
  }

  CLI::App& app;
  SimulationFlags flags;
  std::string seeds = "0..99";
  unsigned jobs = std::max(1U, std::thread::hardware_concurrency());
  std::string csv_file;
  std::string json_file;
  std::string schedule_file;
  std::string trace_file;
  std::string shrunk_file;
  std::string report_folder;

  // The line that runs one seed of this again.
  std::string reproduce(std::uint64_t seed) const {
    return shell_line(words_without(not_of_a_run, seed));
  }

  // The command as it was given, without these options, and for one seed.
  std::vector<std::string> words_without(std::span<const std::string_view> left_out,
                                         std::uint64_t seed) const {
    std::vector<std::string> words{"bruit", "sim"};
    for (const auto* option : app.get_options()) {
      const bool is_left_out =
          std::find(left_out.begin(), left_out.end(), option->get_name()) != left_out.end();
      if (is_left_out) continue;
      for (std::string& word : words_of(*option)) words.push_back(std::move(word));
    }
    words.insert(words.end(), {"--seed", std::to_string(seed)});
    return words;
  }

  void print_report(const SimulationOptions& options, const SimulationSummary& summary,
                    const std::vector<SimulationResult>& results, double wall_seconds) const {
    const auto& test = options.test;
    const terminal::Screen screen = terminal::screen_of(stdout);
    print_fitted(
        stdout,
        fmt::format("{}{}: {}, {} operations/s for {:g} s, {}, network {}{}\n",
                    core::to_string(options.strategy.kind),
                    flags.challenge().empty() ? "" : " on " + flags.challenge(),
                    workbench::count_of(test.load.nodes.size(), "node"), test.load.rate,
                    std::chrono::duration<double>(test.load.time_limit).count(), latency_text(test),
                    workbench::to_string(test.environment.network), faults_text(test)));
    int status = summary.unknown > 0 ? exit_unknown : exit_valid;
    if (!summary.failing_seeds.empty()) status = exit_invalid;
    print_verdict_text(stdout, status, fmt::format(
        "{}: {} values lost, {} lost with their only holder, {} violations, {:.1f} s, trace "
        "{:016x}\n\n",
        outcomes_text(summary), summary.lost, summary.died, summary.violations, wall_seconds,
        summary.trace_hash));
    fmt::print("{}", simulation_table(summary, screen));
    for (std::size_t i = 0; i < workbench::invariant_count; ++i) {
      if (summary.violations_of[i] == 0) continue;
      fmt::print("{}: {}\n", workbench::violation_name(static_cast<workbench::Invariant>(i)),
                 workbench::count_of(summary.violations_of[i], "violation"));
    }
    fmt::print("{}", exceptions_text(summary, screen));
    if (summary.extended_runs > 0) {
      fmt::print(
          "{} had not converged after the recovery time, and waited for the sweep; "
          "--expect-convergence sets a limit\n",
          workbench::count_of(summary.extended_runs, "run"));
    }
    if (test.environment.random_options && results.size() == 1) {
      fmt::print("\n{}", drawn_options_text(options, results.front().seed, screen));
    }
    print_failed(summary, results);
    if (summary.unknown > 0) fmt::print("\ninconclusive:\n");
    for (const auto& silence : summary.silences) {
      fmt::print("  {}   # {}{}\n", reproduce(silence.first_seed), silence.why,
                 silence.runs == 1
                     ? ""
                     : fmt::format(" And {}.", workbench::count_of(silence.runs - 1, "more run")));
    }
  }

  void print_failed(const SimulationSummary& summary,
                    const std::vector<SimulationResult>& results) const {
    if (summary.failing_seeds.empty()) return;
    fmt::print("\nfailed:\n");
    std::size_t shown = 0;
    for (const auto& result : results) {
      if (result.passed() || result.outcome() == SimulationOutcome::unknown) continue;
      if (++shown > shown_failures) break;
      fmt::print("  {}   # {}\n", reproduce(result.seed), workbench::describe_failure(result));
    }
    if (summary.failing_seeds.size() > shown_failures) {
      fmt::print("  and {}\n",
                 workbench::count_of(summary.failing_seeds.size() - shown_failures, "more seed"));
    }
    if (report_folder.empty() && shrunk_file.empty()) {
      fmt::print("To find the cause, rerun a failing seed with --shrink FILE or --report DIR.\n");
    }
  }

  static void require_one_seed(const std::string& flag, SeedRange range) {
    if (range.count() != 1) throw CLI::ValidationError(flag, "needs a single seed. Add --seed N");
  }

  void write_schedule(SimulationOptions options, SeedRange range) const {
    require_one_seed("--write-schedule", range);
    options.test.seed = range.first;
    const workbench::Scenario scenario = options.test.faults.scenario != nullptr
                                             ? *options.test.faults.scenario
                                             : workbench::generate_faults(options.test);
    write_text("--write-schedule", schedule_file,
               workbench::to_text(scenario, options.test.load.nodes));
  }

  int run() const {
    const SimulationOptions chosen = flags.options();
    const SeedRange range =
        flags.seed() ? SeedRange{*flags.seed(), *flags.seed()} : parse_seeds(seeds);
    if (!trace_file.empty()) require_one_seed("--trace", range);
    const std::FILE* const out = check_outputs({{"--csv", csv_file},
                                                {"--json", json_file},
                                                {"--write-schedule", schedule_file},
                                                {"--trace", trace_file},
                                                {"--shrink", shrunk_file}});
    if (!report_folder.empty()) make_output_folder("--report", report_folder);
    if (!schedule_file.empty()) write_schedule(chosen, range);
    const bool logs_messages =
        chosen.test.environment.log_net_send || chosen.test.environment.log_net_recv;
    if (logs_messages && (range.count() > 1 || !trace_file.empty())) {
      terminal::warn("note: --log-net-send and --log-net-recv need --seed and no --trace\n");
    }
    const auto started = std::chrono::steady_clock::now();
    std::vector<SimulationResult> results;
    if (!trace_file.empty()) {
      results.push_back(simulate_with_trace(chosen, range.first, {"--trace", trace_file}));
    } else if (range.count() == 1) {
      // Ctrl-C ends it at once: there is nothing to report before its end, which may be far.
      SimulationOptions single = chosen;
      single.test.seed = range.first;
      RunProgress progress(single.test.load.time_limit);
      workbench::PacketPrinter printer(single.test);
      workbench::EventLog* log = &progress;
      if (logs_messages) log = &printer;
      results.push_back(workbench::simulate(single, log));
    } else {
      BatchProgress progress(range.count());
      results = workbench::simulate_seeds(
          chosen, range, jobs, [&](std::uint64_t done) { progress.show(done); },
          &heed_interrupts());
    }
    const bool complete = results.size() == range.count();
    if (!complete) {
      workbench::say("interrupted: {} of {} runs\n", results.size(), range.count());
    }
    const double wall_seconds =
        std::chrono::duration<double>(std::chrono::steady_clock::now() - started).count();
    const SimulationSummary summary = workbench::summarise(results);
    if (out == stdout) print_report(chosen, summary, results, wall_seconds);
    if (!csv_file.empty()) write_text("--csv", csv_file, simulation_csv(results));
    if (!json_file.empty()) {
      boost::json::object options = options_json(chosen);
      if (!flags.challenge().empty()) options["challenge"] = flags.challenge();
      write_text("--json", json_file,
                 boost::json::serialize(
                     simulation_json(summary, range, std::move(options), wall_seconds)) +
                     "\n");
    }
    if (!report_folder.empty()) report_failures(chosen, summary, range);
    if (!shrunk_file.empty()) shrink_first_failure(chosen, results);
    return complete ? exit_code_of(results) : exit_unknown;
  }

  // Of the runs that failed, or of the only one.
  void report_failures(const SimulationOptions& options, const SimulationSummary& summary,
                       SeedRange range) const {
    std::vector<std::uint64_t> chosen = summary.failing_seeds;
    if (chosen.empty() && range.count() == 1) chosen.push_back(range.first);
    if (chosen.empty())
      workbench::say("--report: no run failed. For the report of a passing run, add --seed N\n");
    if (chosen.size() > shown_failures) chosen.resize(shown_failures);
    report_seeds(options, chosen, report_folder);
  }

  void shrink_first_failure(SimulationOptions options,
                            const std::vector<SimulationResult>& results) const {
    const auto failing = std::find_if(results.begin(), results.end(), [](const auto& result) {
      return workbench::failure_of(result).has_value();
    });
    if (failing == results.end()) {
      workbench::say("--shrink: no run failed, so there is nothing to shrink\n");
      return;
    }
    options.test.seed = failing->seed;
    std::vector<std::string_view> left_out(not_of_a_run.begin(), not_of_a_run.end());
    left_out.insert(left_out.end(), not_of_a_smaller_run.begin(), not_of_a_smaller_run.end());
    const auto line = words_without(left_out, failing->seed);
    shrink_to_file(options, line, shrunk_file, report_folder);
  }

  static int exit_code_of(const std::vector<SimulationResult>& results) {
    int code = exit_valid;
    for (const auto& result : results) code = worse(code, result.outcome());
    return code;
  }
};

}  // namespace

void add_sim_command(CLI::App& app, int& exit_code) {
  auto* command = app.add_subcommand(
      "sim", "Simulate a built-in broadcast strategy, with many seeds");
  const auto state = std::make_shared<SimCommand>(*command);
  command->get_option("--seed")->description("Run only this seed");
  command->get_option("--workload")
      ->description("Run this workload; only broadcast can be simulated");
  command->add_option("--seeds", state->seeds, "Run this range of seeds")
      ->type_name("A..B")
      ->capture_default_str()
      ->excludes("--seed");
  command->add_option("--jobs", state->jobs, "Run N seeds in parallel")
      ->check(whole_number(1, 4096))
      ->default_str("all cores");
  command->add_option("--csv", state->csv_file, "Write one CSV row per run (- for stdout)");
  command->add_option("--json", state->json_file, "Write all metrics as JSON (- for stdout)");
  command
      ->add_option("--write-schedule", state->schedule_file,
                   "Write the faults as a schedule for --schedule; needs --seed (- for stdout)")
      ->type_name("FILE");
  command
      ->add_option("--trace", state->trace_file,
                   "Write every event as a line of JSON; needs --seed (- for stdout)")
      ->type_name("FILE");
  command
      ->add_option(
          "--shrink", state->shrunk_file,
          "Shrink the first failing run, and write its schedule to this file (- for stdout)")
      ->type_name("FILE");
  command
      ->add_option("--report", state->report_folder,
                   "Write the report and trace of up to ten failing runs, of a single seed, or of "
                   "the shrunk run to this directory")
      ->type_name("DIR");
  command->footer(
      "The same options, seed and version give the same run and trace hash on every machine. See "
      "docs/workbench/simulator.md.\n"
      "Ctrl-C finishes and reports the runs in progress. A single run stops immediately.\n"
      "Exit status: 0 all runs passed, 1 a run failed, 2 a run was inconclusive or interrupted, "
      "254 invalid arguments, 255 a run could not be completed.");
  command->callback([state, &exit_code] { exit_code = state->run(); });
}

}  // namespace bruit::cli

// bruit challenge: Gossip Glomers 1 to 6c with their limits, and one table at the end.
#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <boost/json/serialize.hpp>
#include <boost/json/value.hpp>
#include <chrono>
#include <cstdio>
#include <filesystem>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "bruit/basics/phrases.h"
#include "bruit/basics/say.h"
#include "bruit/checkers/history/results_text.h"
#include "bruit/cli/commands.h"
#include "bruit/cli/flags/fault_flags.h"
#include "bruit/cli/flags/idle_test_flags.h"
#include "bruit/cli/flags/recording_flags.h"
#include "bruit/cli/flags/simulated_strategy.h"
#include "bruit/cli/flags/test_flags.h"
#include "bruit/cli/flags/virtual_time_check.h"
#include "bruit/cli/hints/stray_argument.h"
#include "bruit/cli/interrupt.h"
#include "bruit/cli/output/build_name.h"
#include "bruit/cli/output/exit_codes.h"
#include "bruit/cli/output/junit.h"
#include "bruit/cli/output/output_file.h"
#include "bruit/cli/output/progress_line.h"
#include "bruit/cli/output/run_report.h"
#include "bruit/cli/output/verdict_text.h"
#include "bruit/flag_parsers/every_option.h"
#include "bruit/maelstrom/json.h"
#include "bruit/platform/files.h"
#include "bruit/report/report.h"
#include "bruit/simulator/simulated_run.h"
#include "bruit/terminal/table.h"
#include "bruit/workbench/faults/cutting_partitions.h"
#include "bruit/workbench/faults/fault_kinds.h"
#include "bruit/workbench/faults/scenario.h"
#include "bruit/workbench/runs/test_run.h"
#include "bruit/workbench/workloads/challenge.h"

namespace bruit::cli {
namespace {

using Challenge = workbench::SeriesChallenge;
using workbench::Limits;
using workbench::TestRun;
using workbench::with_limit;

bool adds_faults(const workbench::FaultOptions& faults, const Challenge& challenge) {
  return std::ranges::any_of(workbench::fault_rows(), [&](const workbench::FaultRow& row) {
    return faults.has(row.kind) && !challenge.options.faults.has(row.kind);
  });
}

struct Outcome {
  const Challenge* challenge;
  bool has_added_faults;  // If so, `run` was checked without the challenge's limits.
  TestRun run;

  bool passed() const { return run.verdict.missed.empty() && exit_code_of(run) == exit_valid; }
  int status() const { return run.verdict.missed.empty() ? exit_code_of(run) : exit_invalid; }
  const char* verdict() const {
    if (run.early_end && run.early_end->kind == workbench::EarlyEnd::Kind::interrupt) {
      return exit_code_of(run) == exit_unknown ? "interrupted" : "FAILED";
    }
    if (exit_code_of(run) == exit_unknown) return "unknown";
    return passed() ? "passed" : "FAILED";
  }
};

const char* valid_text(workbench::Validity validity) {
  switch (validity) {
    case workbench::Validity::valid:
      return "yes";
    case workbench::Validity::invalid:
      return "NO";
    case workbench::Validity::unknown:
      break;
  }
  return "unknown";
}

// In a narrow terminal, the limit stands below the figure.
template <typename Figure, typename Limit>
std::string cell_with_limit(const Figure& figure, const Limit& limit) {
  std::string cell = with_limit(figure, limit);
  const std::size_t end_of_figure = with_limit(figure, Limit()).size();
  if (end_of_figure < cell.size()) cell[end_of_figure] = '\n';
  return cell;
}

void print_table(const std::vector<Outcome>& outcomes, std::FILE* out) {
  terminal::Table table({"challenge", "nodes", "valid", "lost", "servers msgs/op", "all msgs/op",
               "median stable", "max stable", "verdict"});
  for (const auto& outcome : outcomes) {
    const auto& headline = outcome.run.headline;
    const Limits limits = outcome.has_added_faults ? Limits{} : outcome.challenge->limits;
    const bool has_values =
        outcome.challenge->options.load.workload == workbench::Workload::broadcast;
    table.add(
        {std::string(outcome.challenge->name),
         fmt::format("{}", outcome.challenge->options.load.nodes.size()),
         valid_text(headline.validity), has_values ? fmt::format("{}", headline.lost) : "-",
         cell_with_limit(headline.server_messages_per_operation, limits.messages_per_operation),
         cell_with_limit(headline.all_messages_per_operation, limits.messages_per_operation),
         cell_with_limit(headline.median_stable_latency, limits.median_stable_latency),
         cell_with_limit(headline.worst_stable_latency, limits.worst_stable_latency),
         outcome.verdict()},
        tone_of(outcome.status()));
  }
  workbench::say_to(out, "\n{}\n", table.text(terminal::screen_of(out)));
  if (std::ranges::any_of(outcomes, &Outcome::has_added_faults)) {
    print_fitted(out, "The limits do not apply under added faults. Only validity counts.\n");
  }
  for (const auto& outcome : outcomes) {
    const auto& run = outcome.run;
    workbench::say_to(out, "{}: {}\n", outcome.challenge->name,
                      run.report ? workbench::report::file_url(*run.report) : run.folder.string());
  }
  std::fflush(out);
}

// Seconds since 1970; null for what did not happen.
boost::json::value to_json(const std::optional<workbench::RunTiming::WallTime>& time) {
  if (!time) return nullptr;
  return std::chrono::duration<double>(time->time_since_epoch()).count();
}

boost::json::object to_json(const workbench::RunTiming& timing) {
  return {{"launched", to_json(timing.launched)},
          {"first-operation", to_json(timing.first_operation)},
          {"last-operation", to_json(timing.last_operation)},
          {"ended", to_json(timing.ended)}};
}

// As in results.json.
boost::json::value json_of(const workbench::Edn& results) {
  return std::get<boost::json::value>(maelstrom::read_json(results_json(results)));
}

// The challenges that an interrupt has omitted count as not passed.
void write_json(const std::vector<Outcome>& outcomes, std::span<const Challenge* const> omitted,
                const std::string& path) {
  namespace json = boost::json;
  json::array list;
  for (const auto& outcome : outcomes) {
    list.push_back(json::object{{"build", build_name()},
                                {"challenge", outcome.challenge->name},
                                {"passed", outcome.passed()},
                                {"added-faults", outcome.has_added_faults},
                                {"folder", outcome.run.folder.string()},
                                {"timing", to_json(outcome.run.timing)},
                                {"results", json_of(outcome.run.results)}});
  }
  for (const Challenge* challenge : omitted) {
    list.push_back(json::object{{"build", build_name()},
                                {"challenge", challenge->name},
                                {"passed", false},
                                {"interrupted", true}});
  }
  write_text("--json", path, json::serialize(list) + "\n");
}

struct ChallengeCommand {
  const CLI::App* command = nullptr;
  TestFlags flags;
  FaultFlags faults;
  std::string name = "all";
  std::string program;
  std::string strategy;
  std::string json_file;
  std::string junit_file;
  std::string store = "store";
  std::vector<std::string> arguments;
  bool simulate = false;
  bool journal = false;
  workbench::Recording recording;

  // With --sim: what a node program would make of the same arguments.
  workbench::SimulationOptions simulation_of(const Challenge& challenge,
                                             const workbench::TestOptions& options) const {
    CLI::App app;
    SimulatedStrategy nodes;
    nodes.add_to(app);
    settle_options(app);
    std::vector<std::string> words = arguments;
    if (!strategy.empty()) words.insert(words.begin(), {"--strategy", strategy});
    if (journal) words.insert(words.begin(), "--journal");
    std::reverse(words.begin(), words.end());  // as CLI11 wants it
    app.parse(words);
    return nodes.simulation(options, workbench::find_challenge(challenge.name)->budget);
  }

  // For a program, only `test` is set.
  workbench::SimulationOptions options_of(const Challenge& challenge) const {
    workbench::SimulationOptions options{.test = flags.options(challenge.options), .strategy = {}};
    // Otherwise `--nemesis none` would let a node pass 3c without a partition.
    if (challenge.options.faults.has(workbench::FaultKind::partition))
      select_fault(workbench::FaultKind::partition, options.test.faults);
    if (simulate) options = simulation_of(challenge, options.test);
    const auto nodes = simulate ? FaultFlags::Nodes::strategies : FaultFlags::Nodes::programs;
    faults.apply_to(options.test, nodes);
    if (simulate && workbench::is_open_cluster(options.test)) check_open_cluster(options);
    if (options.test.environment.virtual_time && command->count("--virtual-time") == 0) {
      require_virtual_time("--nemesis");
    }
    for (const IdleFlag& flag : idle_test_flags(*command, options.test, nodes)) {
      note_or_refuse_idle_flag(flag);
    }
    workbench::make_partitions_cut(options.test);
    return options;
  }

  TestRun run_one(const Challenge& challenge, const workbench::SimulationOptions& options) const {
    // The verdict and the report look up the limits by this name, and find none for the longer one.
    const std::string recorded_name =
        fmt::format("{}{}", challenge.name,
                    adds_faults(options.test.faults, challenge) ? " with added faults" : "");
    workbench::Recording with_name = recording;
    with_name.challenge = recorded_name;
    if (simulate) {
      ProgressLine progress(std::string(challenge.name), StatusLine::First::after_an_interval);
      return workbench::run_simulated_test(
          options, store, [&](const workbench::Progress& now) { progress.show(now); },
          &heed_interrupts(), with_name);
    }
    ProgressLine progress(std::string(challenge.name));
    with_name.on_storm = [&](const workbench::MessageGrowth::TypeCount& most,
                             std::uint64_t operations) {
      progress.print_above(fmt::format(
          "note: this test may be slow, because the nodes have already sent {} messages of the "
          "type `{}` for {}\n",
          most.count, most.type, workbench::count_of(operations, "operation")));
    };
    return workbench::run_test(
        options.test, program_for(challenge), store,
        [&](const workbench::Progress& now) { progress.show(now); }, &heed_interrupts(), with_name);
  }

  workbench::Program program_for(const Challenge& challenge) const {
    std::vector<std::string> words = arguments;
    if (!strategy.empty()) words.insert(words.begin(), {"--strategy", strategy});
    if (journal) {
      words.insert(words.begin(), {"--journal", std::string(workbench::Program::folder_word)});
    }
    if (!program.empty()) return {program, std::move(words)};
    // Only the broadcast nodes take flags.
    if (challenge.options.load.workload != workbench::Workload::broadcast) words.clear();
    const std::string_view number = challenge.name.substr(0, challenge.name.find(' '));
    words.insert(words.begin(), {"node", "--challenge", std::string(number)});
    return {platform::executable_path(), std::move(words)};
  }

  void write_junit(const std::vector<Outcome>& outcomes, bool is_cut_short) const {
    std::vector<JunitCase> cases;
    for (const Outcome& outcome : outcomes) {
      cases.push_back(
          junit_case(std::string(outcome.challenge->name), outcome.run, outcome.passed()));
      if (program.empty()) cases.back().output += "This tested a built-in node, and no program of yours.\n";
    }
    if (is_cut_short) cases.push_back(junit_case_of_interrupt());
    write_text("--junit", junit_file, junit_xml("bruit challenge", cases));
  }

  int run() const {
    const std::vector<const Challenge*> chosen = workbench::series_of(name);
    const bool all_broadcast =
        std::all_of(chosen.begin(), chosen.end(), [](const Challenge* challenge) {
          return challenge->options.load.workload == workbench::Workload::broadcast;
        });
    // Our own nodes take flags only.
    if (program.empty() && !arguments.empty() && !arguments.front().starts_with('-')) {
      refuse_argument(*command, arguments.front());
    }
    if (simulate && !all_broadcast) {
      throw CLI::ValidationError("--sim", "applies only to challenges 3a to 3e, or `all`");
    }
    if (!strategy.empty() && !all_broadcast) {
      throw CLI::ValidationError("--strategy",
                                 "applies only to the built-in nodes of 3a to 3e, or `all`");
    }
    if (journal && (!program.empty() || !all_broadcast)) {
      throw CLI::ValidationError("--journal",
                                 "applies only to the built-in nodes of 3a to 3e. To give another "
                                 "node its own directory, write {node} in its arguments");
    }
    if (!program.empty() && !strategy.empty()) {
      throw CLI::ValidationError("--strategy",
                                 "applies only to the built-in nodes. To pass it to the program of "
                                 "--bin, put it after `--`");
    }
    if (command->count("--virtual-time") > 0) require_virtual_time("--virtual-time");
    // A missing program is said before minutes are spent on the others.
    if (!simulate) {
      for (const auto* challenge : chosen) static_cast<void>(program_for(*challenge));
    }
    std::FILE* const out = check_outputs({{"--json", json_file}, {"--junit", junit_file}});

    std::vector<Outcome> outcomes;
    // While it judges and writes, a test goes on to its end.
    const std::atomic<bool>& interrupted = heed_interrupts();
    for (const auto* challenge : chosen) {
      const workbench::SimulationOptions setup = options_of(*challenge);
      const workbench::TestOptions& options = setup.test;
      print_fitted(stderr, fmt::format("{} ({}): {}, {} operations/s, seed {}\n", challenge->name,
                                       challenge->title,
                                       workbench::count_of(options.load.nodes.size(), "node"),
                                       options.load.rate, options.seed));
      outcomes.push_back(
          {challenge, adds_faults(options.faults, *challenge), run_one(*challenge, setup)});
      if (const auto& report = outcomes.back().run.timing.virtual_time) {
        print_fitted(stderr, report->describe() + "\n");
      }
      // Whatever stopped it would stop the others too.
      if (outcomes.back().run.early_end || interrupted) break;
    }
    print_table(outcomes, out);
    for (const Outcome& outcome : outcomes) print_findings(outcome.challenge->name, outcome.run);
    // A test that an interrupt has ended says so itself.
    const bool is_cut_short = interrupted && !outcomes.back().run.early_end;
    const auto omitted = std::span(chosen).last(is_cut_short ? chosen.size() - outcomes.size() : 0);
    if (!json_file.empty()) write_json(outcomes, omitted, json_file);
    if (!junit_file.empty()) write_junit(outcomes, is_cut_short);

    if (outcomes.back().run.early_end) return exit_code_of(outcomes.back().run);
    for (const auto& outcome : outcomes) {
      if (!outcome.passed()) return exit_invalid;
    }
    return is_cut_short ? exit_unknown : exit_valid;
  }
};

}  // namespace

void add_challenge_command(CLI::App& app, int& exit_code) {
  auto* command =
      app.add_subcommand("challenge", "Run Gossip Glomers challenges and check their limits");
  const auto state = std::make_shared<ChallengeCommand>();
  state->command = command;
  command
      ->add_option("challenge", state->name,
                   "Run this challenge; `all` is 3a to 3e, and `series` is every challenge")
      ->check([command](const std::string& word) {
        const CLI::Option* const bin = command->get_option("--bin");
        if (bin->count() > 0 && word.find_first_of("./") != std::string::npos) {
          return fmt::format("name the challenge first: bruit challenge NAME --bin {} {}",
                             bin->results().back(), word);
        }
        return word.find_first_of("./") == std::string::npos ? std::string() : describe_stray_argument(*command, word);
      })
      ->check(CLI::IsMember(workbench::series_names()))
      ->capture_default_str();
  auto* program = command
                      ->add_option("--bin", state->program,
                                   "Test this node program. Default: the built-in reference node, "
                                   "`bruit node --challenge NAME`")
                      ->type_name("PROGRAM");
  command
      ->add_flag("--sim", state->simulate,
                 "Simulate a built-in strategy instead of running programs")
      ->excludes(program);
  state->flags.add_virtual_time_to(*command)->excludes("--sim");
  command->add_option("--strategy", state->strategy,
                      "Run the built-in nodes with this strategy instead of rounds");
  command->add_flag("--journal", state->journal,
                    "Give each built-in node a journal, so that its values survive a crash");
  command->add_option("--json", state->json_file, "Write all results as JSON (- for stdout)");
  command->add_option("--junit", state->junit_file, "Write a JUnit XML report (- for stdout)")
      ->type_name("FILE");
  state->flags.add_topology_to(*command);
  state->flags.add_nemesis_to(*command)->description(
      "Add these faults to the challenge's own. The limits then do not apply, and a valid run "
      "passes");
  state->faults.use_nemesis_of(*command);
  add_store_option(*command, state->store);
  state->flags.add_presentation_to(*command);
  state->flags.add_completeness_to(*command);
  add_recording_flags(*command, state->recording);
  command->add_option("arguments", state->arguments,
                      "Pass these arguments to the node program or strategy");
  command->footer(
      "A challenge passes if the run is valid and below every limit. The message limit applies to "
      "both `servers` and `all`. See docs/broadcast/README.md.\n"
      "Exit status: 0 all passed, 1 a challenge failed, 2 interrupted, stopped by a message storm "
      "or unable to use virtual time, 254 invalid arguments, 255 a test could not be completed.");
  command->callback([state, &exit_code] { exit_code = state->run(); });
}

}  // namespace bruit::cli

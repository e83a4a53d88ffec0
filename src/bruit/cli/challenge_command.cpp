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
#include "bruit/maelstrom/json.h"
#include "bruit/platform/files.h"
#include "bruit/report/report.h"
#include "bruit/simulator/simulated_run.h"
#include "bruit/terminal/flags/every_option.h"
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

// With --both-solutions, each challenge is taken twice. Otherwise there is no choice of a solution.
enum class Solution : std::uint8_t { given, classic, rounds };

std::string_view name_of(Solution solution) {
  return solution == Solution::classic ? "classic" : "rounds";
}

struct Attempt {
  const Challenge* challenge;
  Solution solution;

  // "3d", or "3d, classic"
  std::string name() const {
    if (solution == Solution::given) return std::string(challenge->name);
    return fmt::format("{}, {}", challenge->name, name_of(solution));
  }
};

// The batches of 3e are those of docs/broadcast/classic.md.
workbench::Program classic_solution_of(const Challenge& challenge) {
  const std::filesystem::path program =
      std::filesystem::path(platform::executable_path()).replace_filename("classic-broadcast");
  if (std::error_code ignored; !std::filesystem::exists(program, ignored)) {
    throw CLI::ValidationError(
        "--both-solutions",
        fmt::format("{} does not exist. Build it with `./run nodes`", program.string()));
  }
  if (challenge.number() == "3e") return {program, {"200"}};
  return {program, {}};
}

struct Outcome : Attempt {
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
  const bool has_solutions = outcomes.front().solution != Solution::given;
  const auto row = [&](std::string_view solution, std::vector<std::string> cells) {
    if (has_solutions) cells.emplace(cells.begin() + 1, solution);
    return cells;
  };
  terminal::Table table(row("solution", {"challenge", "nodes", "valid", "lost", "servers msgs/op",
                                         "all msgs/op", "median stable", "max stable", "verdict"}),
                        has_solutions ? 2 : 1);
  for (const auto& outcome : outcomes) {
    const auto& headline = outcome.run.headline;
    const Limits limits = outcome.has_added_faults ? Limits{} : outcome.challenge->limits;
    const bool has_values =
        outcome.challenge->options.load.workload == workbench::Workload::broadcast;
    table.add(
        row(name_of(outcome.solution),
            {std::string(outcome.challenge->name),
             fmt::format("{}", outcome.challenge->options.load.nodes.size()),
             valid_text(headline.validity), has_values ? fmt::format("{}", headline.lost) : "-",
             cell_with_limit(headline.server_messages_per_operation, limits.messages_per_operation),
             cell_with_limit(headline.all_messages_per_operation, limits.messages_per_operation),
             cell_with_limit(headline.median_stable_latency, limits.median_stable_latency),
             cell_with_limit(headline.worst_stable_latency, limits.worst_stable_latency),
             outcome.verdict()}),
        tone_of(outcome.status()));
  }
  workbench::say_to(out, "\n{}\n", table.text(terminal::screen_of(out)));
  if (std::ranges::any_of(outcomes, &Outcome::has_added_faults)) {
    print_fitted(out, "The limits do not apply under added faults. Only validity counts.\n");
  }
  for (const auto& outcome : outcomes) {
    const auto& run = outcome.run;
    workbench::say_to(out, "{}: {}\n", outcome.name(),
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
void write_json(const std::vector<Outcome>& outcomes, std::span<const Attempt> omitted,
                const std::string& path) {
  namespace json = boost::json;
  json::array list;
  const auto add = [&](const Attempt& attempt, const json::object& fields) {
    json::object entry{{"build", build_name()}, {"challenge", attempt.challenge->name}};
    if (attempt.solution != Solution::given) entry["solution"] = name_of(attempt.solution);
    entry.insert(fields.begin(), fields.end());
    list.push_back(std::move(entry));
  };
  for (const auto& outcome : outcomes) {
    add(outcome, {{"passed", outcome.passed()},
                  {"added-faults", outcome.has_added_faults},
                  {"folder", outcome.run.folder.string()},
                  {"timing", to_json(outcome.run.timing)},
                  {"results", json_of(outcome.run.results)}});
  }
  for (const Attempt& attempt : omitted) add(attempt, {{"passed", false}, {"interrupted", true}});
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
  bool has_both_solutions = false;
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
    return nodes.simulation(options, workbench::find_challenge(challenge.number())->budget);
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

  TestRun run_one(const Attempt& attempt, const workbench::SimulationOptions& options) const {
    const Challenge& challenge = *attempt.challenge;
    // The verdict and the report look up the limits by this name, and find none for the longer one.
    const std::string recorded_name =
        fmt::format("{}{}", challenge.name,
                    adds_faults(options.test.faults, challenge) ? " with added faults" : "");
    workbench::Recording with_name = recording;
    with_name.challenge = recorded_name;
    // Scripts and `bruit explain latest` want the test that has the limits, unless this one fails.
    with_name.is_latest_if_valid = !challenge.is_follow_up;
    if (simulate) {
      ProgressLine progress(attempt.name(), StatusLine::First::after_an_interval);
      return workbench::run_simulated_test(
          options, store, [&](const workbench::Progress& now) { progress.show(now); },
          &heed_interrupts(), with_name);
    }
    ProgressLine progress(attempt.name());
    with_name.on_storm = [&](const workbench::MessageGrowth::TypeCount& most,
                             std::uint64_t operations) {
      progress.print_above(fmt::format(
          "note: this test may be slow, because the nodes have already sent {} messages of the "
          "type `{}` for {}\n",
          most.count, most.type, workbench::count_of(operations, "operation")));
    };
    return workbench::run_test(
        options.test, program_for(attempt), store,
        [&](const workbench::Progress& now) { progress.show(now); }, &heed_interrupts(), with_name);
  }

  workbench::Program program_for(const Attempt& attempt) const {
    const Challenge& challenge = *attempt.challenge;
    if (attempt.solution == Solution::classic) return classic_solution_of(challenge);
    std::vector<std::string> words = arguments;
    if (!strategy.empty()) words.insert(words.begin(), {"--strategy", strategy});
    if (journal) {
      words.insert(words.begin(), {"--journal", std::string(workbench::Program::folder_word)});
    }
    if (!program.empty()) return {program, std::move(words)};
    // Only the broadcast nodes take flags.
    if (challenge.options.load.workload != workbench::Workload::broadcast) words.clear();
    words.insert(words.begin(), {"node", "--challenge", std::string(challenge.number())});
    return {platform::executable_path(), std::move(words)};
  }

  void write_junit(const std::vector<Outcome>& outcomes, bool is_cut_short) const {
    std::vector<JunitCase> cases;
    for (const Outcome& outcome : outcomes) {
      cases.push_back(junit_case(outcome.name(), outcome.run, outcome.passed()));
      if (program.empty()) cases.back().output += "This tested a built-in node, and no program of yours.\n";
    }
    if (is_cut_short) cases.push_back(junit_case_of_interrupt());
    write_text("--junit", junit_file, junit_xml("bruit challenge", cases));
  }

  void check_flags(const std::vector<const Challenge*>& chosen) const {
    const bool all_broadcast =
        std::all_of(chosen.begin(), chosen.end(), [](const Challenge* challenge) {
          return challenge->options.load.workload == workbench::Workload::broadcast;
        });
    // Our own nodes take flags only.
    if (program.empty() && !arguments.empty() && !arguments.front().starts_with('-')) {
      refuse_argument(*command, arguments.front());
    }
    if ((simulate || has_both_solutions) && !all_broadcast) {
      throw CLI::ValidationError(simulate ? "--sim" : "--both-solutions",
                                 "applies only to challenges 3a to 3e, or `all`");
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
  }

  std::vector<Attempt> attempts_at(const std::vector<const Challenge*>& chosen) const {
    std::vector<Attempt> attempts;
    for (const Challenge* challenge : chosen) {
      if (has_both_solutions) attempts.push_back({challenge, Solution::classic});
      attempts.push_back({challenge, has_both_solutions ? Solution::rounds : Solution::given});
    }
    return attempts;
  }

  // A node that sends too many messages without a fault may take very long under partitions.
  bool omits(const Attempt& attempt, const std::vector<Outcome>& outcomes) const {
    if (!attempt.challenge->is_follow_up) return false;
    const Outcome& first =
        *std::ranges::find_last(outcomes, attempt.solution, &Outcome::solution).begin();
    // --nemesis has then given the first test its partitions.
    if (flags.options(first.challenge->options).faults.has(workbench::FaultKind::partition)) {
      return true;
    }
    if (!first.passed()) {
      print_fitted(stderr, fmt::format("{}: not run, because {} has not passed\n", attempt.name(),
                                       first.challenge->name));
    }
    return !first.passed();
  }

  Outcome take(const Attempt& attempt) const {
    const workbench::SimulationOptions setup = options_of(*attempt.challenge);
    const workbench::TestOptions& options = setup.test;
    print_fitted(stderr, fmt::format("{} ({}): {}, {} operations/s, seed {}\n", attempt.name(),
                                     attempt.challenge->title,
                                     workbench::count_of(options.load.nodes.size(), "node"),
                                     options.load.rate, options.seed));
    Outcome outcome{attempt, adds_faults(options.faults, *attempt.challenge),
                    run_one(attempt, setup)};
    if (const auto& report = outcome.run.timing.virtual_time) {
      print_fitted(stderr, report->describe() + "\n");
    }
    return outcome;
  }

  int run() const {
    const std::vector<const Challenge*> chosen = workbench::series_of(name);
    check_flags(chosen);
    const std::vector<Attempt> attempts = attempts_at(chosen);
    // A missing program is said before minutes are spent on the others.
    if (!simulate) {
      for (const Attempt& attempt : attempts) static_cast<void>(program_for(attempt));
    }
    std::FILE* const out = check_outputs({{"--json", json_file}, {"--junit", junit_file}});

    std::vector<Outcome> outcomes;
    // While it judges and writes, a test goes on to its end.
    const std::atomic<bool>& interrupted = heed_interrupts();
    std::size_t begun = 0;
    for (const Attempt& attempt : attempts) {
      ++begun;
      if (omits(attempt, outcomes)) continue;
      outcomes.push_back(take(attempt));
      // Whatever stopped it would stop the others too.
      if (outcomes.back().run.early_end || interrupted) break;
    }
    print_table(outcomes, out);
    for (const Outcome& outcome : outcomes) print_findings(outcome.name(), outcome.run);
    // A test that an interrupt has ended says so itself.
    const bool is_cut_short = interrupted && !outcomes.back().run.early_end;
    const auto omitted = std::span(attempts).last(is_cut_short ? attempts.size() - begun : 0);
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
  auto* both =
      command->add_flag("--both-solutions", state->has_both_solutions,
                        "Test the classic solution and rounds, and show both in one table");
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
  both->excludes("--bin", "--sim", "--strategy", "--journal", "arguments");
  command->footer(
      "A challenge passes if the run is valid and below every limit. The message limit applies to "
      "both `servers` and `all`. Once 3d or 3e has passed, a second test adds partitions, and has "
      "no limits. See docs/broadcast/README.md.\n"
      "Exit status: 0 all passed, 1 a challenge failed, 2 interrupted, stopped by a message storm "
      "or unable to use virtual time, 254 invalid arguments, 255 a test could not be completed.");
  command->callback([state, &exit_code] { exit_code = state->run(); });
}

}  // namespace bruit::cli

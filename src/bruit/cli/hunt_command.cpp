// bruit hunt: small tests of a program, many at once, until one breaks it; then the smallest one
// that does.
#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <boost/json/serialize.hpp>
#include <chrono>
#include <filesystem>
#include <memory>
#include <optional>
#include <random>
#include <string>
#include <thread>
#include <variant>
#include <vector>

#include "bruit/cli/commands.h"
#include "bruit/cli/flags/fault_names.h"
#include "bruit/cli/flags/hunt_bounds.h"
#include "bruit/cli/flags/idle_flag.h"
#include "bruit/cli/flags/number_check.h"
#include "bruit/cli/flags/recording_flags.h"
#include "bruit/cli/flags/simulated_strategy.h"
#include "bruit/cli/flags/socket_flags.h"
#include "bruit/cli/flags/test_flags.h"
#include "bruit/cli/flags/virtual_time_check.h"
#include "bruit/cli/interrupt.h"
#include "bruit/cli/output/hunt_conclusion.h"
#include "bruit/cli/output/hunt_report.h"
#include "bruit/cli/output/junit.h"
#include "bruit/cli/output/output_file.h"
#include "bruit/cli/output/status_line.h"
#include "bruit/cli/suggestion.h"
#include "bruit/platform/files.h"
#include "bruit/platform/wait_state.h"
#include "bruit/workbench/basics/phrases.h"
#include "bruit/workbench/basics/say.h"
#include "bruit/workbench/basics/typed_text.h"
#include "bruit/workbench/engine/judge.h"
#include "bruit/workbench/history/store.h"
#include "bruit/workbench/hunt/hunt.h"
#include "bruit/workbench/options/challenge.h"
#include "bruit/workbench/runs/process_jobs.h"
#include "bruit/workbench/runs/shims.h"
#include "bruit/workbench/runs/strategy_jobs.h"
#include "bruit/workbench/runs/system_obstacles.h"
#include "bruit/workbench/runs/virtual_time_report.h"

namespace bruit::cli {
namespace {

namespace fs = std::filesystem;
using std::chrono::steady_clock;
using workbench::FaultKind;
using workbench::HuntProgress;
using workbench::HuntResult;
using workbench::say;

// Tests wait for most of their time. Guess: so many a core leave programs in Python room.
constexpr unsigned jobs_a_core = 10;
constexpr std::uint64_t most_jobs = 1000;
constexpr std::uint64_t nodes_most_allowed = 25;

// Returns the name of a kind of violation that was written in any letter case.
std::string violation_kind(const std::string& written) {
  const std::vector<std::string> names = workbench::violation_kind_names();
  std::string_view word = workbench::trim(written);
  if (word.starts_with(':')) word.remove_prefix(1);  // as in results.edn
  for (const std::string& name : names) {
    if (workbench::ascii_lower(name) == workbench::ascii_lower(word)) return name;
  }
  const std::string nearest = nearest_name(word, names);
  throw CLI::ValidationError(
      fmt::format("{} is not a kind of violation. {}", written,
                  nearest.empty() ? "A finding names its own in the line \"Kind of violation\""
                                  : fmt::format("Did you mean {}?", nearest)));
}

std::vector<std::string> single_challenges() {
  std::vector<std::string> names = workbench::series_names();
  std::erase_if(names, [](const std::string& name) { return name == "all" || name == "series"; });
  return names;
}

// store/hunt/<time>. It goes again, with the folders above that were made for it, unless it is to
// be kept.
class HuntFolder {
 public:
  explicit HuntFolder(const fs::path& store) {
    const fs::path hunts = fs::absolute(store) / "hunt";
    for (fs::path above = hunts; !fs::exists(above); above = above.parent_path()) {
      made_.push_back(above);
    }
    // Runs are known by their canonical paths, which keep_only() compares with this one.
    path_ = fs::canonical(workbench::make_timed_folder(hunts, std::chrono::system_clock::now()));
  }
  ~HuntFolder() {
    if (is_kept_) return;
    std::error_code ignored;
    fs::remove_all(path_, ignored);
    for (const fs::path& folder : made_) fs::remove(folder, ignored);  // if it is empty
  }
  HuntFolder(const HuntFolder&) = delete;
  HuntFolder& operator=(const HuntFolder&) = delete;

  const fs::path& path() const { return path_; }
  void keep() { is_kept_ = true; }

 private:
  fs::path path_;
  std::vector<fs::path> made_;  // the innermost first
  bool is_kept_ = false;
};

struct HuntCommand {
  const CLI::App* app = nullptr;
  CLI::Option_group* strategy_flags = nullptr;
  SimulatedStrategy strategy;
  std::string workload = "broadcast";
  std::string challenge;
  std::string program;
  std::vector<std::string> arguments;
  HuntBounds bounds;
  unsigned jobs = jobs_a_core * std::max(1U, std::thread::hardware_concurrency());
  std::vector<std::string> kinds;
  SocketFlags sockets;
  std::uint32_t nodes_most = 3;
  std::optional<std::uint32_t> exact_nodes;
  std::optional<std::uint64_t> seed;
  std::string models;
  bool strict = false;
  bool real_time = !platform::can_observe_waiting();
  bool skip_waiting = false;
  bool needs_virtual_time = false;
  std::vector<std::string> ignored;
  bool skips_initial_sync = false;
  std::optional<std::uint64_t> event_limit;
  bool keep_going = false;
  std::string json_file;
  std::string junit_file;
  std::string store = "store";

  int run() const {
    std::FILE* const out = check_outputs({{"--json", json_file}, {"--junit", junit_file}});
    workbench::HuntPlan plan = make_plan();
    const std::optional<std::string> obstacle = choose_time(plan);
    HuntFolder folder(store);
    const std::unique_ptr<workbench::TestJobs> running = make_jobs(plan, folder.path());
    say("{}\n", bounds.describe(plan.seed, sockets.has_server()));
    if (!hunts_strategy() && !platform::can_observe_waiting()) {
      say("note: tests run in real time, because skipping idle time needs Linux\n");
    } else if (obstacle) {
      say("note: virtual time is unavailable here ({}). Tests skip only the time in which no node "
          "has a timer, and a failure may not repeat\n",
          *obstacle);
    } else if (!hunts_strategy() && plan.virtual_time) {
      for (const auto& [cause, remedy] : workbench::system_obstacles()) {
        say("note: a failure may not repeat: {}. {}\n", cause, remedy);
      }
    }
    if (app->count("--for") > 0 &&
        workbench::is_bare_number(app->get_option("--for")->results().back())) {
      say("note: --for without a unit is in milliseconds. For a minute, write --for 60s\n");
    }
    if (const auto shim = workbench::shim_before(program)) {
      say("note: {} is a wrapper script, probably of a version manager, and starts slowly. Put the "
          "interpreter's own directory first in PATH to run more tests\n",
          shim->string());
    }
    const auto began = steady_clock::now();
    const HuntResult result = search(plan, *running);
    const HuntConclusion conclusion{.result = result,
                                    .plan = plan,
                                    .jobs = *running,
                                    .folder = folder.path(),
                                    .given = {.is_strict = strict,
                                              .wants_shrinking = bounds.wants_shrinking(),
                                              .has_program = !hunts_strategy(),
                                              .has_one_job = jobs == 1,
                                              .shrinking_bounds = bounds.shrinking_flags()}};
    if (conclusion.keeps_run()) folder.keep();
    const std::chrono::duration<double> took = steady_clock::now() - began;
    const int code = conclusion.print(out);
    if (!json_file.empty()) {
      write_text("--json", json_file, boost::json::serialize(hunt_json(result, plan)) + "\n");
    }
    if (!junit_file.empty()) write_junit(result, plan, took.count());
    return code;
  }

 private:
  // A program, or a strategy in virtual time.
  bool hunts_strategy() const { return program.empty(); }

  // Uses virtual time if it can, and returns the obstacle if it cannot.
  std::optional<std::string> choose_time(workbench::HuntPlan& plan) const {
    const auto needy = std::ranges::find_if(plan.faults, workbench::needs_virtual_time);
    if (hunts_strategy()) sockets.expect_none();
    if (hunts_strategy() || app->count("--real-time") > 0 || skip_waiting) {
      if (needy == plan.faults.end()) return std::nullopt;
      throw CLI::ValidationError(
          "--kinds", fmt::format("{} need a program in virtual time. Use --bin, without "
                                 "--real-time or --skip-waiting",
                                 is_clock_fault(*needy) ? "faults of clocks"
                                                        : workbench::names_of_faults(
                                                              {workbench::FaultHosts::sandbox})));
    }
    if (const auto flag = sockets.flag_given()) require_virtual_time(*flag);
    if (needy != plan.faults.end()) require_virtual_time("--kinds");
    if (needs_virtual_time) require_virtual_time("--virtual-time");
    std::optional<std::string> obstacle = platform::sandbox_obstacle();
    plan.virtual_time = !obstacle;
    return obstacle;
  }

  std::unique_ptr<workbench::TestJobs> make_jobs(const workbench::HuntPlan& plan,
                                                 const fs::path& folder) const {
    if (hunts_strategy()) {
      if (strategy_flags->get_option("--strategy")->count() == 0) {
        throw CLI::RequiredError("--bin PROGRAM or --strategy");
      }
      if (plan.workload != workbench::Workload::broadcast) {
        throw CLI::ValidationError("--workload",
                                   "the built-in strategies support only broadcast. To test "
                                   "another workload, use --bin PROGRAM");
      }
      for (const char* flag : {"--consistency-models", "--strict", "--real-time", "--skip-waiting",
                               "--ignore", "--no-initial-sync", "--event-limit"}) {
        if (app->count(flag) == 0) continue;
        throw IdleFlag(flag, "it applies only to programs. Add --bin, or remove the flag");
      }
      if (!arguments.empty()) throw CLI::ValidationError("--bin", missing_bin(arguments.front()));
      std::vector<std::string> flags;
      for (const CLI::Option* option : strategy_flags->get_options()) {
        for (std::string& word : words_of(*option)) flags.push_back(std::move(word));
      }
      return std::make_unique<workbench::StrategyJobs>(
          strategy.simulation({}), std::move(flags), folder,
          app->count("--jobs") > 0 ? jobs : std::max(1U, std::thread::hardware_concurrency()));
    }
    strategy.expect_none();
    const workbench::Program checked(program, arguments);
    const bool cuts_power = std::ranges::count(plan.faults, FaultKind::power_cut) > 0;
    if (cuts_power && !plan.sockets && !checked.wants_folder()) note_missing_directory();
    return std::make_unique<workbench::ProcessJobs>(
        workbench::ProcessJobOptions{.bruit = platform::executable_path(),
                                     .flags = common_flags(plan),
                                     .program = checked.path(),
                                     .arguments = checked.arguments(),
                                     .folder = folder,
                                     .width = jobs,
                                     .skips_waiting = !real_time,
                                     .has_sockets = plan.sockets,
                                     .ignored = ignored,
                                     .event_limit = event_limit,
                                     .stops_slow_tests = !bounds.is_counted()});
  }

  workbench::HuntPlan make_plan() const {
    workbench::HuntPlan plan = plan_of_cluster();
    plan.sockets = sockets.has_sockets();
    plan.has_servers = sockets.has_server();
    sockets.expect_room_for(
        std::max(plan.nodes_most, plan.long_test_nodes(workbench::long_test_sizes.back())));
    plan.has_real_threads = !bounds.is_counted();
    plan.syncs_first = !skips_initial_sync;
    plan.has_directories =
        sockets.has_server() ||
        (!hunts_strategy() && workbench::Program(program, arguments).wants_folder());
    return plan;
  }

  workbench::HuntPlan plan_of_cluster() const {
    workbench::HuntPlan plan{.workload = *workbench::parse_workload(workload),
                             .faults = {},
                             .nodes_most = exact_nodes.value_or(nodes_most),
                             // Short enough to be read aloud and typed again.
                             .seed = seed ? *seed : std::random_device{}() % 1'000'000};
    if (!challenge.empty()) {
      plan = workbench::plan_for_challenge(challenge, plan.seed);
      if (app->count("--workload") == 0 || workload == to_string(plan.workload)) return plan;
      throw CLI::ValidationError("--workload",
                                 fmt::format("challenge {} uses {}, not {}; omit -w", challenge,
                                             to_string(plan.workload), workload));
    }
    const bool may_have_virtual_time =
        !hunts_strategy() && app->count("--real-time") == 0 && !skip_waiting;
    plan.faults = kinds.empty() ? default_hunted_faults(sockets.has_server())
                                : parse_hunted_faults(kinds, may_have_virtual_time);
    plan.are_faults_requested = !kinds.empty();
    if (app->count("--node-count") > 0) plan.long_test_nodes_max = nodes_most;
    plan.has_fixed_node_count = exact_nodes.has_value();
    return plan;
  }

  std::vector<std::string> common_flags(const workbench::HuntPlan& plan) const {
    std::vector<std::string> flags = sockets.words();
    if (plan.challenge && has_transactions(plan.workload)) {
      flags.insert(flags.end(), {"--consistency-models", plan.challenge->consistency_models});
    }
    if (plan.challenge &&
        std::holds_alternative<workbench::TotalAvailability>(plan.challenge->availability)) {
      flags.insert(flags.end(), {"--availability", "total"});
    }
    if (!models.empty()) flags.insert(flags.end(), {"--consistency-models", models});
    if (strict) flags.emplace_back("--strict");
    if (!real_time) flags.emplace_back("--skip-waiting");
    return flags;
  }

  HuntResult search(const workbench::HuntPlan& plan, workbench::TestJobs& running) const {
    const auto& interrupted = heed_interrupts();
    HuntProgress progress;  // only what the limits read
    workbench::HuntLimits limits = bounds.limits(sockets.has_server(), progress);
    limits.stop = [&interrupted] { return interrupted.load(); };
    limits.keep_going = keep_going;
    StatusLine line(std::chrono::milliseconds(200), StatusLine::First::after_an_interval);
    const auto began = steady_clock::now();
    return workbench::hunt(plan, limits, running, [&](const HuntProgress& now) {
      progress.spent = now.spent;
      progress.runs = now.runs;
      if (!line.due()) return;
      const double elapsed = std::chrono::duration<double>(steady_clock::now() - began).count();
      std::string text = fmt::format("{:.0f} s, {}", elapsed, workbench::count_of(now.runs, "run"));
      if (now.has_restarted) text += " since a warm-up was added";
      if (now.failed > 0) text += fmt::format(", {} failed", now.failed);
      if (now.phase == HuntProgress::Phase::search && !now.awaited_test.empty()) {
        text += fmt::format("; running {}", now.awaited_test);
      }
      if (now.phase == HuntProgress::Phase::shrink) text += "; shrinking";
      if (now.phase == HuntProgress::Phase::count) text += "; rerunning";
      if (now.smallest && now.phase != HuntProgress::Phase::search) {
        text += ": " + in_words(*now.smallest);
      } else if (now.smallest) {
        text += "; the smallest failure has " + in_words(*now.smallest);
      }
      line.show(text);
    });
  }

  void write_junit(const HuntResult& result, const workbench::HuntPlan& plan,
                   double seconds) const {
    JunitCase test{.name = fmt::format(
                       "{} of {}", to_string(plan.workload),
                       hunts_strategy() ? strategy_flags->get_option("--strategy")->results().back()
                                        : program),
                   .seconds = seconds,
                   .outcome = JunitCase::Outcome::passed,
                   .why = {}};
    if (result.find) {
      test.outcome =
          result.find->is_doubtful ? JunitCase::Outcome::unknown : JunitCase::Outcome::failed;
      test.why = result.find->outcome.why + "\n" + describe_conditions(result.find->test) +
                 result.find->outcome.folder.string();
    } else if (result.is_inconclusive()) {
      test.outcome = JunitCase::Outcome::unknown;
      test.why = describe_doubt(result);
    }
    write_text("--junit", junit_file, junit_xml("bruit hunt", {&test, 1}));
  }
};

}  // namespace

void add_hunt_command(CLI::App& app, int& exit_code) {
  auto* command = app.add_subcommand(
      "hunt",
      "Search for a bug in a node program with random tests, and shrink the test that fails");
  const auto state = std::make_shared<HuntCommand>();
  state->app = command;
  command->add_option("-w,--workload", state->workload, "Run this workload")
      ->check(CLI::IsMember(workbench::workload_list()), "")
      ->capture_default_str();
  command
      ->add_option("--bin", state->program, "Test this program, which speaks Maelstrom's protocol")
      ->type_name("PROGRAM");
  state->bounds.add_to(*command);
  command
      ->add_option("--jobs", state->jobs,
                   "Run at most N tests at once, and fewer while the machine is busy. The "
                   "occasional test in real time runs beside them. Default: ten per core, or one "
                   "per core with --strategy")
      ->check(whole_number(1, most_jobs));
  command->add_option("--kinds", state->kinds, hunted_faults_help())
      ->delimiter(',')
      ->type_name("KINDS");
  command
      ->add_option("--node-count", state->nodes_most,
                   "Use at most N nodes in a test. Default: 3, and 5 in long tests")
      ->check(whole_number(1, nodes_most_allowed));
  command
      ->add_option("--exact-node-count", state->exact_nodes,
                   "Use exactly N nodes in every test, also while shrinking")
      ->check(whole_number(1, nodes_most_allowed))
      ->excludes("--node-count");
  command->add_option("--seed", state->seed, "Seed the generation of tests. Default: a random seed")
      ->check(whole_number());
  command
      ->add_option("--consistency-models", state->models,
                   "Check transactions against these models, separated by commas (txn-*)")
      ->check(check_models, "");
  command
      ->add_option("--challenge", state->challenge,
                   "Search only within this challenge: its workload, nodes, clients, latency, "
                   "consistency model and faults")
      ->type_name("NAME")
      ->transform(CLI::IsMember(single_challenges(), CLI::ignore_case))
      ->excludes("--kinds", "--node-count", "--exact-node-count", "--consistency-models");
  command->add_flag("--strict", state->strict,
                    "Treat protocol violations as failures instead of warnings");
  command
      ->add_option("--ignore", state->ignored,
                   "Count the tests that have only these kinds of violation, and search on. "
                   "Separate the kinds by commas, as in lost-value,G2-item")
      ->delimiter(',')
      ->allow_extra_args(false)
      ->transform(violation_kind, "")
      ->type_name("KINDS");
  command->add_flag("--no-initial-sync", state->skips_initial_sync,
                    "Let a power cut also undo what the nodes wrote before the load");
  command
      ->add_option(
          "--event-limit", state->event_limit,
          "Stop a test that has more than N events, such as messages and timers, within 10 s of "
          "virtual time. Default: a limit that grows with its nodes and operations")
      ->check(whole_number(1));
  command->add_flag("--real-time", state->real_time,
                    "Run every test in real time, without virtual time and without skipping");
  command
      ->add_flag("--skip-waiting", state->skip_waiting,
                 "Run every test with real threads, and skip the time in which all nodes wait for "
                 "messages. This is the default where virtual time is unavailable")
      ->excludes("--real-time");
  command
      ->add_flag("--virtual-time", state->needs_virtual_time,
                 "Insist on virtual time, which is the default")
      ->excludes("--real-time", "--skip-waiting");
  state->sockets.add_to(*command, {"--real-time", "--skip-waiting"});
  command->add_flag("--keep-going", state->keep_going,
                    "Search for the whole time, then shrink the smallest failing test");
  command->add_option("--json", state->json_file, "Write the result as JSON (- for stdout)")
      ->type_name("FILE");
  command->add_option("--junit", state->junit_file, "Write a JUnit XML report (- for stdout)")
      ->type_name("FILE");
  state->strategy_flags =
      command->add_option_group("Instead of --bin", "Test a built-in strategy in virtual time");
  state->strategy.add_to(*state->strategy_flags);
  add_store_option(*command, state->store);
  command->add_option("arguments", state->arguments,
                      "Pass these arguments to the node program. {node} becomes a new directory "
                      "for each node and test");
  command->footer(
      "A failing test is kept in store/hunt/<time>/. See docs/workbench/hunt.md.\n"
      "Exit status: 0 nothing found, 1 failure found, 2 inconclusive or interrupted, 254 invalid "
      "arguments, 255 the tests could not be run.");
  command->callback([state, &exit_code] { exit_code = state->run(); });
}

}  // namespace bruit::cli

#include "bruit/cli/hunt/hunt_setup.h"

#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <chrono>
#include <functional>
#include <random>
#include <thread>
#include <utility>

#include "bruit/application/file/application_file.h"
#include "bruit/basics/phrases.h"
#include "bruit/cli/application_flags.h"
#include "bruit/cli/flags/complete_flags.h"
#include "bruit/cli/flags/fault_names.h"
#include "bruit/cli/flags/flag_errors.h"
#include "bruit/cli/flags/socket_flags.h"
#include "bruit/cli/flags/test_flags.h"
#include "bruit/cli/hints/stray_argument.h"
#include "bruit/cli/hunt/finding_layout.h"
#include "bruit/cli/hunt/ignore_flag.h"
#include "bruit/cli/hunt/program_hash.h"
#include "bruit/cli/hunt/search_pace.h"
#include "bruit/cli/interrupt.h"
#include "bruit/cli/output/build_name.h"
#include "bruit/cli/output/command_line.h"
#include "bruit/cli/output/search/round_report.h"
#include "bruit/cli/output/status_line.h"
#include "bruit/platform/wait_state.h"
#include "bruit/sandbox/sandbox.h"
#include "bruit/search/jobs/process_jobs.h"
#include "bruit/search/jobs/strategy_jobs.h"
#include "bruit/search/planning/planning.h"
#include "bruit/search/subjects/application_subject.h"
#include "bruit/terminal/flags/idle_flag.h"
#include "bruit/terminal/flags/number_check.h"
#include "bruit/terminal/screen.h"
#include "bruit/text/typed_text.h"
#include "bruit/workbench/faults/disk_faults.h"
#include "bruit/workbench/judge/judge.h"
#include "bruit/workbench/runs/shims.h"
#include "bruit/workbench/runs/system_obstacles.h"
#include "bruit/workbench/workloads/challenge.h"

namespace bruit::cli {
namespace {

namespace fs = std::filesystem;
using std::chrono::steady_clock;
using workbench::FaultKind;
using workbench::HuntProgress;
using workbench::HuntResult;
using workbench::SavedFinding;

// Tests wait for most of their time. Guess: so many a core leave programs in Python room.
constexpr unsigned jobs_a_core = 10;
constexpr std::uint64_t nodes_most_allowed = 25;

std::vector<std::string> single_challenges() {
  std::vector<std::string> names = workbench::series_names();
  std::erase_if(names, [](const std::string& name) { return name == "all" || name == "series"; });
  return names;
}

// The end of the progress line.
std::string describe_activity(const HuntProgress& now, bool is_of_application) {
  std::string text;
  if (now.has_restarted) text += " since a warm-up was added";
  if (now.failed > 0) text += fmt::format(", {} failed", now.failed);
  if (now.phase == HuntProgress::Phase::search && !now.awaited_test.empty()) {
    text += fmt::format("; running {}", now.awaited_test);
  }
  if (now.phase == HuntProgress::Phase::search) text += describe_doubts_of_round(now);
  if (now.phase == HuntProgress::Phase::shrink) text += "; shrinking";
  if (now.phase == HuntProgress::Phase::count) text += "; rerunning";
  if (now.smallest && !is_of_application) {
    text += now.phase == HuntProgress::Phase::search ? "; the smallest failure has " : ": ";
    text += in_words(*now.smallest);
  }
  return text;
}

// Shrinking and reruns can take longer than the search.
std::string describe_news(const HuntProgress& progress) {
  const terminal::Screen screen = terminal::screen_of(stderr);
  if (progress.examined.empty()) {
    return terminal::fitted(
        "that failure did not recur with the full time to recover, so the search continues\n",
        screen);
  }
  return terminal::with_verdict(
      fmt::format("found a failure, examining it: {}\n", headline_in(progress.examined)),
      terminal::Tone::strong, screen);
}

}  // namespace

HuntSetup::HuntSetup(CLI::App& command)
    : app_(&command), jobs_(jobs_a_core * std::max(1U, std::thread::hardware_concurrency())) {
  command.add_option("-w,--workload", workload_, "Run this workload")
      ->check(CLI::IsMember(workbench::workload_list()), "")
      ->capture_default_str();
  command
      .add_option("--bin", request_.program, "Test this program, which speaks Maelstrom's protocol")
      ->type_name("PROGRAM");
  add_application_option(command, application_file_,
                         ". Default: ./bruit.toml, if nothing else is named");
  bounds_.add_to(command);
  command
      .add_option("--jobs", jobs_,
                  "Run at most N tests at once, and fewer while the machine is busy. The "
                  "occasional test in real time runs beside them. Default: ten per core, or one "
                  "per core with --strategy")
      ->check(whole_number(1, hunt_jobs_max));
  command.add_option("--kinds,--faults", request_.kind_words, hunted_faults_help())
      ->delimiter(',')
      ->type_name("KINDS:" + hunted_faults_choices());
  command
      .add_option("--node-count", request_.nodes_max,
                  "Use at most N nodes in a test. Default: 3, and 5 in long tests")
      ->check(whole_number(1, nodes_most_allowed));
  command
      .add_option("--exact-node-count", request_.exact_nodes,
                  "Use exactly N nodes in every test, also while shrinking")
      ->check(whole_number(1, nodes_most_allowed))
      ->excludes("--node-count");
  command.add_option("--seed", seed_, "Seed the generation of tests. Default: a random seed")
      ->check(whole_number());
  command
      .add_option("--consistency-models", request_.consistency_models,
                  "Check transactions against these models, separated by commas (txn-*)")
      ->check(check_models, "");
  command
      .add_option("--challenge", request_.challenge,
                  "Search only within this challenge: its workload, nodes, clients, consistency "
                  "model and faults, and its latency, or up to 50 ms if it has none. 3d and 3e "
                  "begin with three nodes")
      ->type_name("NAME")
      ->transform(CLI::IsMember(single_challenges(), CLI::ignore_case))
      ->excludes("--kinds", "--node-count", "--exact-node-count", "--consistency-models");
  command.add_flag("--strict", request_.strict,
                   "Treat protocol violations as failures instead of warnings");
  command
      .add_option("--fail-on", request_.fails_on,
                  "Treat warnings of these kinds as failures, separated by commas, such as "
                  "load-failed. --strict does so for all kinds but check-repeated")
      ->delimiter(',')
      ->allow_extra_args(false)
      ->check(CLI::IsMember(workbench::warning_kind_names()), "")
      ->type_name("KINDS");
  add_complete_flags(command, request_.complete);
  add_ignore_option(command, ignored_);
  command.add_flag("--no-initial-sync", request_.skips_initial_sync,
                   "Let a power cut also undo what the nodes wrote before the load");
  command
      .add_option(
          "--event-limit", request_.event_limit,
          "Stop a test that has more than N events, such as messages and timers, within 10 s of "
          "virtual time. Default: a limit that grows with its nodes and operations")
      ->check(whole_number(1));
  command.add_flag("--real-time", real_time_,
                   "Run every test in real time, without virtual time and without skipping");
  command
      .add_flag("--skip-waiting", skip_waiting_,
                "Run every test with real threads, and skip the time in which all nodes wait for "
                "messages. This is the default where virtual time is unavailable")
      ->excludes("--real-time");
  command
      .add_flag("--virtual-time", needs_virtual_time_,
                "Run every test in virtual time, or refuse to start. By default, a few tests "
                "of a node program have real threads")
      ->excludes("--real-time", "--skip-waiting");
  add_socket_flags(command, request_.sandbox, {"--real-time", "--skip-waiting"});
  command.add_flag("--keep-going", keep_going_,
                   "Search for the whole time, then shrink the smallest failing test, and save a "
                   "finding for each other failure");
  add_warm_start_flag(command, starts_cold_);
  strategy_flags_ = command.add_option_group("Instead of --bin", "Simulate a built-in strategy");
  strategy_.add_to(*strategy_flags_);
  command.add_option("arguments", request_.arguments,
                     "Pass these arguments to the node program. {node} becomes a new directory "
                     "for each node and test");
}

void HuntSetup::read_subject() {
  const bool names_other = !request_.program.empty() || request_.sandbox.has_server() ||
                           !request_.challenge.empty() || app_->count("--workload") > 0 ||
                           strategy_flags_->count_all() > 0;
  if (application_file_.empty()) {
    if (request_.program.empty() && !request_.sandbox.has_server() && !request_.arguments.empty()) {
      refuse_argument(*app_, request_.arguments.front());
    }
    if (request_.complete && !request_.consistency_models.empty())
      expect_models_with_rules(request_.consistency_models);
    if (names_other) return;
    if (!select_usual_application(*app_, application_file_)) refuse_missing_subject(false);
  }
  expect_only_flags_of_applications(
      *app_, {"--seed",         "--for",        "--tests",           "--shrink-for",
              "--shrink-tests", "--jobs",       "--kinds",           "--strict",
              "--fail-on",      "--ignore",     "--no-initial-sync", "--event-limit",
              "--virtual-time", "--sockets",    "--subnet",          "--check-repeat",
              "--date",         "--keep-going", "--no-warm-starts",  "--shard",
              "--parts",        "--json",       "--junit",           "--store",
              "--keep-payloads"});
  request_.application = std::make_shared<const workbench::Application>(
      application::read_application(application_file_));
  bounds_.use_rounds();
  if (date()) return;
  // All tests get one date, and so does the finding.
  request_.sandbox.date = request_.application->date.value_or(workbench::next_whole_hour());
}

void HuntSetup::ignore_too(const std::set<std::string>& identities) {
  ignored_.words.append_range(identities);
}

SavedFinding::Subject HuntSetup::subject() const {
  if (request_.application) return SavedFinding::Subject::application;
  if (hunts_strategy()) return SavedFinding::Subject::strategy;
  return request_.sandbox.has_server() ? SavedFinding::Subject::server
                                       : SavedFinding::Subject::program;
}

std::string HuntSetup::subject_name() const {
  if (request_.application) return application_file_;
  return hunts_strategy() ? strategy_flags_->get_option("--strategy")->results().back()
                          : request_.program;
}

std::vector<std::string> HuntSetup::subject_words() const {
  return words_of_subject(*app_, *strategy_flags_, request_.arguments);
}

std::string HuntSetup::program_hash() const {
  if (request_.application) return hash_of_application(*request_.application);
  if (hunts_strategy()) return hash_of_program(subject_words());
  return hash_of_program(workbench::Program(request_.program, request_.arguments),
                         request_.sandbox.server);
}

// A finding calls a test `usual` only if it skips waiting, which a test of a strategy always does.
SavedFinding HuntSetup::finding_of(const workbench::HuntFind& find, const workbench::HuntPlan& plan,
                                   const HuntProgress& progress) const {
  SavedFinding finding{
      .version = std::string(build_name()),
      .subject = subject(),
      .program = program_hash(),
      .files = progress.rounds.files,
      .search = search_words(),
      .search_seed = plan.seed,
      .found_after = std::max<std::uint64_t>(1, find.found_after),
      .time_scale = progress.time_scale ? progress.time_scale->unit : workbench::time_scale_min,
      .original = find.original,
      .original_fails = find.original_fails};
  finding.set_failure(find.test, find.outcome);
  for (workbench::HuntCase* test : {&finding.test, &finding.original}) {
    if (test->time == workbench::HuntTime::usual && !request_.skips_waiting() &&
        !hunts_strategy()) {
      test->time = workbench::HuntTime::real_threads;
    }
  }
  return finding;
}

HuntFlagsGiven HuntSetup::given() const {
  return {.is_strict = request_.strict,
          .wants_shrinking = bounds_.wants_shrinking(),
          .has_program = !hunts_strategy(),
          .has_one_job = jobs_ == 1,
          .shrinking_bounds = bounds_.shrinking_flags()};
}

void HuntSetup::limit_default_jobs(unsigned jobs) {
  if (app_->count("--jobs") == 0) jobs_ = jobs;
}

std::string HuntSetup::describe_bounds(const workbench::HuntPlan& plan) const {
  return bounds_.describe(plan.seed, request_.sandbox.has_server());
}

void HuntSetup::print_notes(const workbench::HuntPlan& plan,
                            const std::optional<std::string>& obstacle) const {
  if (!hunts_strategy() && !platform::can_observe_waiting()) {
    terminal::warn("note: tests run in real time, because skipping idle time needs Linux\n");
  } else if (obstacle) {
    terminal::warn(
        "note: virtual time is unavailable here ({}). Tests skip only the time in which no node "
        "has a timer, and a failure may not repeat. Run `bruit doctor` for the remedy\n",
        *obstacle);
  } else if (!hunts_strategy() && plan.virtual_time) {
    for (const auto& [cause, remedy] : workbench::system_obstacles()) {
      terminal::warn("note: a failure may not repeat: {}. {}\n", cause, remedy);
    }
  }
  if (app_->count("--for") > 0 && is_bare_number(app_->get_option("--for")->results().back())) {
    terminal::warn(
        "note: --for without a unit is in milliseconds. For a minute, write --for 60s\n");
  }
  if (const auto shim =
          request_.application ? std::nullopt : workbench::shim_before(request_.program)) {
    terminal::warn(
        "note: {} is a wrapper script, probably of a version manager, and starts slowly. Put the "
        "interpreter's own directory first in PATH to run more tests\n",
        shim->string());
  }
}

std::optional<std::string> HuntSetup::choose_time(workbench::HuntPlan& plan) const {
  if (hunts_strategy()) expect_no_socket_flags(request_.sandbox);
  std::optional<std::string> obstacle;
  if (request_.allows_virtual_time()) obstacle = sandbox::sandbox_obstacle();
  with_flag_errors([&] { workbench::choose_time(request_, obstacle, plan); });
  require_private_files(request_.application.get(), request_.sandbox);
  return obstacle;
}

workbench::ProgramSettings HuntSetup::program_settings(const workbench::HuntPlan& plan) const {
  workbench::ProgramSettings settings = settings_of(request_, plan);
  if (request_.application) return settings;
  // The tests run in another directory.
  const workbench::Program checked(request_.program, request_.arguments);
  settings.path = checked.path();
  settings.arguments = checked.arguments();
  return settings;
}

std::unique_ptr<workbench::TestJobs> HuntSetup::make_jobs(const workbench::HuntPlan& plan,
                                                          const fs::path& folder) const {
  if (hunts_strategy()) {
    if (strategy_flags_->get_option("--strategy")->count() == 0) {
      throw CLI::RequiredError("--bin PROGRAM, --app FILE or --strategy");
    }
    if (plan.workload != workbench::Workload::broadcast) {
      throw CLI::ValidationError("--workload",
                                 "the built-in strategies support only broadcast. To test "
                                 "another workload, use --bin PROGRAM");
    }
    for (const char* flag :
         {"--consistency-models", "--strict", "--real-time", "--skip-waiting", "--ignore",
          "--fail-on", "--no-initial-sync", "--event-limit", "--no-complete"}) {
      if (app_->count(flag) == 0) continue;
      throw IdleFlag(flag, "it applies only to programs. Add --bin, or remove the flag");
    }
    return std::make_unique<workbench::StrategyJobs>(
        strategy_.simulation({}), subject_words(), folder,
        app_->count("--jobs") > 0
            ? jobs_
            : std::min(jobs_, std::max(1U, std::thread::hardware_concurrency())));
  }
  strategy_.expect_none();
  const workbench::Program checked(request_.application ? "/bin/sh" : request_.program,
                                   request_.arguments);
  const bool cuts_power = plan.allows(FaultKind::power_cut) ||
                          std::ranges::any_of(plan.faults, workbench::is_disk_kind);
  if (cuts_power && !plan.sockets && !checked.wants_folder()) note_missing_directory();
  return std::make_unique<workbench::ProcessJobs>(
      workbench::ProcessJobOptions{.settings = program_settings(plan),
                                   .folder = folder,
                                   .width = jobs_,
                                   .stops_slow_tests = !bounds_.is_counted(),
                                   .has_warm_starts = has_warm_starts()});
}

void HuntSetup::complete_request() {
  // A random seed is short enough to be read aloud and typed again.
  constexpr std::uint64_t random_seeds = 1'000'000;
  using Time = workbench::SearchRequest::Time;
  request_.seed = seed_ ? *seed_ : std::random_device{}() % random_seeds;
  if (app_->count("--workload") > 0) request_.workload = workbench::parse_workload(workload_);
  request_.ignored = ignored_.words;
  const auto& words =
      request_.are_kinds_from_file() ? request_.application->kinds : request_.kind_words;
  if (!words.empty()) request_.kinds = parse_hunted_faults(words);
  if (real_time_) request_.time = Time::real_time;
  if (skip_waiting_) request_.time = Time::skip_waiting;
  if (needs_virtual_time_) request_.time = Time::virtual_time;
  request_.can_skip_waiting = platform::can_observe_waiting();
  request_.is_counted = bounds_.is_counted();
  request_.has_node_directories =
      !request_.program.empty() && !request_.sandbox.has_server() &&
      workbench::Program(request_.program, request_.arguments).wants_folder();
}

workbench::HuntPlan HuntSetup::make_plan() {
  complete_request();
  return with_flag_errors([this] { return plan_search(request_); });
}

HuntResult HuntSetup::search(const workbench::HuntPlan& plan, workbench::TestJobs& running,
                             std::string_view label) {
  const auto& interrupted = heed_interrupts();
  HuntProgress progress;  // only what the limits read, and what was announced
  workbench::HuntLimits limits = bounds_.limits(request_.sandbox.has_server(), progress);
  limits.stop = [&interrupted] { return interrupted.load(); };
  limits.keep_going = keep_going_;
  limits.policy = policy();
  limits.counts_other_seeds = true;
  deadline_ = limits.deadline;
  StatusLine line(std::chrono::milliseconds(200), StatusLine::First::after_an_interval);
  const auto began = steady_clock::now();
  SearchPace pace(std::min(jobs_, std::max(1U, std::thread::hardware_concurrency())),
                  has_warm_starts());
  return workbench::hunt(plan, limits, running, [&](const HuntProgress& now) {
    progress.spent = now.spent;
    const double elapsed = std::chrono::duration<double>(steady_clock::now() - began).count();
    if (std::exchange(progress.runs, now.runs) != now.runs) pace.note(now.runs, elapsed);
    if (progress.examined != now.examined) {
      progress.examined = now.examined;
      if (label.empty()) line.print_above(describe_news(now));
    }
    if (!line.due()) return;
    std::string text =
        fmt::format("{}{:.0f} s, {}", label, elapsed, workbench::count_of(now.runs, "run"));
    if (label.empty())
      text += describe_pace_of_round(now, limits.ends_after_round, pace.seconds_per_test());
    line.show(text + describe_activity(now, request_.application != nullptr));
  });
}

void HuntSetup::await_late_check(workbench::HuntFind& find, workbench::TestJobs& running) const {
  workbench::HuntLimits limits;
  limits.stop = [&interrupted = heed_interrupts()] { return interrupted.load(); };
  limits.deadline = deadline_;
  StatusLine line(std::chrono::milliseconds(200), StatusLine::First::after_an_interval);
  const auto began = steady_clock::now();
  const std::function<void(const HuntProgress&)> show = [&](const HuntProgress& /*progress*/) {
    if (!line.due()) return;
    const std::chrono::duration<double> waited = steady_clock::now() - began;
    line.show(fmt::format("{:.0f} s, trying whether the check passes later", waited.count()));
  };
  workbench::Trials trials(limits, running, show);
  find.late_check = workbench::wait_for_check(trials, find.test, find.outcome);
}

std::vector<std::string> words_of_subject(const CLI::App& command, const CLI::App& strategy_flags,
                                          std::span<const std::string> arguments) {
  std::vector<const CLI::Option*> options = strategy_flags.get_options();
  options.insert(options.end(),
                 {command.get_option("--app"), command.get_option("--server"),
                  command.get_option("--shared-files"), command.get_option("--bin")});
  std::vector<std::string> words;
  for (const CLI::Option* option : options) {
    for (std::string& word : words_of(*option)) words.push_back(std::move(word));
  }
  if (!arguments.empty()) words.emplace_back("--");
  words.append_range(arguments);
  return words;
}

}  // namespace bruit::cli

#include "bruit/cli/hunt/hunt_setup.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <chrono>
#include <functional>
#include <random>
#include <thread>
#include <utility>
#include <variant>

#include "bruit/application/file/application_file.h"
#include "bruit/cli/application_flags.h"
#include "bruit/cli/flags/complete_flags.h"
#include "bruit/cli/flags/fault_names.h"
#include "bruit/cli/flags/test_flags.h"
#include "bruit/cli/flags/virtual_time_check.h"
#include "bruit/cli/hints/stray_argument.h"
#include "bruit/cli/hunt/finding_layout.h"
#include "bruit/cli/hunt/ignore_flag.h"
#include "bruit/cli/hunt/program_hash.h"
#include "bruit/cli/interrupt.h"
#include "bruit/cli/output/build_name.h"
#include "bruit/cli/output/command_line.h"
#include "bruit/cli/output/search/round_report.h"
#include "bruit/cli/output/status_line.h"
#include "bruit/flag_parsers/idle_flag.h"
#include "bruit/flag_parsers/number_check.h"
#include "bruit/platform/wait_state.h"
#include "bruit/terminal/screen.h"
#include "bruit/workbench/basics/phrases.h"
#include "bruit/workbench/basics/typed_text.h"
#include "bruit/workbench/faults/disk_faults.h"
#include "bruit/workbench/findings/case_flags.h"
#include "bruit/workbench/judge/judge.h"
#include "bruit/workbench/runs/process_jobs.h"
#include "bruit/workbench/runs/shims.h"
#include "bruit/workbench/runs/strategy_jobs.h"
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
    : app_(&command),
      jobs_(jobs_a_core * std::max(1U, std::thread::hardware_concurrency())),
      real_time_(!platform::can_observe_waiting()) {
  command.add_option("-w,--workload", workload_, "Run this workload")
      ->check(CLI::IsMember(workbench::workload_list()), "")
      ->capture_default_str();
  command.add_option("--bin", program_, "Test this program, which speaks Maelstrom's protocol")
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
  command.add_option("--kinds,--faults", kinds_, hunted_faults_help())
      ->delimiter(',')
      ->type_name("KINDS:" + hunted_faults_choices());
  command
      .add_option("--node-count", nodes_most_,
                  "Use at most N nodes in a test. Default: 3, and 5 in long tests")
      ->check(whole_number(1, nodes_most_allowed));
  command
      .add_option("--exact-node-count", exact_nodes_,
                  "Use exactly N nodes in every test, also while shrinking")
      ->check(whole_number(1, nodes_most_allowed))
      ->excludes("--node-count");
  command.add_option("--seed", seed_, "Seed the generation of tests. Default: a random seed")
      ->check(whole_number());
  command
      .add_option("--consistency-models", models_,
                  "Check transactions against these models, separated by commas (txn-*)")
      ->check(check_models, "");
  command
      .add_option("--challenge", challenge_,
                  "Search only within this challenge: its workload, nodes, clients, consistency "
                  "model and faults, and its latency, or up to 50 ms if it has none")
      ->type_name("NAME")
      ->transform(CLI::IsMember(single_challenges(), CLI::ignore_case))
      ->excludes("--kinds", "--node-count", "--exact-node-count", "--consistency-models");
  command.add_flag("--strict", strict_,
                   "Treat protocol violations as failures instead of warnings");
  command
      .add_option("--fail-on", fails_on_,
                  "Treat warnings of these kinds as failures, separated by commas, such as "
                  "load-failed. --strict does so for all kinds but check-repeated")
      ->delimiter(',')
      ->allow_extra_args(false)
      ->check(CLI::IsMember(workbench::warning_kind_names()), "")
      ->type_name("KINDS");
  add_complete_flags(command, complete_);
  add_ignore_option(command, ignored_);
  command.add_flag("--no-initial-sync", skips_initial_sync_,
                   "Let a power cut also undo what the nodes wrote before the load");
  command
      .add_option(
          "--event-limit", event_limit_,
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
  sockets_.add_to(command, {"--real-time", "--skip-waiting"});
  command.add_flag("--keep-going", keep_going_,
                   "Search for the whole time, then shrink the smallest failing test, and save a "
                   "finding for each other failure");
  add_warm_start_flag(command, starts_cold_);
  strategy_flags_ = command.add_option_group("Instead of --bin", "Simulate a built-in strategy");
  strategy_.add_to(*strategy_flags_);
  command.add_option("arguments", arguments_,
                     "Pass these arguments to the node program. {node} becomes a new directory "
                     "for each node and test");
}

void HuntSetup::read_subject() {
  const bool names_other = !program_.empty() || sockets_.has_server() || !challenge_.empty() ||
                           app_->count("--workload") > 0 || strategy_flags_->count_all() > 0;
  if (application_file_.empty()) {
    if (program_.empty() && !sockets_.has_server() && !arguments_.empty()) {
      refuse_argument(*app_, arguments_.front());
    }
    // The finding must record the default of another name, which its replay may not have.
    if (!program_.empty() && !complete_) app_->get_option("--no-complete")->add_result("true");
    if (complete_ && !models_.empty()) expect_models_with_rules(models_);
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
  application_ = std::make_shared<const workbench::Application>(
      application::read_application(application_file_));
  bounds_.use_rounds();
  if (date()) return;
  // All tests get one date, and so does the finding.
  sockets_.set_date(application_->date.value_or(workbench::next_whole_hour()));
  app_->get_option("--date")->add_result(workbench::format_date(*date()));
}

// A finding and a part record the option's results, and so need no file.
void HuntSetup::ignore_too(const std::set<std::string>& identities) {
  ignored_.words.insert(ignored_.words.end(), identities.begin(), identities.end());
  CLI::Option* const option = app_->get_option("--ignore");
  option->clear();
  option->add_result(fmt::to_string(fmt::join(ignored_.words, ",")));
}

SavedFinding::Subject HuntSetup::subject() const {
  if (application_) return SavedFinding::Subject::application;
  if (hunts_strategy()) return SavedFinding::Subject::strategy;
  return sockets_.has_server() ? SavedFinding::Subject::server : SavedFinding::Subject::program;
}

std::string HuntSetup::subject_name() const {
  if (application_) return application_file_;
  return hunts_strategy() ? strategy_flags_->get_option("--strategy")->results().back() : program_;
}

std::vector<std::string> HuntSetup::subject_words() const {
  return words_of_subject(*app_, *strategy_flags_, arguments_);
}

std::string HuntSetup::program_hash() const {
  if (application_) return hash_of_application(*application_);
  if (hunts_strategy()) return hash_of_program(subject_words());
  return hash_of_program(workbench::Program(program_, arguments_), sockets_.server());
}

std::vector<std::string> HuntSetup::search_words() const {
  std::vector<std::string> words;
  for (const workbench::SearchFlag& flag : workbench::search_flags) {
    for (std::string& word : words_of(*app_->get_option(std::string(flag.name)))) {
      std::erase_if(word, [](char c) { return c == ' ' || c == '\t' || c == '\r' || c == '\n'; });
      words.push_back(std::move(word));
    }
  }
  return words;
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
    if (test->time == workbench::HuntTime::usual && real_time_ && !hunts_strategy()) {
      test->time = workbench::HuntTime::real_threads;
    }
  }
  return finding;
}

HuntFlagsGiven HuntSetup::given() const {
  return {.is_strict = strict_,
          .wants_shrinking = bounds_.wants_shrinking(),
          .has_program = !hunts_strategy(),
          .has_one_job = jobs_ == 1,
          .shrinking_bounds = bounds_.shrinking_flags()};
}

void HuntSetup::limit_default_jobs(unsigned jobs) {
  if (app_->count("--jobs") == 0) jobs_ = jobs;
}

std::string HuntSetup::describe_bounds(const workbench::HuntPlan& plan) const {
  return bounds_.describe(plan.seed, sockets_.has_server());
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
  if (app_->count("--for") > 0 &&
      workbench::is_bare_number(app_->get_option("--for")->results().back())) {
    terminal::warn(
        "note: --for without a unit is in milliseconds. For a minute, write --for 60s\n");
  }
  if (const auto shim = application_ ? std::nullopt : workbench::shim_before(program_)) {
    terminal::warn(
        "note: {} is a wrapper script, probably of a version manager, and starts slowly. Put the "
        "interpreter's own directory first in PATH to run more tests\n",
        shim->string());
  }
}

std::optional<std::string> HuntSetup::choose_time(workbench::HuntPlan& plan) const {
  const auto needy = std::ranges::find_if(plan.faults, workbench::needs_virtual_time);
  if (hunts_strategy()) sockets_.expect_none();
  if (hunts_strategy() || app_->count("--real-time") > 0 || skip_waiting_) {
    if (needy == plan.faults.end()) return std::nullopt;
    throw CLI::ValidationError(
        "--kinds", fmt::format("{} need a program in virtual time. Use --bin, without "
                               "--real-time or --skip-waiting",
                               is_clock_fault(*needy)
                                   ? "clock faults"
                                   : workbench::names_of_faults({workbench::FaultHosts::sandbox})));
  }
  if (application_) require_virtual_time("--app");
  if (const auto flag = sockets_.flag_given()) require_virtual_time(*flag);
  require_private_files(application_.get(), sockets_);
  if (needy != plan.faults.end()) require_virtual_time("--kinds");
  if (needs_virtual_time_) require_virtual_time("--virtual-time");
  std::optional<std::string> obstacle = sandbox::sandbox_obstacle();
  plan.virtual_time = !obstacle;
  return obstacle;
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
  const workbench::Program checked(application_ ? "/bin/sh" : program_, arguments_);
  const bool cuts_power = plan.allows(FaultKind::power_cut) ||
                          std::ranges::any_of(plan.faults, workbench::is_disk_kind);
  if (cuts_power && !plan.sockets && !checked.wants_folder()) note_missing_directory();
  return std::make_unique<workbench::ProcessJobs>(
      workbench::ProcessJobOptions{.flags = common_flags(plan),
                                   .program = application_ ? application_->file : checked.path(),
                                   .arguments = checked.arguments(),
                                   .folder = folder,
                                   .width = jobs_,
                                   .skips_waiting = !real_time_,
                                   .has_sockets = plan.sockets,
                                   .event_limit = event_limit_,
                                   .stops_slow_tests = !bounds_.is_counted(),
                                   .has_warm_starts = application_ && !starts_cold_});
}

workbench::HuntPlan HuntSetup::make_plan() const {
  if (application_) return plan_of_application();
  workbench::HuntPlan plan = plan_of_cluster();
  plan.sockets = sockets_.has_sockets();
  plan.has_servers = sockets_.has_server();
  sockets_.expect_room_for(
      std::max(plan.nodes_most, plan.long_test_nodes(workbench::long_test_sizes.back())));
  // Real threads would run at the real date.
  plan.has_real_threads = !bounds_.is_counted() && !date() && !needs_virtual_time_;
  plan.syncs_first = !skips_initial_sync_;
  plan.event_limit = event_limit_;
  plan.has_directories =
      sockets_.has_server() ||
      (!hunts_strategy() && workbench::Program(program_, arguments_).wants_folder());
  return plan;
}

// A random one is short enough to be read aloud and typed again.
std::uint64_t HuntSetup::chosen_seed() const {
  constexpr std::uint64_t random_seeds = 1'000'000;
  return seed_ ? *seed_ : std::random_device{}() % random_seeds;
}

workbench::HuntPlan HuntSetup::plan_of_application() const {
  sockets_.expect_room_for(application_->hosts.size());
  std::vector kinds{FaultKind::kill, FaultKind::stop, FaultKind::pause, FaultKind::partition};
  if (application_->is_command()) kinds = workbench::hunted_kinds();
  const std::vector<std::string>& words = kinds_.empty() ? application_->kinds : kinds_;
  if (!words.empty()) kinds = parse_hunted_faults(words, /*has_virtual_time=*/true);
  const bool wants_all =
      words.empty() || std::ranges::count(words, "all", with_standard_fault_name) > 0;
  for (const FaultKind kind : workbench::hunted_kinds()) {
    const bool is_added = wants_all && needs_sockets(kind);
    if (is_added && std::ranges::count(kinds, kind) == 0) kinds.push_back(kind);
  }
  if (application_->is_command()) {
    // A group such as `all` stands for those of its kinds that apply.
    for (const std::string& word : words) {
      const std::vector named = parse_hunted_faults({&word, 1}, /*has_virtual_time=*/true);
      if (named.empty() || std::ranges::any_of(named, can_strike_command)) continue;
      throw CLI::ValidationError(
          kinds_.empty() ? "`kinds`" : "--kinds",
          "an application without services can have only kill, power-cut and disk");
    }
    std::erase_if(kinds, std::not_fn(can_strike_command));
    if (skips_initial_sync_) {
      throw CLI::ValidationError("--no-initial-sync",
                                 "in an application without services, `setup` is always synced");
    }
  }
  return {.workload = workbench::Workload::application,
          .faults = std::move(kinds),
          .nodes_most = static_cast<std::uint32_t>(application_->hosts.size()),
          .seed = chosen_seed(),
          .sockets = true,
          .has_real_threads = false,
          .syncs_first = !skips_initial_sync_,
          .has_directories = true,
          .are_faults_requested = !kinds_.empty(),
          .application = application_};
}

workbench::HuntPlan HuntSetup::plan_of_cluster() const {
  workbench::HuntPlan plan{.workload = *workbench::parse_workload(workload_),
                           .faults = {},
                           .nodes_most = exact_nodes_.value_or(nodes_most_),
                           .seed = chosen_seed()};
  if (!challenge_.empty()) {
    plan = workbench::plan_for_challenge(challenge_, plan.seed);
    if (app_->count("--workload") == 0 || workload_ == to_string(plan.workload)) return plan;
    throw CLI::ValidationError("--workload",
                               fmt::format("challenge {} uses {}, not {}; omit -w", challenge_,
                                           to_string(plan.workload), workload_));
  }
  const bool may_have_virtual_time =
      !hunts_strategy() && app_->count("--real-time") == 0 && !skip_waiting_;
  plan.faults = kinds_.empty() ? default_hunted_faults(sockets_.has_server())
                               : parse_hunted_faults(kinds_, may_have_virtual_time);
  for (const FaultKind kind : plan.faults) {
    const bool is_of_servers = row_of(kind).hosts == workbench::FaultHosts::sockets;
    if (!needs_sockets(kind) || (is_of_servers && sockets_.has_server())) continue;
    throw CLI::ValidationError(
        "--kinds",
        fmt::format("{} needs an application{}. Use --app{}", row_of(kind).name,
                    is_of_servers ? " or a server" : "", is_of_servers ? " or --server" : ""));
  }
  plan.are_faults_requested = !kinds_.empty();
  if (app_->count("--node-count") > 0) plan.long_test_nodes_max = nodes_most_;
  plan.has_fixed_node_count = exact_nodes_.has_value();
  return plan;
}

std::vector<std::string> HuntSetup::common_flags(const workbench::HuntPlan& plan) const {
  std::vector<std::string> flags = sockets_.words();
  if (plan.challenge && has_transactions(plan.workload)) {
    flags.insert(flags.end(), {"--consistency-models", plan.challenge->policy.consistency_models});
  }
  if (plan.challenge &&
      std::holds_alternative<workbench::TotalAvailability>(plan.challenge->policy.availability)) {
    flags.insert(flags.end(), {"--availability", "total"});
  }
  if (!models_.empty()) flags.insert(flags.end(), {"--consistency-models", models_});
  if (strict_) flags.emplace_back("--strict");
  if (!complete_ && !application_) flags.emplace_back("--no-complete");
  for (const std::string& kind : fails_on_) flags.insert(flags.end(), {"--fail-on", kind});
  // Such an exit is a failure only where a control can show that it is unexpected.
  if (application_ && application_->rules.fails_on_exit &&
      application_->rules.fails_on_dead_service && !application_->is_command()) {
    flags.insert(flags.end(), {"--fail-on", std::string(workbench::finding_kinds::clean_exit)});
  }
  if (!real_time_) flags.emplace_back("--skip-waiting");
  return flags;
}

HuntResult HuntSetup::search(const workbench::HuntPlan& plan, workbench::TestJobs& running,
                             std::string_view label) const {
  const auto& interrupted = heed_interrupts();
  HuntProgress progress;  // only what the limits read, and what was announced
  workbench::HuntLimits limits = bounds_.limits(sockets_.has_server(), progress);
  limits.stop = [&interrupted] { return interrupted.load(); };
  limits.keep_going = keep_going_;
  limits.policy = policy();
  limits.counts_other_seeds = true;
  StatusLine line(std::chrono::milliseconds(200), StatusLine::First::after_an_interval);
  const auto began = steady_clock::now();
  double seconds_of_runs = 0;  // when the last one ended
  return workbench::hunt(plan, limits, running, [&](const HuntProgress& now) {
    progress.spent = now.spent;
    const double elapsed = std::chrono::duration<double>(steady_clock::now() - began).count();
    if (std::exchange(progress.runs, now.runs) != now.runs) seconds_of_runs = elapsed;
    if (progress.examined != now.examined) {
      progress.examined = now.examined;
      if (label.empty()) line.print_above(describe_news(now));
    }
    if (!line.due()) return;
    std::string text =
        fmt::format("{}{:.0f} s, {}", label, elapsed, workbench::count_of(now.runs, "run"));
    if (label.empty())
      text += describe_pace_of_round(now, limits.ends_after_round, seconds_of_runs);
    line.show(text + describe_activity(now, application_ != nullptr));
  });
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
  words.insert(words.end(), arguments.begin(), arguments.end());
  return words;
}

}  // namespace bruit::cli

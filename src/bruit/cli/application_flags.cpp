#include "bruit/cli/application_flags.h"

#include <fmt/format.h>

#include <CLI/Error.hpp>
#include <algorithm>
#include <filesystem>
#include <stdexcept>
#include <system_error>
#include <utility>

#include "bruit/application/file/application_file.h"
#include "bruit/cli/hints/missing_capabilities.h"
#include "bruit/cli/hints/stray_argument.h"
#include "bruit/core/duration.h"
#include "bruit/search/findings/case_flags.h"
#include "bruit/search/planning/planning.h"
#include "bruit/workbench/faults/scenario_text.h"
#include "bruit/workbench/runs/system_obstacles.h"
#include "bruit/workbench/workloads/steps.h"

namespace bruit::cli {
namespace {

std::string why_not_for_applications(std::string_view flag) {
  const auto is = [flag](auto... names) { return ((flag == names) || ...); };
  if (is("--nemesis", "--nemesis-shape", "--nemesis-interval", "--faults")) {
    return "random faults would miss a load that takes milliseconds. Search with `bruit hunt`, or "
           "name the faults in a --schedule";
  }
  if (is("--bin", "--server", "--strategy", "--workload", "--challenge", "arguments")) {
    return "an application is tested by the commands in its file. Give either that or --app";
  }
  if (is("--time-limit", "--client-timeout", "--recovery", "--warm-up")) {
    return "a step of an application takes as long as its command does. To change a limit, set "
           "setup-timeout, load-timeout, check-timeout or recovery-timeout in the file";
  }
  if (is("--real-time", "--skip-waiting")) return "an application runs only in virtual time";
  return "it does not apply to an application, whose file names the hosts and the load. Remove it";
}

void refuse_flags_of(const CLI::App& group, std::initializer_list<std::string_view> allowed) {
  for (const CLI::Option* const option : group.get_options()) {
    const std::string name = option->get_name();  // empty for a flag that the help omits
    if (option->count() == 0 || name.empty() || name == "--app" ||
        std::ranges::count(allowed, name) > 0)
      continue;
    throw CLI::ValidationError(name, why_not_for_applications(name));
  }
  for (const CLI::App* const inner :
       group.get_subcommands([](const CLI::App* each) { return each->get_name().empty(); })) {
    refuse_flags_of(*inner, allowed);
  }
}

// Empty if the host of the steps can have the fault.
std::string_view why_steps_are_spared(const workbench::Application& application,
                                      const workbench::TimedFault& timed) {
  if (!application.is_command()) return "Only its links can have faults";
  if (timed.precedes_load()) return "It can have faults only once `setup` has passed";
  return can_strike_command(step_of(timed.fault).kind) ? ""
                                                       : "It can have only crashes and disk faults";
}

}  // namespace

CLI::Option* add_application_option(CLI::App& command, std::string& file,
                                    std::string_view more_help) {
  return command
      .add_option("--app", file,
                  fmt::format("Test the application in this file, with its own commands; see "
                              "docs/workbench/applications.md{}",
                              more_help))
      ->type_name("FILE");
}

void add_application_test_flags(CLI::App& command, workbench::ApplicationFlags& flags) {
  command
      .add_flag("--check-without-services", flags.checks_without_services,
                "Kill all services of the application before its check, which should then fail")
      ->needs("--app");
  command
      .add_flag("--wait-for-check", flags.waits_for_check,
                fmt::format("If the check fails, keep trying it for up to {}, and report whether "
                            "it passes later. The verdict stays the same",
                            core::format_duration(workbench::late_check_wait_max)))
      ->needs("--app")
      ->excludes("--check-without-services");
  command
      .add_flag("--end-outages-early", flags.ends_outages_early,
                "End a fault of the application as soon as it has caused a storm or a loop of "
                "crashes, as `bruit hunt` does to save time")
      ->needs("--app");
  command
      .add_flag("--repeat-setup", flags.repeats_setup,
                "Run the application's `setup` twice, as a fault during it does")
      ->needs("--app");
  command
      .add_option_function<std::string>(
          "--check-at",
          [&flags](const std::string& text) {
            try {
              flags.check_at = workbench::parse_check_time(text);
            } catch (const std::invalid_argument& error) {
              throw CLI::ValidationError("--check-at", error.what());
            }
          },
          "Begin the application's check only when the test has lasted for this time, such as 30s")
      ->type_name("TIME")
      ->needs("--app");
}

void add_search_cache_flags(CLI::App& command, workbench::SearchCache& cache) {
  command.add_option("--warm-starts", cache.warm_starts)->needs("--app")->group("");
  command.add_option("--prepared-files", cache.prepared_files)->needs("--app")->group("");
}

void require_private_files(const workbench::Application* application,
                           const workbench::SandboxRequest& sockets) {
  if (application != nullptr ? !application->rules.has_private_files
                             : !sockets.has_private_files()) {
    if (application != nullptr || sockets.has_server()) note_start_of_hosts();
    return;
  }
  const auto obstacle = workbench::obstacle_to_private_files(
      application != nullptr ? application->directory : std::filesystem::current_path().string());
  if (!obstacle) return note_start_of_hosts();
  throw std::invalid_argument(fmt::format(
      "private files are unavailable, because {}. Without them the test could change or delete "
      "your real files, so nothing was run. {}. To run on the real files instead, {}",
      obstacle->cause, obstacle->remedy,
      application != nullptr
          ? "write files = \"shared\" above the first [table] of " + application->file
          : "add --shared-files"));
}

void add_warm_start_flag(CLI::App& command, bool& starts_cold) {
  command.add_flag("--no-warm-starts", starts_cold,
                   "Start each program of an application as usual, instead of copying what "
                   "an earlier test has computed. The tests are the same, and take longer");
}

bool select_usual_application(CLI::App& command, std::string& file) {
  std::error_code ignored;
  if (!std::filesystem::exists(application::usual_application_file, ignored)) return false;
  file = application::usual_application_file;
  command.get_option("--app")->add_result(file);
  return true;
}

void refuse_missing_subject(bool names_other) {
  constexpr std::string_view of_nodes =
      "Name your node with --bin PROGRAM, or test a built-in strategy with --strategy rounds.";
  if (names_other)
    throw CLI::ValidationError(fmt::format("There is nothing to test. {}", of_nodes));
  const std::string above = nearest_application_file();
  throw CLI::ValidationError(
      fmt::format("This directory has no bruit.toml, so there is nothing to test. {} {}",
                  above.empty() ? "To describe your application, run `bruit init`."
                                : "Did you mean --app " + above + "?",
                  of_nodes));
}

void expect_only_flags_of_applications(const CLI::App& command,
                                       std::initializer_list<std::string_view> allowed) {
  refuse_flags_of(command, allowed);
}

void apply_application(std::shared_ptr<const workbench::Application> application,
                       workbench::TestOptions& test) {
  test.load.workload = workbench::Workload::application;
  test.load.nodes = application->host_names();
  test.load.concurrency = 1;
  test.load.time_limit = workbench::application_time_max;  // It bounds the times of a schedule.
  test.environment.network = workbench::NetworkModel::ideal;
  test.environment.virtual_time = test.environment.sockets = true;
  if (!test.environment.date)
    test.environment.date = application->date.value_or(workbench::next_whole_hour());
  test.environment.application = std::move(application);
}

void finish_application_test(workbench::TestOptions& test) {
  if (test.environment.subnet.empty())
    test.environment.subnet = test.environment.application->rules.subnet;
  const workbench::Scenario none;
  const workbench::Scenario& scenario = test.faults.scenario ? *test.faults.scenario : none;
  if (scenario.operations) {
    throw CLI::ValidationError("--schedule",
                               "an application has no clients. Remove the line `client none`");
  }
  for (const workbench::TimedFault& timed : scenario.faults) {
    if (test.environment.application->is_command() && needs_sockets(step_of(timed.fault).kind)) {
      throw CLI::ValidationError("--schedule",
                                 fmt::format("`{}` needs an application with services",
                                             to_text(timed.fault, test.load.nodes)));
    }
    if (node_of(timed.fault) != workbench::step_host) continue;
    if (const std::string_view why = why_steps_are_spared(*test.environment.application, timed);
        !why.empty()) {
      throw CLI::ValidationError(
          "--schedule", fmt::format("`{}` targets the host on which the load and the check run. {}",
                                    to_text(timed.fault, test.load.nodes), why));
    }
  }
  workbench::settle_application_test(test);
}

}  // namespace bruit::cli

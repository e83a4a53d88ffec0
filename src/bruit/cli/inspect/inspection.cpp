#include "bruit/cli/inspect/inspection.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <cstring>
#include <stdexcept>
#include <vector>

#include "bruit/basics/excerpt.h"
#include "bruit/basics/phrases.h"
#include "bruit/cli/hunt/finding_file.h"
#include "bruit/cli/hunt/hunt_folder.h"
#include "bruit/cli/hunt/kept_run.h"
#include "bruit/cli/inspect/debugger.h"
#include "bruit/cli/inspect/lent_terminal.h"
#include "bruit/cli/interrupt.h"
#include "bruit/cli/output/exit_codes.h"
#include "bruit/cli/output/progress_line.h"
#include "bruit/core/duration.h"
#include "bruit/terminal/screen.h"
#include "bruit/text/shell_word.h"
#include "bruit/workbench/options/application.h"
#include "bruit/workbench/runs/stopped_run.h"

namespace bruit::cli {
namespace {

using workbench::StoppedRun;

// Returns the position of the host.
std::uint32_t check_inspection(const InspectRequest& request, const workbench::TestOptions& test) {
  const std::vector<std::string>& hosts = test.load.nodes;
  const auto host = std::ranges::find(hosts, request.host);
  const auto refuse_if = [](bool is_wrong, const std::string& why) {
    if (is_wrong) throw std::invalid_argument(why);
  };
  refuse_if(!test.environment.virtual_time,
            "--inspect needs a test in virtual time. Add --virtual-time to the test or the search");
  refuse_if(host == hosts.end(),
            fmt::format("--inspect: the test has no host \"{}\". Name one of {}",
                        workbench::excerpt(request.host), fmt::join(hosts, ", ")));
  refuse_if(request.needs_guest() && !test.environment.application,
            "--inspect: only the hosts of an application have a shell. Add --gdb or --core DIR");
  refuse_if(request.needs_guest() && !request.process.empty(), "--process needs --gdb or --core");
  refuse_if(request.moment.kind == workbench::TestMoment::Kind::check_failed &&
                !test.environment.application,
            "--at check-failed needs an application. Omit --at to stop where the failure showed");
  if (request.runs_gdb) require_gdb();
  return static_cast<std::uint32_t>(host - hosts.begin());
}

std::string describe_crash(const StoppedRun& run, const std::vector<std::string>& hosts) {
  for (std::uint32_t host = 0; host < hosts.size(); ++host) {
    for (const sandbox::ProcessEntry& process : run.hosts.processes(host)) {
      if (process.crash == 0) continue;
      return fmt::format(", just before `{}` on {} dies of signal {} ({})",
                         workbench::excerpt(process.command), hosts[host], process.crash,
                         ::strsignal(process.crash));
    }
  }
  return {};
}

std::string describe_stopping_point(const StoppedRun& run, const std::vector<std::string>& hosts) {
  using Kind = workbench::TestMoment::Kind;
  std::string text = "The test has stopped " + workbench::at_time(run.time);
  if (!run.is_in_load) text += " of its setup";
  if (run.kind == Kind::fault) text += ", just before its first fault";
  if (run.kind == Kind::check_failed) text += ", after the first attempt of its check has failed";
  if (run.kind == Kind::end) text += ", at its end";
  return text + describe_crash(run, hosts) + ".\n";
}

std::string describe_sameness(const StoppedRun& run, const workbench::RunSurvey& survey,
                              const std::optional<InspectedFinding>& finding) {
  const workbench::TestRecord& record = survey.run.record;
  const std::vector<std::string> violations = record.verdict.texts(workbench::Severity::violation);
  std::string outcome =
      violations.empty() ? "The whole test has no violation.\n"
                         : fmt::format("The test's failure: {}\n",
                                       violations.front().substr(0, violations.front().find('\n')));
  if (run.equals_survey == false) {
    const std::string& obstacle = record.repeatability.obstacle;
    return fmt::format(
        "The test does not repeat{}{}. This run differs from the one before it, so it may lack "
        "the failure.\n",
        obstacle.empty() ? "" : ": ", obstacle);
  }
  if (!finding) return outcome;
  if (finding->saved.trace == record.repeatability.trace_hash) {
    return outcome + "Up to here, the run is that of the finding.\n";
  }
  return fmt::format("{}The run differs from that of the finding. {}\n", outcome,
                     finding->saved.trace.empty()
                         ? "The runs of this finding differ from each other."
                         : why_run_differs(finding->saved, finding->hash_of_program()));
}

std::string describe_active_faults(const StoppedRun& run, const InspectRequest& request) {
  if (run.active_faults.empty()) return "No fault is active.\n";
  const std::string faults =
      workbench::fit_to_show(fmt::to_string(fmt::join(run.active_faults, "; ")));
  if (request.heals) return fmt::format("--heal has ended these faults: {}.\n", faults);
  return fmt::format("Active faults: {}.{}\n", faults,
                     request.needs_guest() ? " To end them first, add --heal." : "");
}

// An image has neither the user's TERM nor, often, bash. No history may reach a real file.
std::string guest_command(const InspectRequest& request) {
  const char* const terminal = std::getenv("TERM");
  const std::string start =
      terminal != nullptr ? "export TERM=" + word_for_shell(terminal) + "; " : "";
  if (!request.command.empty()) return start + request.command;
  return start + R"(export PS1="$BRUIT_NODE\\$ " HISTFILE=; )" +
         "command -v bash >/dev/null && exec bash --norc; exec sh";
}

std::optional<int> run_guest(const InspectRequest& request, StoppedRun& run, std::uint32_t host) {
  if (host != workbench::step_host && !run.hosts.is_running(host)) {
    terminal::warn("{} is not running, so only its files and its address are there.\n",
                   request.host);
  }
  const bool is_shell = request.command.empty();
  if (is_shell) {
    terminal::warn(
        "The steps are frozen. Time passes only while a command waits, and the services then go "
        "on. Until you exit, the logs are in {}.\n",
        short_path(run.logs));
  }
  // A pager behind a pipe needs the terminal itself.
  std::optional<LentTerminal> terminal;
  if (has_terminal() && (is_shell || ::isatty(STDOUT_FILENO) != 0)) terminal.emplace();
  const workbench::Time began = run.hosts.now();
  const std::optional<int> status =
      run.hosts.run_guest(host, guest_command(request),
                          terminal ? sandbox::Guest::in_foreground : sandbox::Guest::in_background);
  terminal.reset();
  if (const auto passed = run.hosts.now() - began; passed >= std::chrono::milliseconds(1)) {
    terminal::warn("{} of virtual time passed during the inspection.\n",
                   workbench::moment_text(passed));
  }
  return status;
}

int exit_status_of_command(std::optional<int> wait_status) {
  constexpr int signal_offset = 128;  // as in a shell
  if (!wait_status) return exit_unknown;
  return WIFEXITED(*wait_status) ? WEXITSTATUS(*wait_status)
                                 : signal_offset + WTERMSIG(*wait_status);
}

}  // namespace

int inspect_test(const InspectRequest& request, const workbench::TestOptions& options,
                 const workbench::Program& program, const std::filesystem::path& store,
                 const std::optional<InspectedFinding>& finding) {
  const std::uint32_t host = check_inspection(request, options);
  const HuntFolder folder(store);
  std::optional<ProgressLine> line;
  const auto show = [&](const workbench::Progress& now) {
    options.environment.application ? line->show_step(now) : line->show(now);
  };
  const workbench::InspectedTest test{options, program, folder.path(), show, heed_interrupts()};
  std::optional<workbench::RunSurvey> survey;
  if (finding || needs_survey(request.moment)) {
    line.emplace("the whole test", StatusLine::First::after_an_interval);
    survey = survey_test(test);
  }
  line.emplace("up to the stop", StatusLine::First::after_an_interval);
  std::optional<int> status;
  run_until(test, request.moment, survey ? &*survey : nullptr, [&](StoppedRun& run) {
    line.reset();
    run.hosts.on_news = [](const std::string& news) { terminal::warn("[bruit: {}]\n", news); };
    terminal::warn("{}{}{}", describe_stopping_point(run, options.load.nodes),
                   survey ? describe_sameness(run, *survey, finding) : "",
                   describe_active_faults(run, request));
    if (request.heals) run.heal();
    if (request.needs_guest()) {
      status = run_guest(request, run, host);
    } else if (request.runs_gdb) {
      status = run_gdb(request, test, run.hosts, host);
    } else {
      write_cores(request, test, run.hosts, host);
      if (!test.interrupted) status = 0;
    }
  });
  return exit_status_of_command(status);
}

}  // namespace bruit::cli

#include "bruit/cli/output/manual_page.h"

#include <fmt/format.h>

#include <array>
#include <initializer_list>
#include <string_view>
#include <utility>

#include "bruit/cli/flags/help_guide.h"
#include "bruit/cli/output/build_name.h"
#include "bruit/terminal/command_reference.h"

namespace bruit::cli {
namespace {

constexpr auto first_steps = std::to_array<std::pair<std::string_view, std::string_view>>(
    {{"bruit init", "write the file for your application"},
     {"bruit hunt --app bruit.toml", "search for a bug in your application"},
     {"bruit test -w broadcast --bin ./node.py", "test your own node"},
     {"bruit explain latest", "explain why the last test failed"},
     {"bruit challenge 3d", "run a challenge with 25 nodes"},
     {"bruit serve", "browse runs and live simulations"},
     {"bruit doctor", "check what this machine allows"}});

std::string describe_first_steps(const terminal::Screen& screen) {
  const bool is_narrow = screen.columns < terminal::Screen().columns;
  std::string text;
  for (const auto& [command, purpose] : first_steps) {
    text += is_narrow
                ? fmt::format("  {}\n{}", command, terminal::wrapped(purpose, screen.columns, 4))
                : fmt::format("  {:<41}{}\n", command, purpose);
  }
  return text;
}

constexpr std::string_view example_file = R"(version = 2
setup = "./wait-for http://api:8000"
load = "pytest tests/orders"
check = "pytest tests/books"

[services]
db = "./start-db"
api = { command = "python3 api.py", replicas = 2, depends-on = ["db"] })";

std::string roff_keys(std::initializer_list<std::pair<std::string_view, std::string_view>> keys) {
  std::string page;
  for (const auto& [names, meaning] : keys) {
    page += fmt::format(".TP\n\\fB{}\\fR\n{}.\n", terminal::roff_text(names),
                        terminal::roff_text(meaning));
  }
  return page;
}

std::string roff_keys_of_file() {
  return roff_keys(
      {{"version", "1 or 2. It selects the defaults of other keys, and 2 has the stricter ones"},
       {"setup, load, check",
        "The shell commands of the steps. Faults are injected during the load, and the check "
        "follows the recovery. The check is required"},
       {"setup-timeout, load-timeout, check-timeout", "The limits of the steps, in virtual time"},
       {"recovery-timeout", "How long the application may take to recover"},
       {"setup-faults", "With false, a search injects no fault before the load"},
       {"kinds", "The faults of a search, as for --kinds"},
       {"max-delay", "The longest delay of a late packet"},
       {"service-exit, dead-service",
        "Whether an unexpected exit, and a service that does not start again, \"warn\" or "
        "\"fail\""},
       {"blind-check",
        "What to do if the check passes without the services: \"warn\", \"refuse\" or \"accept\""},
       {"shell", "The shell of the steps: \"sh\" or \"sh -e\""},
       {"files", "With \"private\" no command changes a real file, and with \"shared\" it does"},
       {"shared", "The real directories that hosts with private files see and can change"},
       {"date", "The date at which the clocks start"},
       {"subnet", "The addresses of the hosts"},
       {"[services]", "Each entry is a name and a shell command, or a table with the keys below"},
       {"[steps]", "The volumes of the steps, and the image in which they run"},
       {"[environment]", "Variables for all commands"}});
}

std::string roff_keys_of_service() {
  return roff_keys(
      {{"command", "The command of the service"},
       {"prepare", "A command that runs once, and from whose files every test starts"},
       {"once", "With true, the service is a job, which runs until it has succeeded"},
       {"depends-on", "The services that must be ready before its first start"},
       {"healthcheck", "A command that passes when the service is ready"},
       {"volumes", "Named directories that begin empty, as in [\"data:/var/lib/app\"]"},
       {"replicas", "The number of its hosts"},
       {"restart", "With true it is meant to exit, and with false any exit is a failure"},
       {"volatile", "With true it may forget what it has acknowledged when it crashes"},
       {"faults", "The only kinds of fault that a search aims at it. With [] it gets none"},
       {"ports", "Ports on the localhost of the other hosts that are forwarded to it"},
       {"aliases", "Further names of its hosts"},
       {"environment", "Variables for this service"},
       {"image", "The container image in which it runs"},
       {"entrypoint, user, directory, init, stop-signal", "The settings of that container"}});
}

}  // namespace

std::string first_help(const terminal::Screen& screen) {
  return fmt::format(
      "{}\n{}\n{}",
      terminal::wrapped("bruit tests distributed programs, written in any language. Start with:",
                        screen.columns, 0),
      describe_first_steps(screen),
      terminal::wrapped("`bruit --help` lists all commands. `bruit COMMAND -h` shows examples and "
                        "the common flags, and `bruit COMMAND --help` shows all flags.",
                        screen.columns, 0));
}

std::string manual_page(const CLI::App& app) {
  return fmt::format(R"(.TH BRUIT 1 "" "bruit {}" "User Commands"
.SH NAME
bruit \- find bugs in distributed programs by fault injection
.SH SYNOPSIS
\fBbruit\fR \fICOMMAND\fR [\fIOPTIONS\fR]
.SH DESCRIPTION
{}.
.SH FIRST STEPS
{}.SH FILES
.SS bruit.toml
This file describes an application, and \fBbruit init\fR writes a draft of it.
docs/workbench/applications\-reference.md has the defaults and the details.
{}{}.SS The keys of a service
{}.SH COMMANDS
{}.SH ENVIRONMENT
.TP
\fBNO_COLOR\fR
Unless this is empty, a terminal gets no colours.
.SH EXIT STATUS
0 if the result is valid, 1 if it is invalid, 2 if it is inconclusive or the run was interrupted,
254 for invalid arguments, 255 if a run could not be completed.
)",
                     build_name(), terminal::roff_text(app.get_description()),
                     terminal::roff_block(describe_first_steps({})),
                     terminal::roff_block(example_file), roff_keys_of_file(),
                     roff_keys_of_service(), terminal::roff_commands(app, help_guide()));
}

}  // namespace bruit::cli

#include "bruit/cli/inspect/inspect_flags.h"

#include <CLI/Error.hpp>
#include <stdexcept>

namespace bruit::cli {

CLI::Option* add_inspect_flags(CLI::App& command, InspectRequest& request) {
  CLI::Option* const host =
      command
          .add_option("--inspect", request.host,
                      "Stop the test, and open a shell on this host. The exit status is that of "
                      "the shell. See docs/workbench/inspect.md")
          ->type_name("HOST");
  const auto set_moment = [&request](const std::string& text) {
    try {
      request.moment = workbench::parse_moment(text);
    } catch (const std::invalid_argument& error) {
      throw CLI::ValidationError("--at", error.what());
    }
  };
  command
      .add_option_function<std::string>(
          "--at", set_moment,
          "Stop at a time such as 1.544s, or at `fault`, `check-failed`, `crash` or `end`. "
          "Default: where the failure showed")
      ->type_name("MOMENT")
      ->needs(host);
  command.add_option("--run", request.command, "Run this shell command instead of a shell")
      ->type_name("COMMAND")
      ->needs(host);
  command.add_flag("--heal", request.heals, "End the active faults before the shell starts")
      ->needs(host);
  command.add_flag("--gdb", request.runs_gdb, "Open a process of the host in gdb")
      ->needs(host)
      ->excludes("--run", "--heal");
  command.add_option("--core", request.core_directory, "Write core files of the host's processes")
      ->type_name("DIR")
      ->needs(host)
      ->excludes("--run", "--heal", "--gdb");
  command
      .add_option("--process", request.process,
                  "Select the process for --gdb or --core, by its id or a part of its command")
      ->type_name("PROCESS")
      ->needs(host);
  return host;
}

}  // namespace bruit::cli

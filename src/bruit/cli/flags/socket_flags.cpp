#include "bruit/cli/flags/socket_flags.h"

#include <fmt/format.h>

#include <CLI/Error.hpp>
#include <stdexcept>

#include "bruit/sandbox/subnet.h"
#include "bruit/terminal/screen.h"
#include "bruit/text/typed_text.h"
#include "bruit/workbench/faults/has_fault.h"

namespace bruit::cli {

CLI::Option* add_date_option(CLI::App& app, std::optional<workbench::Date>& date,
                             const std::string& help) {
  const auto store = [&date](const std::string& text) { date = workbench::parse_date(text); };
  const auto resolve = [](const std::string& text) {
    try {
      return workbench::format_date(workbench::parse_date(text));
    } catch (const std::invalid_argument& error) {
      throw CLI::ValidationError(error.what());
    }
  };
  return app.add_option_function<std::string>("--date", store, help)
      ->type_name("DATE")
      ->transform(resolve, "");
}

CLI::Option* add_shared_files_flag(CLI::App& app, bool& shares_files) {
  return app
      .add_flag("--shared-files", shares_files,
                "Run --server and its adapter on your real files, which they can then change or "
                "delete, instead of private ones")
      ->needs("--server");
}

CLI::Option* add_payloads_flag(CLI::App& app, bool& keeps_payloads) {
  return app.add_flag("--keep-payloads", keeps_payloads,
                      "Store the bytes of the virtual network's packets, and not only their names. "
                      "They may contain passwords and tokens");
}

void add_socket_flags(CLI::App& app, workbench::SandboxRequest& request,
                      std::initializer_list<const char*> real_time_flags) {
  const auto check_command = [](const std::string& command) -> std::string {
    return trim(command).empty() ? "is empty; expected a shell command" : "";
  };
  const auto check_subnet = [](const std::string& text) -> std::string {
    try {
      static_cast<void>(sandbox::Subnet(text));
      return "";
    } catch (const std::invalid_argument& error) {
      return fmt::format("\"{}\" {}", text, error.what());
    }
  };
  for (CLI::Option* const option :
       {app.add_flag("--sockets", request.sockets,
                     "Give the nodes a virtual TCP and UDP network instead of the real one. "
                     "Implies --virtual-time"),
        app.add_option("--server", request.server,
                       "Run this shell command beside each node, as the server that --bin talks "
                       "to. Implies --sockets; see docs/workbench/servers.md")
            ->type_name("COMMAND")
            ->check(check_command, ""),
        add_shared_files_flag(app, request.shares_files),
        add_payloads_flag(app, request.keeps_payloads),
        app.add_option("--subnet", request.subnet,
                       "Take the addresses of the virtual network from this subnet instead of "
                       "127.1.0.0/16, or of 10.77.0.0/24 for an application. Implies --sockets")
            ->type_name("ADDRESS/LENGTH")
            ->check(check_subnet, ""),
        app.add_flag("--check-repeat", request.check_repeat,
                     "Run each test twice, and show the first packet, message or log line that "
                     "differs. Implies --virtual-time"),
        add_date_option(app, request.date,
                        "Start the wall clocks at this date, as in 2027-03-01 or "
                        "2027-03-01T12:00+01:00. `now` is the next whole hour. Default: 1 January "
                        "2027, or `now` for an application. Implies --virtual-time")}) {
    for (const char* const flag : real_time_flags) option->excludes(flag);
  }
}

void expect_no_socket_flags(const workbench::SandboxRequest& request) {
  if (const auto flag = request.flag_given()) {
    throw CLI::ValidationError(
        *flag, request.has_server()
                   ? "a server needs an adapter. Add --bin PROGRAM; see docs/workbench/servers.md"
                   : "it applies only to programs. Add --bin or --app, or remove the flag");
  }
}

void check_faults_of_servers(const workbench::TestOptions& options) {
  using workbench::DoubleMessage, workbench::HoldMessage, workbench::LoseMessage;
  if ((options.environment.server.empty() && !options.environment.application) ||
      options.faults.scenario == nullptr)
    return;
  if (workbench::has_fault<LoseMessage, DoubleMessage, HoldMessage>(*options.faults.scenario)) {
    throw CLI::ValidationError("--schedule",
                               "faults of single messages do not apply to the sockets of a server. "
                               "Use loss, duplicate, stall or cut");
  }
}

void note_missing_directory() {
  terminal::warn(
      "note: a power cut undoes only writes to the node's own directory. To give it one, pass it "
      "an argument that contains {{node}}\n");
}

}  // namespace bruit::cli

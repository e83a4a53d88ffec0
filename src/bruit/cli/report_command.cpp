// bruit report: the page of a stored run, made again from its files.
#include <fmt/format.h>

#include <CLI/App.hpp>
#include <memory>

#include "bruit/cli/commands.h"
#include "bruit/cli/output/exit_codes.h"
#include "bruit/cli/run_folder.h"
#include "bruit/workbench/report/report.h"

namespace bruit::cli {

void add_report_command(CLI::App& app, int& exit_code) {
  auto* command = app.add_subcommand(
      "report", "Regenerate the HTML report of a stored run and print its location");
  const auto run = std::make_shared<RunArgument>();
  add_run_argument(*command, *run)->capture_default_str();
  command->footer(
      "The command reads results.edn and the trace, or history.edn if there is no trace, as in "
      "Maelstrom's runs. The report of a trace x.jsonl.gz is written next to it as x.html.\n"
      "Exit status: 0 written, 254 no such run, 255 a file could not be read or written.");
  command->callback([run, &exit_code] {
    const auto path = workbench::report::write_report(run->folder());
    fmt::print("{}\n", workbench::report::file_url(path));
    exit_code = exit_valid;
  });
}

}  // namespace bruit::cli

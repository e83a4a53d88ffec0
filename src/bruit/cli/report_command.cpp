// bruit report: the page of a stored run or of a history.
#include <fmt/format.h>

#include <CLI/App.hpp>
#include <CLI/Error.hpp>
#include <filesystem>
#include <fstream>
#include <memory>
#include <string>
#include <system_error>

#include "bruit/checkers/history/store.h"
#include "bruit/cli/commands.h"
#include "bruit/cli/output/exit_codes.h"
#include "bruit/cli/stored/examined_run.h"
#include "bruit/cli/stored/run_folder.h"
#include "bruit/report/report.h"
#include "bruit/terminal/screen.h"

namespace bruit::cli {
namespace {

// The pages of all releases have this comment in their head.
bool is_page_of_bruit(const std::filesystem::path& file) {
  constexpr std::size_t head_size = 1024;
  std::string head(head_size, '\0');
  std::ifstream(file).read(head.data(), std::ssize(head));
  return head.contains("<!-- Bodies of messages come from programs under test");
}

struct ReportCommand {
  RunArgument run;
  std::string output;

  int write() const {
    namespace fs = std::filesystem;
    namespace report = workbench::report;
    std::error_code ignored;
    fs::path path = run.folder();
    const bool is_stream = !fs::is_directory(path, ignored) && !fs::is_regular_file(path, ignored);
    if (fs::is_directory(path, ignored)) path = fs::canonical(path);  // `latest` will move on
    // A pipe has no directory to hold the page.
    const bool has_no_place = is_stream || path == "/dev/stdin";
    const fs::path page = !output.empty() ? fs::path(output)
                          : has_no_place  ? fs::path("report.html")
                                          : report::report_path(path);
    // The page replaces its file by renaming, which would also replace a device or a link.
    const fs::file_status status = fs::symlink_status(page, ignored);
    const bool is_special = fs::exists(status) && !fs::is_regular_file(status);
    if (!output.empty() && (is_special || fs::equivalent(page, path, ignored))) {
      throw CLI::ValidationError("--output",
                                 fmt::format("{} is {}; choose another file for the page", output,
                                             is_special ? "not a regular file" : "the input"));
    }
    if (output.empty() && fs::exists(status) && (is_special || !is_page_of_bruit(page))) {
      throw CLI::ValidationError(fmt::format(
          "{} exists, and is not a report of bruit. Name a file for the page with -o",
          page.string()));
    }
    ExaminedRun examined = examine_run(path, run);
    for (const std::string& note : examined.diagnosis.notes) terminal::warn("note: {}\n", note);
    if (!examined.was_checked() && examined.diagnosis.notes.empty()) {
      examined.diagnosis = report::diagnose(examined.record);
    }
    workbench::write_whole_file(page, report::make_report(examined.record, examined.diagnosis));
    fmt::print("{}\n", report::file_url(page));
    return exit_valid;
  }
};

}  // namespace

void add_report_command(CLI::App& app, int& exit_code) {
  auto* command = app.add_subcommand(
      "report", "Write the HTML report of a stored run or a history, and print its location");
  const auto state = std::make_shared<ReportCommand>();
  add_run_argument(*command, state->run)->capture_default_str();
  command
      ->add_option("-o,--output", state->output,
                   "Write the page to this file. Default: report.html in the run's directory, or "
                   "x.html next to a file such as x.edn or x.jsonl.gz")
      ->type_name("FILE");
  command->footer(
      "The page has the verdict and the reasons of `bruit check` for a history, for a run of "
      "Jepsen "
      "or Maelstrom, and for any run if a flag selects another check.\n"
      "Exit status: 0 written, 254 bad arguments, no such run, or a history file that cannot be "
      "checked, 255 another file could not be read or written.");
  command->callback([state, &exit_code] { exit_code = state->write(); });
}

}  // namespace bruit::cli

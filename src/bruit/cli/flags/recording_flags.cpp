#include "bruit/cli/flags/recording_flags.h"

#include <utility>

#include "bruit/report/report.h"

namespace bruit::cli {
namespace {

std::string& recorded_command_line() {
  static std::string line;
  return line;
}

}  // namespace

void set_recorded_command_line(std::string line) { recorded_command_line() = std::move(line); }

void add_recording_flags(CLI::App& app, workbench::Recording& recording) {
  recording.write_report = workbench::report::write_report;
  recording.command_line = recorded_command_line();
  app.add_flag_callback(
      "--no-trace", [&recording] { recording.trace = false; },
      "Do not write trace.jsonl.gz. The report then shows no messages");
  app.add_flag_callback(
      "--no-report", [&recording] { recording.write_report = nullptr; },
      "Do not write report.html");
  app.add_option("--name", recording.name, "Show the run under this name in the list of runs")
      ->type_name("TEXT");
}

void add_store_option(CLI::App& app, std::string& store) {
  app.add_option("--store", store, "Use this directory as the store of runs")
      ->capture_default_str();
}

}  // namespace bruit::cli

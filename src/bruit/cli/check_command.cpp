// bruit check: judges a recorded history, of Maelstrom, of Jepsen or our own.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <CLI/App.hpp>
#include <CLI/Error.hpp>
#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <memory>
#include <string>
#include <system_error>

#include "bruit/cli/commands.h"
#include "bruit/cli/flags/recording_flags.h"
#include "bruit/cli/flags/test_flags.h"
#include "bruit/cli/output/exit_codes.h"
#include "bruit/cli/run_folder.h"
#include "bruit/workbench/basics/say.h"
#include "bruit/workbench/engine/results.h"
#include "bruit/workbench/history/history_io.h"
#include "bruit/workbench/history/results_text.h"
#include "bruit/workbench/history/run_settings.h"
#include "bruit/workbench/options/options.h"
#include "bruit/workbench/runs/recorded_history.h"
#include "bruit/workbench/verdict/model_remark.h"

namespace bruit::cli {
namespace {

std::string check_recorded_workload(const std::string& name) {
  const auto names = workbench::workload_list();
  if (std::find(names.begin(), names.end(), name) != names.end()) return {};
  return fmt::format("{} is not a workload; expected {}", name, fmt::join(names, ", "));
}

struct CheckCommand {
  workbench::JudgeOptions options;
  std::string file;
  std::string store = "store";
  std::string availability;
  bool as_json = false;

  // If `file` names a run, replaces it with the run's history, and takes the settings that no flag
  // gives from the run.
  void resolve_run() {
    namespace fs = std::filesystem;
    std::error_code ignored;
    const fs::path directory = fs::exists(file, ignored) ? fs::path(file) : fs::path(store) / file;
    if (!fs::is_directory(directory, ignored)) return;
    workbench::Edn results;
    try {
      results = workbench::read_stored_results(directory);
    } catch (const workbench::HistoryError& error) {
      // Jepsen may print exceptions that are not EDN. The history can be checked all the same.
      workbench::say("note: The stored results are ignored: {}\n", error.what());
    }
    const RunCheck check = plan_check(directory, results, options);
    file = check.history.string();
    options = check.options;
    if (!check.note.empty()) workbench::say("note: {}\n", check.note);
  }

  int run() {
    const workbench::Judgement judgement = [&] {
      try {
        resolve_run();
        if (!availability.empty()) options.availability = parse_availability(availability);
        return workbench::judge_history_file(file, options);
      } catch (const workbench::HistoryError& error) {
        throw CLI::ValidationError("HISTORY", error.what());
      }
    }();
    const auto& results = judgement.results;
    fmt::print("{}", as_json ? workbench::results_json(results) : workbench::results_edn(results));
    std::fflush(stdout);
    if (!judgement.words.empty()) workbench::say("{}", judgement.words);
    for (const std::string& note : judgement.notes) workbench::say("note: {}\n", note);
    const std::string remark =
        options.models ? workbench::remark_on_models(*options.models) : std::string();
    if (!remark.empty()) workbench::say("note: {}\n", remark);
    switch (workbench::validity_of(results)) {
      case workbench::Validity::valid:
        return exit_valid;
      case workbench::Validity::invalid:
        return exit_invalid;
      case workbench::Validity::unknown:
        break;
    }
    return exit_unknown;
  }
};

}  // namespace

void add_check_command(CLI::App& app, int& exit_code) {
  auto* command =
      app.add_subcommand("check", "Check a recorded history, and explain what is wrong with it");
  const auto state = std::make_shared<CheckCommand>();
  command
      ->add_option("-w,--workload", state->options.workload,
                   fmt::format("Use the checker of this workload: {}. Default: the run's workload, "
                               "or the one that the operations identify",
                               fmt::join(workbench::workload_list(), ", ")))
      ->check(check_recorded_workload, "");
  command
      ->add_option("history", state->file,
                   "Check this history (EDN, JSON or JSON Lines, plain or gzip) or this run (a "
                   "directory, or a name in the store such as `latest`)")
      ->type_name("HISTORY")
      ->required();
  command->add_option("--consistency-models", state->options.models,
                      "Check transactions against these models, separated by commas. Default: the "
                      "run's models, or strict-serializable");
  command->add_flag("--complete", state->options.complete,
                    "Also check what Maelstrom ignores, such as stale register reads and counter "
                    "reads out of bounds. A check that compared nothing is then unknown");
  command->add_flag(
      "--workload-only", state->options.workload_only,
      "Let the workload's checker alone decide, as Knossos and Elle do: ignore :stats "
      "and :availability");
  command->add_option(
      "--availability", state->availability,
      "Require this share of operations to succeed: total, or a fraction from 0 to 1");
  command->add_flag("--json", state->as_json, "Print JSON instead of EDN");
  add_store_option(*command, state->store);
  command->footer(
      "Reads histories of Maelstrom, Jepsen and `bruit test`. Prints the results on stdout and the "
      "explanation on stderr. Exit status: 0 valid, 1 invalid, 2 unknown, 254 bad arguments, or a "
      "history that cannot be read or belongs to another workload.");
  command->callback([state, &exit_code] { exit_code = state->run(); });
}

}  // namespace bruit::cli

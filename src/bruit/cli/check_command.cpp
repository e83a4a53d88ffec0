// bruit check: judges a recorded history, of Maelstrom, of Jepsen or our own.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <CLI/App.hpp>
#include <CLI/Error.hpp>
#include <algorithm>
#include <cstdio>
#include <memory>
#include <string>

#include "bruit/cli/commands.h"
#include "bruit/cli/flags/test_flags.h"
#include "bruit/cli/output/exit_codes.h"
#include "bruit/workbench/basics/say.h"
#include "bruit/workbench/engine/results.h"
#include "bruit/workbench/history/history_io.h"
#include "bruit/workbench/history/results_text.h"
#include "bruit/workbench/options/options.h"
#include "bruit/workbench/runs/recorded_history.h"
#include "bruit/workbench/verdict/model_remark.h"

namespace bruit::cli {
namespace {

std::string check_recorded_workload(const std::string& name) {
  const auto names = workbench::workload_list();
  if (std::find(names.begin(), names.end(), name) != names.end()) return {};
  return fmt::format("{} is not a workload whose histories can be judged; expected {}", name,
                     fmt::join(names, ", "));
}

struct CheckCommand {
  workbench::JudgeOptions options;
  std::string file;
  std::string availability;
  bool as_json = false;

  int run() {
    if (!availability.empty()) options.availability = parse_availability(availability);
    const workbench::Judgement judgement = [&] {
      try {
        return workbench::judge_history_file(file, options);
      } catch (const workbench::HistoryError& error) {
        throw CLI::ValidationError("HISTORY", error.what());
      }
    }();
    const auto& results = judgement.results;
    fmt::print("{}", as_json ? workbench::results_json(results) : workbench::results_edn(results));
    std::fflush(stdout);
    if (!judgement.words.empty()) workbench::say("{}", judgement.words);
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
  auto* command = app.add_subcommand("check", "Judge a recorded history, and say why it is wrong");
  const auto state = std::make_shared<CheckCommand>();
  command
      ->add_option(
          "-w,--workload", state->options.workload,
          fmt::format("What the history is of: {}", fmt::join(workbench::workload_list(), ", ")))
      ->check(check_recorded_workload, "")
      ->required();
  command->add_option("history", state->file, "history.edn, which may be compressed by gzip")
      ->type_name("HISTORY")
      ->required();
  command->add_option("--consistency-models", state->options.models,
                      "What transactions are held against, with commas between them. "
                      "Default: strict-serializable");
  command->add_flag("--complete", state->options.complete,
                    "Also tell the kinds of cycles that the original does not come upon");
  command->add_option("--availability", state->availability,
                      "Share of operations that must succeed: total, or a fraction from 0 to 1");
  command->add_flag("--json", state->as_json, "Print JSON instead of EDN");
  command->footer(
      "Reads histories of Maelstrom and Jepsen, and those of `bruit test`. Prints the part of "
      "results.edn that the history decides, and on stderr, in words, what is wrong. Exit codes: 0 "
      "valid, 1 invalid, 2 unknown, 254 bad arguments, or a history that cannot be read or is of "
      "another workload.");
  command->callback([state, &exit_code] { exit_code = state->run(); });
}

}  // namespace bruit::cli

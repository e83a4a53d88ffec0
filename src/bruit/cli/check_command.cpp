// bruit check: judges a recorded history, of Maelstrom, of Jepsen or our own.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <CLI/App.hpp>
#include <CLI/Error.hpp>
#include <cstdio>
#include <filesystem>
#include <memory>
#include <string>
#include <system_error>
#include <vector>

#include "bruit/basics/say.h"
#include "bruit/checkers/history/edn_fields.h"
#include "bruit/checkers/history/history_io.h"
#include "bruit/checkers/history/results_text.h"
#include "bruit/checkers/recorded_history.h"
#include "bruit/checkers/table.h"
#include "bruit/cli/commands.h"
#include "bruit/cli/flags/recording_flags.h"
#include "bruit/cli/output/exit_codes.h"
#include "bruit/cli/output/verdict_text.h"
#include "bruit/cli/stored/history_check.h"
#include "bruit/cli/stored/latest.h"
#include "bruit/report/diagnosis.h"
#include "bruit/terminal/screen.h"
#include "bruit/workbench/judge/results.h"
#include "bruit/workbench/record/verdict.h"

namespace bruit::cli {
namespace {

struct CheckCommand {
  CheckFlags flags;
  std::string file;
  std::string store = "store";
  bool as_json = false;

  // A name that is no file may be that of a run in the store.
  std::filesystem::path path() const {
    namespace fs = std::filesystem;
    std::error_code ignored;
    const fs::path stored = stored_path(store, file);
    return !fs::exists(file, ignored) && fs::is_directory(stored, ignored) ? stored
                                                                           : fs::path(file);
  }

  // The stored verdict may rest on other flags, or be unknown.
  static void note_stored_failure(const workbench::Judgement& judgement) {
    const std::string note =
        workbench::report::describe_disagreement(judgement.stored_results, judgement.results);
    if (!note.empty()) terminal::warn("note: {}\n", note);
  }

  // A run of bruit was judged under the flags of its test, and by more than its history.
  static void note_own_verdict(const workbench::Judgement& judgement) {
    const auto own = workbench::stored_verdict(judgement.stored_results);
    if (!own) return;
    const bool has_other_cause = own->validity() == workbench::Validity::invalid &&
                                 workbench::edn_is_true(judgement.results.at("workload", "valid?"));
    if (own->validity() == workbench::validity_of(judgement.results) && !has_other_cause) return;
    terminal::warn(
        "note: This check has only the history, and not the flags of the test. The run's own "
        "verdict is {}.\n",
        own->line());
    for (const std::string& reason : own->reasons()) terminal::warn("  {}\n", reason);
    workbench::say("{}", own->kinds_line());
  }

  int run() const {
    const workbench::Judgement judgement = [&] {
      try {
        return check_history_or_run(path(), flags);
      } catch (const workbench::HistoryError& error) {
        throw CLI::ValidationError("HISTORY", error.what());
      }
    }();
    const auto& results = judgement.results;
    fmt::print("{}", as_json ? workbench::results_json(results) : workbench::results_edn(results));
    std::fflush(stdout);
    if (workbench::validity_of(results) == workbench::Validity::valid) {
      print_verdict_text(stderr, exit_valid, "The history is valid.\n");
    }
    const bool is_invalid = workbench::validity_of(results) == workbench::Validity::invalid;
    if (is_invalid) {
      print_verdict_text(stderr, exit_invalid, judgement.words);
    } else {
      print_fitted(stderr, judgement.words);
    }
    for (const std::string& note : judgement.notes) terminal::warn("note: {}\n", note);
    note_own_verdict(judgement);
    const int status = exit_code_of(workbench::validity_of(results));
    if (status == exit_valid) note_stored_failure(judgement);
    return status;
  }
};

std::string describe_operations() {
  std::vector<std::string> clauses;
  for (const workbench::Checker& checker : workbench::all_checkers()) {
    clauses.push_back(fmt::format("{}: {}", checker.name, fmt::join(checker.operations, ", ")));
  }
  return fmt::format("The workloads have these operations. {}.\n", fmt::join(clauses, "; "));
}

}  // namespace

void add_check_command(CLI::App& app, int& exit_code) {
  auto* command =
      app.add_subcommand("check", "Check a recorded history, and explain what is wrong with it");
  const auto state = std::make_shared<CheckCommand>();
  add_check_flags(*command, state->flags);
  command
      ->add_option(
          "history", state->file,
          "Check this history (EDN, JSON, JSON Lines or history.txt, plain or gzip) or this run (a "
          "directory, or a name in the store such as `latest`)")
      ->type_name("HISTORY")
      ->required();
  command->add_flag("--json", state->as_json, "Print JSON instead of EDN");
  add_store_option(*command, state->store);
  command->footer(
      describe_operations() +
      "Reads histories of Maelstrom, Jepsen and `bruit test`. Prints the results on stdout and the "
      "explanation on stderr. Exit status: 0 valid, 1 invalid, 2 unknown, 254 bad arguments, or a "
      "history that cannot be read or belongs to another workload.");
  command->callback([state, &exit_code] { exit_code = state->run(); });
}

}  // namespace bruit::cli

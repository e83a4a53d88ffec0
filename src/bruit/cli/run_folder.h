// Which stored run an argument means.
#pragma once

#include <CLI/App.hpp>
#include <filesystem>
#include <string>
#include <vector>

#include "bruit/cli/history_check.h"
#include "bruit/workbench/history/edn.h"
#include "bruit/workbench/runs/recorded_history.h"

namespace bruit::cli {

struct RunArgument {
  std::string run = "latest";
  std::string store = "store";
  std::string trace;  // --trace FILE, instead of `run`
  CheckFlags check{};
  std::vector<const CLI::Option*> check_options{};  // the options that fill `check`

  // A folder, or a name below the store: "latest", "broadcast/20261121T044930.123Z"; or a file,
  // which is a history or a trace. Throws CLI::ValidationError if there is none of them.
  std::filesystem::path folder() const;
  // The name of a flag of `bruit check` that the command line has; empty if it has none.
  std::string given_check_flag() const;
};

// The argument `run`, --trace, --store and the flags of a check. `argument` outlives the parsing.
CLI::Option* add_run_argument(CLI::App& app, RunArgument& argument);

// How to check a stored run again.
struct RunCheck {
  std::filesystem::path history;
  workbench::JudgeOptions options;
  std::string note;  // names the consistency models and their source; empty without transactions
};

// Completes `options` with the workload, the models and the availability goal that the run in
// `directory` used. `results` are its stored results, or nil. Throws workbench::HistoryError if the
// directory has no history, or if the workload is neither recorded nor evident.
RunCheck plan_check(const std::filesystem::path& directory, const workbench::Edn& results,
                    workbench::JudgeOptions options);

}  // namespace bruit::cli

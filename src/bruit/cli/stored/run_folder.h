// Which stored run an argument means.
#pragma once

#include <CLI/App.hpp>
#include <filesystem>
#include <string>
#include <vector>

#include "bruit/cli/stored/history_check.h"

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

}  // namespace bruit::cli

// The flags with which `bruit test` and `bruit replay` stop a test and look inside.
#pragma once

#include <CLI/App.hpp>
#include <string>

#include "bruit/workbench/runs/moment.h"

namespace bruit::cli {

struct InspectRequest {
  std::string host{};  // empty without --inspect
  workbench::TestMoment moment{};
  std::string command{};  // empty for a shell
  bool heals = false;
  bool runs_gdb = false;
  std::string core_directory{};
  std::string process{};

  bool is_wanted() const { return !host.empty(); }
  bool needs_guest() const { return !runs_gdb && core_directory.empty(); }
};

// Returns the option --inspect. `request` outlives `command`.
CLI::Option* add_inspect_flags(CLI::App& command, InspectRequest& request);

}  // namespace bruit::cli

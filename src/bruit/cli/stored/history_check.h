// The check of a recorded history or run, as `check`, `explain` and `report` share it.
#pragma once

#include <CLI/App.hpp>
#include <filesystem>
#include <string>

#include "bruit/checkers/recorded_history.h"

namespace bruit::cli {

struct CheckFlags {
  workbench::JudgeOptions options;
  std::string availability;  // as typed; empty if the flag is absent
};

// Adds the flags that select the checker and its rules. `flags` outlives the parsing.
void add_check_flags(CLI::App& command, CheckFlags& flags);

// Checks a history file, or the history in the directory of a run. The run supplies the settings
// that no flag gives. Throws what workbench::judge_history_file throws.
workbench::Judgement check_history_or_run(const std::filesystem::path& path,
                                          const CheckFlags& flags);

}  // namespace bruit::cli

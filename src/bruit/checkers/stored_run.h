// The check of a history file or of the directory of a run.
#pragma once

#include <filesystem>

#include "bruit/checkers/recorded_history.h"

namespace bruit::workbench {

// A run supplies the settings that `options` leaves open. If it has stored a failure that
// the check cannot reproduce, the verdict is unknown and the results have a section :stored. Throws
// what judge_history_file() throws.
Judgement judge_history_or_run(const std::filesystem::path& path, JudgeOptions options);

}  // namespace bruit::workbench

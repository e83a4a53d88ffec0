// The input of `explain` and `report`: a run's record, and the check of its history.
#pragma once

#include <filesystem>

#include "bruit/cli/stored/run_folder.h"
#include "bruit/report/diagnosis.h"
#include "bruit/report/run_record.h"

namespace bruit::cli {

struct ExaminedRun {
  workbench::report::RunRecord record;
  workbench::Judgement diagnosis;

  bool was_checked() const { return !diagnosis.results.is_nil(); }
};

// Reads the trace, history or directory at `path`, which `argument` names. Checks the history as
// `bruit check` does, unless the run has bruit's own verdict and no flag asks for another check.
//
// A directory whose history cannot be checked has a note that says why. Throws
// CLI::ValidationError for a history file that cannot be checked, and what read_run() throws.
ExaminedRun examine_run(const std::filesystem::path& path, const RunArgument& argument,
                        const workbench::report::Bounds& bounds = {});

}  // namespace bruit::cli

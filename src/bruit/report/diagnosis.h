// Diagnosis: what a check of a run's history found, for the report to state and to draw.
#pragma once

#include <filesystem>
#include <string>

#include "bruit/checkers/history/edn.h"
#include "bruit/checkers/recorded_history.h"
#include "bruit/report/run_record.h"

namespace bruit::workbench::report {

// The pictures for a run of bruit, whose results have the reasons but not the operations around
// them. Checks the history again if the run failed and its checker has pictures; otherwise empty.
// Positions refer to the record's history.
Judgement diagnose(const RunRecord& record);

// The record of the run or history file at `path`, whose history in the file `history` was checked.
// Throws what read_run() throws.
RunRecord read_checked_run(const std::filesystem::path& path, const std::filesystem::path& history,
                           const Judgement& judgement, const Bounds& bounds = {});

// A sentence that states both verdicts if the stored results and those of the check differ in
// :valid?; otherwise empty.
std::string describe_disagreement(const Edn& stored, const Edn& checked);

// "INVALID, because of :workload": the verdict of results that have a :valid?, with the sections
// that are not valid.
std::string describe_validity(const Edn& results);

}  // namespace bruit::workbench::report

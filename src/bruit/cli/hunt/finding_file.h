// Reads the file of a finding, and compares a later run with the one that it has recorded.
#pragma once

#include <functional>
#include <span>
#include <string>

#include "bruit/search/findings/saved_finding.h"
#include "bruit/workbench/nodes/processes/child_process.h"
#include "bruit/workbench/runs/test_run.h"

namespace bruit::cli {

// Throws std::invalid_argument, which names the file.
workbench::SavedFinding read_finding(const std::string& path);

// It is false for a pipe, which could not be read a second time.
bool is_readable_finding(const std::string& path);

// One sentence on why a run has another trace than the finding. `program` is its hash.
std::string why_run_differs(const workbench::SavedFinding& finding, const std::string& program,
                            std::span<const std::string> changed_files = {});

// For `bruit test --schedule FILE`: a note that points to `bruit replay`. It is empty unless the
// file is a finding and the run is no longer that of the finding.
std::string describe_course_of_test(const std::string& schedule, const workbench::TestRun& run,
                                    const std::function<std::string()>& hash_of_subject,
                                    std::span<const std::string> subject);

}  // namespace bruit::cli

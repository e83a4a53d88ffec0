// The one run that `bruit hunt` or `bruit replay` keeps, with the commands that repeat it.
#pragma once

#include <filesystem>
#include <span>
#include <string>
#include <string_view>

#include "bruit/report/run_record.h"
#include "bruit/search/findings/saved_finding.h"
#include "bruit/search/test_jobs.h"

namespace bruit::cli {

inline constexpr std::string_view finding_file_name = "finding.txt";
// Why a crash just before an interrupt is no evidence.
inline constexpr std::string_view interrupt_doubt =
    "The signal that interrupted bruit may have ended the node too.";

struct KeptRun {
  std::filesystem::path run;
  std::string command;           // `bruit test`, which runs it again
  std::string replay_command{};  // `bruit replay`; empty unless it is a finding
  std::filesystem::path report{};
  std::string inspect_command{};  // as inspect_command_for() gives it
};

// Deletes all runs in `folder` but `run`, and writes the schedule of `test` and the report.
KeptRun keep_run(const std::filesystem::path& folder, const workbench::TestJobs& jobs,
                 const workbench::HuntCase& test, const std::filesystem::path& run);
// The same for a failure, whose finding it writes too. `subject` are the words that name the
// program on a command line.
KeptRun keep_finding(const std::filesystem::path& folder, const workbench::TestJobs& jobs,
                     const workbench::HuntCase& test, const std::filesystem::path& run,
                     const workbench::SavedFinding& finding, std::span<const std::string> subject);
// Deletes the runs that have followed keep_finding(), and leaves the files of the findings.
void discard_later_runs(const std::filesystem::path& folder, const std::filesystem::path& run);
// Deletes all runs in `folder`, and writes the schedule of `test`. Returns its `bruit test`
// command.
std::string keep_test(const std::filesystem::path& folder, const workbench::TestJobs& jobs,
                      const workbench::HuntCase& test);
// The lines that offer that command for a test without a verdict.
std::string describe_undecided_test(std::string_view command);

std::string replay_command_for(const std::string& file, std::span<const std::string> subject);
// For the finding in `folder`. It is empty unless the test runs programs in virtual time.
std::string inspect_command_for(const std::filesystem::path& folder,
                                const workbench::HuntCase& test,
                                const workbench::TestOutcome& outcome,
                                std::span<const std::string> subject);
// An absolute path, made relative if it is below the current directory.
std::string short_path(const std::filesystem::path& path);

// The faults, messages and operations that lead to the failure of `test`.
std::string describe_course(const workbench::report::RunRecord& record,
                            const workbench::HuntCase& test);
// Lines that name the explanation, the report and the inspection.
std::string describe_files(const KeptRun& kept);

}  // namespace bruit::cli

#include "bruit/cli/hunt/kept_run.h"

#include <fmt/format.h>

#include <algorithm>
#include <system_error>
#include <utility>
#include <vector>

#include "bruit/checkers/history/store.h"
#include "bruit/cli/output/command_line.h"
#include "bruit/report/outline.h"
#include "bruit/report/report.h"
#include "bruit/report/story.h"

namespace bruit::cli {
namespace {

namespace fs = std::filesystem;

// Others that failed on the way are larger, or fail less often. A late check needs the prepared
// files.
void keep_only(const fs::path& run, const fs::path& folder) {
  std::error_code ignored;
  for (const fs::directory_entry& entry : fs::directory_iterator(folder, ignored)) {
    const fs::path relative = run.lexically_relative(entry.path());
    if (relative == "." || entry.path().filename() == workbench::prepared_files_name) continue;
    if (relative.empty() || *relative.begin() == "..") {
      fs::remove_all(entry.path(), ignored);
    } else {
      keep_only(run, entry.path());
    }
  }
}

fs::path schedule_file_in(const fs::path& folder) { return folder / workbench::schedule_file_name; }

// Writes the schedule of `test`, and returns `words` as a command.
std::string store_schedule(const fs::path& folder, const workbench::HuntCase& test,
                           std::vector<std::string> words) {
  workbench::write_whole_file(schedule_file_in(folder), workbench::schedule_of(test));
  words.insert(words.begin(), "bruit");
  return shell_line(words);
}

KeptRun keep_with_command(const fs::path& folder, const workbench::HuntCase& test,
                          const fs::path& run, std::vector<std::string> words) {
  keep_only(run, folder);
  KeptRun kept{.run = run, .command = store_schedule(folder, test, std::move(words))};
  workbench::write_whole_file(run / workbench::report::replay_file_name, kept.command + "\n");
  return kept;
}

}  // namespace

std::string short_path(const fs::path& path) {
  std::error_code error;
  const fs::path relative = path.lexically_relative(fs::current_path(error));
  const bool is_below = !error && !relative.empty() && *relative.begin() != "..";
  return (is_below ? relative : path).string();
}

std::string replay_command_for(const std::string& file, std::span<const std::string> subject) {
  std::vector<std::string> words{"bruit", "replay", file.starts_with('-') ? "./" + file : file};
  words.append_range(subject);
  return shell_line(words);
}

// The host of the steps has the user's tools, and reaches every service.
std::string inspect_command_for(const fs::path& folder, const workbench::HuntCase& test,
                                const workbench::TestOutcome& outcome,
                                std::span<const std::string> subject) {
  if (test.time != workbench::HuntTime::virtual_time) return {};
  const std::vector<std::string> hosts = test.node_names();
  std::string host = hosts.front();
  for (const workbench::Verdict::Finding& finding : outcome.record.verdict.findings) {
    if (finding.severity != workbench::Severity::violation) continue;
    const std::string& named = finding.node.empty() && !finding.operations.empty()
                                   ? finding.operations.front().node
                                   : finding.node;
    if (std::ranges::contains(hosts, named)) host = named;
    break;
  }
  std::vector<std::string> words{"--inspect", host};
  if (!test.is_of_application()) words.emplace_back("--gdb");
  words.append_range(subject);
  return replay_command_for(short_path(folder / finding_file_name), words);
}

KeptRun keep_run(const fs::path& folder, const workbench::TestJobs& jobs,
                 const workbench::HuntCase& test, const fs::path& run) {
  KeptRun kept = keep_with_command(
      folder, test, run, jobs.command(test, schedule_file_in(folder), /*is_finding=*/false));
  kept.report = workbench::report::write_report(run);
  return kept;
}

KeptRun keep_finding(const fs::path& folder, const workbench::TestJobs& jobs,
                     const workbench::HuntCase& test, const fs::path& run,
                     const workbench::SavedFinding& finding, std::span<const std::string> subject) {
  const fs::path file = folder / finding_file_name;
  KeptRun kept =
      keep_with_command(folder, test, run, jobs.command(test, file, /*is_finding=*/true));
  workbench::write_whole_file(file, to_text(finding));
  kept.replay_command = replay_command_for(short_path(file), subject);
  workbench::write_whole_file(run / workbench::report::replay_finding_file_name,
                              kept.replay_command + "\n");
  kept.report = workbench::report::write_report(run);
  return kept;
}

void discard_later_runs(const fs::path& folder, const fs::path& run) {
  std::error_code ignored;
  const fs::path kept = folder / *run.lexically_relative(folder).begin();
  for (const fs::directory_entry& entry : fs::directory_iterator(folder, ignored)) {
    if (entry.is_directory(ignored) && entry.path() != kept) fs::remove_all(entry.path(), ignored);
  }
}

std::string keep_test(const fs::path& folder, const workbench::TestJobs& jobs,
                      const workbench::HuntCase& test) {
  const fs::path schedule = schedule_file_in(folder);
  keep_only(schedule, folder);
  return store_schedule(folder, test, jobs.command(test, schedule, /*is_finding=*/false));
}

std::string describe_undecided_test(std::string_view command) {
  return fmt::format("This command runs the first test without a verdict again:\n\n  {}\n\n",
                     command);
}

std::string describe_course(const workbench::report::RunRecord& record,
                            const workbench::HuntCase& test) {
  constexpr std::size_t story_lines = 60;
  std::string text;
  if (test.is_of_application()) return text;  // Its verdict has the faults and the logs.
  if (test.time_scale || test.has_sockets) {
    const auto time_scale = test.time_scale.value_or(workbench::Duration::zero());
    text = fmt::format("Outline of one failing run:\n\n{}\n",
                       workbench::report::outline_of(record, time_scale, story_lines));
  }
  return text + fmt::format("{}\n\n{}\n", workbench::report::title_of_story(record),
                            workbench::report::story_of(record, story_lines));
}

std::string describe_files(const KeptRun& kept) {
  return fmt::format("Explanation: {}\nReport: {}\n{}",
                     shell_line({"bruit", "explain", kept.run.string()}), kept.report.string(),
                     kept.inspect_command.empty() ? "" : "Inspect: " + kept.inspect_command + "\n");
}

}  // namespace bruit::cli

#include "bruit/cli/hunt/finding_file.h"

#include <fmt/format.h>

#include <filesystem>
#include <stdexcept>
#include <system_error>

#include "bruit/basics/excerpt.h"
#include "bruit/basics/input_file.h"
#include "bruit/basics/phrases.h"
#include "bruit/checkers/history/edn_fields.h"
#include "bruit/cli/hunt/kept_run.h"
#include "bruit/cli/output/build_name.h"

namespace bruit::cli {

workbench::SavedFinding read_finding(const std::string& path) {
  if (std::error_code ignored; std::filesystem::is_directory(path, ignored)) {
    const std::filesystem::path own = std::filesystem::path(path) / finding_file_name;
    throw std::invalid_argument(fmt::format(
        "{} is a directory. Name the findings in it, as in {}", path,
        (std::filesystem::exists(own, ignored) ? own : own.parent_path() / "*.txt").string()));
  }
  const std::string bytes = workbench::read_text(path, workbench::finding_limit);
  try {
    return workbench::parse_finding(bytes);
  } catch (const std::invalid_argument& error) {
    throw std::invalid_argument(fmt::format("{}: {}", path, error.what()));
  }
}

bool is_readable_finding(const std::string& path) {
  if (std::error_code ignored; !std::filesystem::is_regular_file(path, ignored)) return false;
  try {
    read_finding(path);
    return true;
  } catch (const std::invalid_argument&) {
    return false;
  }
}

std::string why_run_differs(const workbench::SavedFinding& finding, const std::string& program,
                            std::span<const std::string> changed_files) {
  if (!changed_files.empty()) {
    return workbench::fit_to_show(
        fmt::format("The application has changed in {}.", workbench::enumerate(changed_files)));
  }
  if (finding.test.is_of_application()) {
    return program != finding.program
               ? "The file of the application has changed."
               : "The programs of the application, the environment or the machine have changed.";
  }
  if (program != finding.program) return "The program or its arguments have changed.";
  if (finding.version != build_name()) {
    return fmt::format("The program file is unchanged, but the finding is from bruit {}.",
                       finding.version);
  }
  return "The program file is unchanged, so its other files, the environment or the machine "
         "differ, unless the finding was edited.";
}

std::string describe_course_of_test(const std::string& schedule, const workbench::TestRun& run,
                                    const std::function<std::string()>& hash_of_subject,
                                    std::span<const std::string> subject) {
  if (!is_readable_finding(schedule)) return {};
  const workbench::SavedFinding finding = read_finding(schedule);
  const bool has_failed = run.headline.validity == workbench::Validity::invalid;
  const bool is_same = finding.trace.empty()
                           ? has_failed
                           : finding.trace == workbench::edn_text(run.results.at("trace-hash"));
  if (is_same) return {};
  std::string text = "note: ";
  if (finding.trace.empty()) {
    text += "the runs of this finding differ from each other.";
  } else {
    text += "this run differs from that of the finding.";
    const std::string hash = hash_of_subject();
    // The flags of the test may have been edited too, so an unchanged program explains nothing.
    if (hash != finding.program) text += " " + why_run_differs(finding, hash);
  }
  if (!has_failed) text += " One run without the failure does not show that the bug is gone.";
  return fmt::format("{} This command searches for the bug again:\n  {}\n", text,
                     replay_command_for(schedule, subject));
}

}  // namespace bruit::cli

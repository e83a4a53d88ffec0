#include "bruit/cli/hunt/other_findings.h"

#include <fmt/format.h>

#include <boost/json/object.hpp>

#include "bruit/basics/phrases.h"
#include "bruit/checkers/history/store.h"
#include "bruit/cli/hunt/kept_run.h"
#include "bruit/cli/output/search/round_report.h"

namespace bruit::cli {

OtherFindings save_other_findings(const HuntSetup& setup, const workbench::HuntPlan& plan,
                                  const workbench::HuntResult& result,
                                  const std::filesystem::path& folder) {
  OtherFindings saved;
  if (result.find && setup.keeps_going()) {
    saved.text = fmt::format(
        "\nThe search had {}, of which {} failed. Failures with the same kind, command and message "
        "count as one.\n{}",
        workbench::count_of(result.progress.runs, "run"), result.progress.failed,
        plan.application ? describe_rounds(result.progress, plan) : std::string());
  }
  if (result.other_finds.empty()) return saved;
  saved.text += fmt::format("\nThe search also found {}, without shrinking:\n",
                            workbench::count_of(result.other_finds.size(), "other failure"));
  for (const workbench::HuntFind& find : result.other_finds) {
    const workbench::SavedFinding finding = setup.finding_of(find, plan, result.progress);
    const std::filesystem::path file =
        folder / fmt::format("finding-{}.txt", saved.json.size() + 2);
    saved.files.push_back(to_text(finding));
    workbench::write_whole_file(file, saved.files.back());
    saved.text += fmt::format("\n{}\n\n  {}\n", find.outcome.why,
                              replay_command_for(short_path(file), setup.subject_words()));
    saved.json.push_back(boost::json::object{
        {"finding", file.string()},
        {"violations", boost::json::array(finding.violations.begin(), finding.violations.end())},
        {"why", find.outcome.why},
        {"found_after", find.found_after}});
  }
  return saved;
}

}  // namespace bruit::cli

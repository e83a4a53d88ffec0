// bruit hunt: small tests of a program, many at once, until one breaks it; then the smallest one
// that does.
#include <fmt/format.h>

#include <CLI/App.hpp>
#include <boost/json/serialize.hpp>
#include <chrono>
#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "bruit/basics/say.h"
#include "bruit/cli/commands.h"
#include "bruit/cli/flags/recording_flags.h"
#include "bruit/cli/hunt/finding_replay.h"
#include "bruit/cli/hunt/hunt_conclusion.h"
#include "bruit/cli/hunt/hunt_folder.h"
#include "bruit/cli/hunt/hunt_merge.h"
#include "bruit/cli/hunt/hunt_setup.h"
#include "bruit/cli/hunt/hunt_shard.h"
#include "bruit/cli/hunt/kept_run.h"
#include "bruit/cli/hunt/other_findings.h"
#include "bruit/cli/output/exit_codes.h"
#include "bruit/cli/output/junit.h"
#include "bruit/cli/output/output_file.h"
#include "bruit/cli/output/search/hunt_report.h"
#include "bruit/cli/output/verdict_text.h"
#include "bruit/terminal/screen.h"

namespace bruit::cli {
namespace {

using workbench::HuntResult;

struct HuntCommand {
  explicit HuntCommand(CLI::App& command) : setup(command), shard(command) {}

  HuntSetup setup;
  HuntShard shard;
  std::string json_file;
  std::string junit_file;
  std::string store = "store";

  int run() {
    std::FILE* const out = check_outputs({{"--json", json_file}, {"--junit", junit_file}});
    setup.read_subject();
    if (const auto& older = setup.older_ignored_findings(); !older.empty()) {
      setup.ignore_too(learn_identities_to_ignore(older, {.subject = setup.subject(),
                                                          .subject_words = setup.subject_words(),
                                                          .jobs = 1,
                                                          .date = {},
                                                          .store = store}));
    }
    workbench::HuntPlan plan = setup.make_plan();
    shard.choose(setup, plan);
    const std::optional<std::string> obstacle = setup.choose_time(plan);
    HuntFolder folder(store, shard.is_wanted());
    const std::unique_ptr<workbench::TestJobs> running = setup.make_jobs(plan, folder.path());
    shard.begin(setup);
    terminal::warn("{}\n", setup.describe_bounds(plan));
    if (const auto& date = setup.date()) workbench::say("date {}\n", workbench::format_date(*date));
    setup.print_notes(plan, obstacle);
    const auto began = std::chrono::steady_clock::now();
    HuntResult result = setup.search(plan, *running);
    std::optional<workbench::SavedFinding> finding;
    if (result.find) finding = setup.finding_of(*result.find, plan, result.progress);
    const HuntConclusion conclusion{.result = result,
                                    .plan = plan,
                                    .jobs = *running,
                                    .folder = folder.path(),
                                    .given = setup.given(),
                                    .finding = finding ? &*finding : nullptr,
                                    .subject = setup.subject_words()};
    if (conclusion.keeps_run()) folder.keep();
    const std::chrono::duration<double> took = std::chrono::steady_clock::now() - began;
    OtherFindings others;
    const int code = conclusion.print(out, [&] {
      others = save_other_findings(setup, plan, result, folder.path());
      return others.text;
    });
    std::fflush(out);
    if (result.find) report_late_check(*result.find, *running, folder.path(), out);
    boost::json::object json = hunt_json(result, plan);
    json["other_findings"] = others.json;
    if (finding) json["finding"] = (folder.path() / finding_file_name).string();
    JunitCase test = junit_case_of(conclusion, took.count());
    test.why += others.text;
    std::vector<std::string> findings = others.files;
    if (finding) findings.insert(findings.begin(), to_text(*finding));
    shard.finish(code, code == exit_unknown ? test.why : "", json, std::move(findings),
                 result.progress.rounds.files);
    if (!json_file.empty()) write_text("--json", json_file, boost::json::serialize(json) + "\n");
    if (!junit_file.empty()) write_text("--junit", junit_file, junit_xml("bruit hunt", {&test, 1}));
    return code;
  }

 private:
  // The wait can take longer than the search, so it follows the finding.
  void report_late_check(workbench::HuntFind& find, workbench::TestJobs& running,
                         const std::filesystem::path& folder, std::FILE* out) const {
    setup.await_late_check(find, running);
    discard_later_runs(folder, find.outcome.folder);
    if (!find.late_check.empty()) print_fitted(out, find.late_check + "\n");
    std::fflush(out);
  }

  JunitCase junit_case_of(const HuntConclusion& hunt, double seconds) const {
    JunitCase test{
        .name = fmt::format("{} of {}", to_string(hunt.plan.workload), setup.subject_name()),
        .seconds = seconds,
        .outcome = JunitCase::Outcome::passed,
        .why = {},
        .output = hunt.summary()};
    if (const auto& find = hunt.result.find) {
      test.outcome = find->is_doubtful ? JunitCase::Outcome::unknown : JunitCase::Outcome::failed;
      test.why =
          fmt::format("{}\n{}{}{}{}\n{}", find->outcome.why, find->late_check,
                      find->late_check.empty() ? "" : "\n", describe_conditions(find->test),
                      replay_command_for(short_path(hunt.folder / finding_file_name), hunt.subject),
                      find->outcome.folder.string());
    } else if (hunt.result.is_inconclusive()) {
      test.outcome = JunitCase::Outcome::unknown;
      test.why = describe_doubt(hunt.result);
    }
    return test;
  }
};

}  // namespace

void add_hunt_command(CLI::App& app, int& exit_code, bool may_merge) {
  auto* command = app.add_subcommand(
      "hunt",
      "Search for a bug in an application, a server or a node, and shrink the test that fails");
  const auto state = std::make_shared<HuntCommand>(*command);
  command->add_option("--json", state->json_file, "Write the result as JSON (- for stdout)")
      ->type_name("FILE");
  command->add_option("--junit", state->junit_file, "Write a JUnit XML report (- for stdout)")
      ->type_name("FILE");
  add_store_option(*command, state->store);
  command->footer(
      "A failing test is kept in store/hunt/<time>/, with its finding.txt for `bruit replay`. See "
      "docs/workbench/hunt.md.\n"
      "Exit status: 0 nothing found, 1 failure found, 2 inconclusive or interrupted, 254 invalid "
      "arguments, 255 the tests could not be run.");
  CLI::App* const merge = add_hunt_merge_command(*command, exit_code);
  merge->disabled(!may_merge);
  command->callback([state, merge, &exit_code] {
    if (!merge->parsed()) exit_code = state->run();
  });
}

}  // namespace bruit::cli

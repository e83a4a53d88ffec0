// A failure on a terminal, and the sums and estimates of a search.
#include "bruit/cli/hunt/finding_layout.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <sstream>
#include <string>

#include "bruit/cli/hunt/search_pace.h"
#include "bruit/cli/output/search/round_report.h"
#include "bruit/cli/output/search/summary_report.h"

namespace bruit::cli::finding_layout_test {
namespace {

using testing::HasSubstr;
using testing::Not;
using workbench::Severity;
namespace kinds = workbench::finding_kinds;

workbench::HuntCase application_test() {
  workbench::HuntCase test;
  test.workload = workbench::Workload::application;
  return test;
}

// The first violation is one that the search ignores.
workbench::TestOutcome failed_check() {
  workbench::TestOutcome outcome;
  workbench::Verdict& verdict = outcome.record.verdict;
  verdict.findings = {{std::string(kinds::service_exit), Severity::violation, {"db exited."}},
                      {std::string(kinds::check_failed),
                       Severity::violation,
                       {"The check failed after db was killed.", "It wrote:\n    2 != 3"}},
                      {std::string(kinds::disk_event), Severity::note, {"A write was lost."}}};
  verdict.story = {.faults = {"db was killed at 1 s, for 100ms, and started again after that."},
                   .log = {{"1 s", "api", "no db"}}};
  outcome.failures = {key_of(verdict.findings[1])};
  outcome.why = describe_failure(outcome, application_test());
  outcome.log = describe_log(verdict.story.log);
  return outcome;
}

std::string laid_out(const workbench::TestOutcome& outcome, const terminal::Screen& screen) {
  return lay_out({.rows = evidence_of(outcome, application_test()),
                  .headline = std::string(headline_in(outcome.why)),
                  .next = {"Replay", "bruit replay store/hunt/finding.txt --app bruit.toml", true}},
                 screen);
}

TEST(FindingLayout, HasLabelsAndEndsWithTheHeadlineAndAnUnbrokenCommand) {
  EXPECT_EQ(laid_out(failed_check(), {.is_terminal = true, .columns = 52}), R"(
Failure  The check failed after db was killed.
Fault    db was killed at 1 s, for 100ms, and
         started again after that.
Log      The services logged this around the fault:
    1 s  api: no db
Check    It wrote:
    2 != 3
Disk     A write was lost.

The check failed after db was killed.
Replay   bruit replay store/hunt/finding.txt --app bruit.toml
)");
}

TEST(FindingLayout, EndsWithTheCommandThatInspectsTheFinding) {
  EXPECT_EQ(
      lay_out({.headline = "The check failed.",
               .next = {"Replay", "bruit replay f", true},
               .inspect_command = "bruit replay f --inspect db"},
              {.is_terminal = true, .columns = 20}),
      "\n\nThe check failed.\nReplay   bruit replay f\nInspect  bruit replay f --inspect db\n");
}

TEST(FindingLayout, HasEveryLineThatAPipeGets) {
  const workbench::TestOutcome outcome = failed_check();
  const std::string text = laid_out(outcome, {.is_terminal = true, .columns = 200});
  std::istringstream lines(outcome.why);
  for (std::string line; std::getline(lines, line);) {
    EXPECT_THAT(text, HasSubstr(line.substr(line.starts_with("The fault: ") ? 11 : 0)));
  }
}

TEST(SearchSummary, AddsUpToItsRuns) {
  workbench::SearchSummary summary{
      .runs = 40, .without_faults = 10, .with_faults = 7, .with_only_idle_faults = 21};
  summary.with_fault.at(static_cast<std::size_t>(workbench::FaultKind::pause)) = 7;
  EXPECT_EQ(describe_tests_by_fault(summary),
            "Tried: 10 without faults, 7 with pause, 21 whose faults met nothing, 2 rerun or "
            "unfinished.\n");
  summary.with_fault.at(static_cast<std::size_t>(workbench::FaultKind::kill)) = 3;
  EXPECT_THAT(describe_tests_by_fault(summary), HasSubstr("so the kinds cover 7 tests."));
}

TEST(PaceOfRound, FollowsTheBaselineRunAndBlamesOnlyALongLoad) {
  workbench::HuntProgress progress;
  progress.rounds.size = 110;
  progress.rounds.load_length = std::chrono::milliseconds(38);
  progress.runs = 1;
  EXPECT_EQ(describe_pace_of_round(progress, true, 0.2), " of 110, about 25 s left");
  EXPECT_EQ(describe_pace_of_round(progress, true, 0.8), " of 110, about 90 s left");
  EXPECT_EQ(describe_pace_of_round(progress, false, 6), " (a round has 110, about 11 min)");
  progress.runs = 10;
  EXPECT_EQ(describe_pace_of_round(progress, true, 24), " of 110, about 40 min left");
  progress.rounds.load_length = std::chrono::minutes(1);
  EXPECT_THAT(describe_pace_of_round(progress, true, 24), HasSubstr("shorter load"));
  EXPECT_THAT(describe_pace_of_round(progress, true, 0.6), Not(HasSubstr("shorter load")));
}

TEST(PaceOfRound, ExpectsTapesToSaveTimeUntilTheTestsShowTheirOwn) {
  SearchPace cold(2, /*has_tapes=*/false);
  SearchPace warm(2, /*has_tapes=*/true);
  cold.note(1, 10);
  warm.note(1, 10);
  EXPECT_DOUBLE_EQ(cold.seconds_per_test(), 5);
  EXPECT_LT(warm.seconds_per_test(), 2.5);
  warm.note(2, 30);
  EXPECT_LT(warm.seconds_per_test(), 3.5) << "one long test must not decide the estimate";
  warm.note(201, 10 + 200 * 8);
  EXPECT_NEAR(warm.seconds_per_test(), 8, 0.5);
}

}  // namespace
}  // namespace bruit::cli::finding_layout_test

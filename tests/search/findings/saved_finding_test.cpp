// The text of a finding: what it keeps, and what it refuses.
#include "bruit/search/findings/saved_finding.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <stdexcept>
#include <string>
#include <string_view>

#include "bruit/search/draw_case.h"
#include "bruit/search/findings/case_flags.h"
#include "bruit/search/subjects/cluster_subject.h"
#include "bruit/workbench/faults/scenario_text.h"

namespace bruit::workbench::saved_finding_test {
namespace {

using testing::HasSubstr;
using testing::StartsWith;

// A file of format 1, which every later release must read.
constexpr std::string_view format_1 = R"(# finding: 1
# bruit: 0.7.0+1a2b3c4d5e6f
# violation: not-linearizable
# verdict: The key is not linearizable.
# subject: server
# program: 9b1a7fae6e2c091d
# test: -w lin-kv --node-count 3 --concurrency 6 --time-limit 9 --seed 674410 --warm-up 4.754s --network ideal --virtual-time --require-proof --fail-on empty-read
# trace: abf7d4b02e515358
# hunt: --workload lin-kv --kinds cut,power-cut --strict
# hunt-seed: 1
# found-after: 3
# time-scale: 3.169s
# original: -w lin-kv --node-count 3 --concurrency 72 --time-limit 100 --seed 674409 --virtual-time
# original-fails: 7/20
# aim: reply
scenario 4
5.7s            stall n1 <-> n0,n2 4.073s
2.9s            client n0 write 0 27
#> scenario 4
#> 0s              cut n0 <-> n1,n2
#> 50s             power-cut n1
#> 2.9s            client n0 write 0 27
# end of finding
)";

std::string edited(std::string_view from, std::string_view to) {
  std::string text(format_1);
  return text.replace(text.find(from), from.size(), to);
}

// Its schedules then have the current version.
std::string written_again() {
  constexpr std::string_view original = "#> scenario 4";
  std::string text = edited("\nscenario 4", "\nscenario 10");
  return text.replace(text.find(original), original.size(), "#> scenario 10");
}

std::string error_in(const std::string& text) {
  try {
    static_cast<void>(parse_finding(text));
  } catch (const std::invalid_argument& error) {
    return error.what();
  }
  return "no error";
}

TEST(SavedFinding, ReadsFormat1AndWritesItAgain) {
  const SavedFinding finding = parse_finding(format_1);
  EXPECT_EQ(finding.subject, SavedFinding::Subject::server);
  EXPECT_EQ(finding.test.seed, 674410U);
  EXPECT_EQ(finding.test.time_scale, std::chrono::milliseconds(3169));
  EXPECT_EQ(finding.test.scenario.faults.size(), 1U);
  EXPECT_EQ(finding.original.scenario.faults.size(), 2U);
  ASSERT_EQ(finding.original.aims.size(), 1U);
  EXPECT_EQ(finding.original.aims.front().site.place, StrikePlace::reply);
  EXPECT_EQ(finding.original.aims.front().kind, FaultKind::power_cut);
  EXPECT_EQ(finding.original_fails, 7U);
  EXPECT_EQ(finding.search_line, 9U);
  EXPECT_EQ(to_text(finding), written_again());
}

TEST(SavedFinding, Format5HasTheIdentitiesOfItsFailures) {
  SavedFinding finding = parse_finding(format_1);
  finding.identities = {"0123456789abcdef", "fedcba9876543210"};
  EXPECT_THAT(to_text(finding), StartsWith("# finding: 5\n"));
  EXPECT_TRUE(parse_finding(to_text(finding)).knows_identities());
  finding.identity_format = 3;
  EXPECT_THAT(to_text(finding), StartsWith("# finding: 3\n"));
  EXPECT_FALSE(parse_finding(to_text(finding)).knows_identities());
  EXPECT_EQ(parse_finding(to_text(finding)).identities, finding.identities);
  EXPECT_THAT(error_in(edited("finding: 1", "finding: 3")), HasSubstr("no line \"# identity"));
}

TEST(SavedFinding, IsTheScheduleOfItsShrunkTest) {
  const SavedFinding finding = parse_finding(format_1);
  const std::vector<std::string> nodes = numbered_nodes(3);
  EXPECT_EQ(parse_scenario(format_1, {nodes, 6, std::chrono::seconds(9), Workload::lin_kv}),
            finding.test.scenario);
}

// A flag that flags_of() gains and the parser lacks would make every such finding unreadable.
TEST(SavedFinding, KeepsTheCommandAndTheScheduleOfEveryTestThatASearchDraws) {
  for (const std::string& name : workload_list()) {
    HuntPlan plan{.workload = *parse_workload(name), .faults = hunted_kinds_of_nodes(), .seed = 5};
    plan.virtual_time = plan.has_directories = true;
    plan.time_scale = {.start = std::chrono::milliseconds(1234),
                       .unit = std::chrono::milliseconds(1234),
                       .serving_nodes = {{3, 2}, {5, 5}},
                       .do_all_nodes_read = true};
    for (std::uint64_t number = 0; number < 60; ++number) {
      SavedFinding finding = parse_finding(format_1);
      finding.test = draw_case(plan, number);
      finding.original =
          make_subject(plan)->has_pilots() ? draw_cluster_pilot(plan, number) : finding.test;
      const SavedFinding read = parse_finding(to_text(finding));
      ASSERT_EQ(flags_of(read.test), flags_of(finding.test));
      ASSERT_EQ(read.test.time, finding.test.time);
      ASSERT_EQ(schedule_of(read.test), schedule_of(finding.test));
      ASSERT_EQ(flags_of(read.original), flags_of(finding.original));
      ASSERT_EQ(schedule_of(read.original), schedule_of(finding.original));
    }
  }
}

TEST(SavedFinding, SurvivesEditorsAndNotes) {
  std::string windows = "\xEF\xBB\xBF";
  for (const char c : format_1) {
    windows += c == '\n' ? " \r\n\r\n  " : std::string(1, c);
  }
  for (const std::string& text :
       {windows, "# Found on Monday: see the ticket\n# -----\n" + std::string(format_1),
        edited("# test: -w lin-kv --node-count 3", "#Test:\t--workload lin-kv  --node-count=3"),
        std::string(format_1.substr(0, format_1.size() - 1))}) {
    EXPECT_EQ(to_text(parse_finding(text)), written_again()) << text;
  }
}

TEST(SavedFinding, RefusesEveryFlagThatCouldRunOrWriteSomething) {
  for (const std::string flag : {"--server x", "--server=x", "--bin x", "--store x", "--json x",
                                 "--schedule x", "-- x", "x"}) {
    EXPECT_THAT(error_in(edited("--strict", flag)), StartsWith("line 9: hunt: a finding cannot"));
    EXPECT_THAT(error_in(edited("--require-proof", flag)), StartsWith("line 7: test: a finding"));
  }
  EXPECT_THAT(error_in(edited("cut,power-cut", "--bin")), HasSubstr("--kinds has no value"));
}

TEST(SavedFinding, NamesTheLineOfAnError) {
  EXPECT_THAT(error_in(edited("finding: 1", "finding: 6")),
              testing::AllOf(StartsWith("line 1: "), HasSubstr("newer release")));
  EXPECT_THAT(error_in(edited("count 3", "count 4")), StartsWith("line 7: test: --concurrency"));
  EXPECT_THAT(error_in(edited("7/20", "21/20")), StartsWith("line 14: original-fails"));
  EXPECT_THAT(error_in(edited("stall n1", "stall n7")), StartsWith("line 17: "));
  EXPECT_THAT(error_in(edited("power-cut n1", "power-cut")), StartsWith("line 21: "));
  EXPECT_THAT(error_in(edited("# trace", "# trail")), HasSubstr("no line \"# trace: ...\""));
  EXPECT_THAT(error_in(std::string(format_1) + std::string(format_1)), StartsWith("line 24: "));
  EXPECT_THAT(error_in(edited("# trace", "# \x1b[1mtrace")),
              StartsWith("line 8: the line has the"));
  EXPECT_THAT(error_in("scenario 1\n"), HasSubstr("plain schedule"));
}

// A mail program breaks a line at a blank, and an editor also repeats the sign of the comment.
TEST(SavedFinding, AWrappedOrTruncatedFileIsNeverReadAsAnotherTest) {
  const std::string verdict = "The key is not linearizable.";
  for (std::size_t at = 0; at + 1 < format_1.size(); ++at) {
    EXPECT_NE(error_in(std::string(format_1.substr(0, at))), "no error") << at;
    if (format_1[at] != ' ') continue;
    for (const char* line_break : {"\n", "\n# "}) {
      const std::string text = std::string(format_1).replace(at, 1, line_break);
      if (error_in(text) != "no error") continue;
      SavedFinding finding = parse_finding(text);
      finding.verdict = verdict;
      EXPECT_EQ(to_text(finding), written_again()) << text;
    }
  }
}

TEST(SavedFinding, TheVerdictNamesNothingOfTheMachine) {
  SavedFinding finding;
  finding.set_failure({},
                      {.why = "n0 died in \"/home/me/node.py\"\v\xE2\x80\xA8now. Key: 7\nTOKEN=1",
                       .failures = {{"no loss"}},
                       .record = {.repeatability = {.trace_hash = "abf7d4b02e515358"}}});
  EXPECT_EQ(finding.verdict, "n0 died in <path>");
  EXPECT_THAT(finding.violations, testing::ElementsAre("no-loss"));
  EXPECT_EQ(finding.trace, "");  // The run was not repeatable.
}

TEST(SavedFinding, TheVerdictKeepsTheTargetOfARequest) {
  SavedFinding finding;
  finding.set_failure(
      {}, {.why = R"(/home/me/check failed when "PUT /high" was late)", .failures = {{"loss"}}});
  EXPECT_EQ(finding.verdict, R"(<path> failed when "PUT /high" was late)");
}

}  // namespace
}  // namespace bruit::workbench::saved_finding_test

// What a search makes of the record of a test.
#include "bruit/search/classify.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace bruit::workbench::classify_test {
namespace {

using Kind = TestOutcome::Kind;

TestRecord record_with(std::vector<Verdict::Finding> findings) {
  return {.verdict = {.findings = std::move(findings)}};
}

TestOutcome outcome_of(TestRecord record, const SearchPolicy& policy = {}) {
  return classify(std::move(record), "run", {.workload = Workload::kafka}, policy);
}

Verdict::Finding violation(const char* kind) {
  return {.kind = kind, .severity = Severity::violation, .text = {kind}};
}

TEST(Classify, TakesAWrongHistoryForAFailure) {
  EXPECT_EQ(outcome_of(record_with({violation("G1a")})).kind, Kind::failed);
}

TEST(Classify, DoesNotBlameANodeWhenThereWasNothingToJudge) {
  const TestOutcome found = outcome_of(record_with(
      {{.kind = "empty-transaction-graph", .severity = Severity::doubt, .text = {"Too few."}}}));
  EXPECT_EQ(found.kind, Kind::undecided);
  EXPECT_EQ(found.why, "Too few.");
}

TEST(Classify, DoesNotBlameANodeThatWasAskedNothing) {
  Verdict::Finding crash = violation("node-failure");
  crash.ended_test = true;
  const TestOutcome found = outcome_of(record_with({crash}));
  EXPECT_EQ(found.kind, Kind::undecided);
  EXPECT_TRUE(found.never_began);
}

TEST(Classify, FindsWhatIsOnlyAWarningWithoutStrict) {
  const Verdict::Finding warning{
      .kind = "duplicate", .severity = Severity::warning, .text = {"n0 listed 3 twice"}};
  EXPECT_EQ(outcome_of(record_with({warning})).kind, Kind::passed);
  const TestOutcome strict = outcome_of(record_with({violation("duplicate"), warning}));
  EXPECT_EQ(strict.kind, Kind::failed);
  EXPECT_EQ(strict.why, "duplicate\nn0 listed 3 twice");
  EXPECT_THAT(strict.failures, testing::ElementsAre(FailureKey{"duplicate"}));
}

TEST(Classify, TellsFailuresApart) {
  const auto failures = [](std::vector<Verdict::Finding> findings) {
    return outcome_of(record_with(std::move(findings))).failures;
  };
  EXPECT_THAT(failures({violation("G1a"), violation("G-single"), violation("G2-item")}),
              testing::ElementsAre(FailureKey{"G1a"}, FailureKey{"cycle"}));
  EXPECT_THAT(failures({violation("lost-value"), violation("duplicate")}),
              testing::ElementsAre(FailureKey{"duplicate"}, FailureKey{"lost-value"}));
  EXPECT_THAT(failures({violation("empty-read")}),
              testing::ElementsAre(FailureKey{"not-linearizable"}));
  EXPECT_THAT(failures({violation("duplicate"),
                        {.kind = "empty-transaction-graph", .severity = Severity::doubt}}),
              testing::ElementsAre(FailureKey{"duplicate"}))
      << "that there was nothing to judge is none";
}

TEST(Classify, KeepsOnlyTheFilesOfATestThatShowsSomething) {
  EXPECT_EQ(outcome_of(record_with({violation("G1a")})).folder, "run");
  EXPECT_EQ(outcome_of(record_with({})).folder, "");
}

// The names of the two links differ only in a digit.
Kind kind_with_storms(const std::vector<std::uint32_t>& shards, double first_usual,
                      double second_usual) {
  TestRecord record;
  for (const std::uint32_t shard : shards) {
    Verdict::Finding& storm = record.verdict.findings.emplace_back(violation("storm"));
    storm.message = "to shard" + std::to_string(shard);
    storm.rate = {.to = shard, .highest = 500};
  }
  return outcome_of(record, {.usual_rates = {{.to = 1, .highest = first_usual},
                                             {.to = 2, .highest = second_usual}}})
      .kind;
}

TEST(Classify, ExcusesAStormOnlyIfItsOwnLinkIsBusyWithoutFaults) {
  EXPECT_EQ(kind_with_storms({1}, 1, 1), Kind::failed);
  EXPECT_EQ(kind_with_storms({1, 2}, 1, 400), Kind::failed);
  EXPECT_EQ(kind_with_storms({1, 2}, 400, 400), Kind::passed);
}

}  // namespace
}  // namespace bruit::workbench::classify_test

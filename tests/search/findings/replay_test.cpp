// The steps of a replay, and the rate that a search records for it, against programs that are
// functions of the test.
#include "bruit/search/findings/replay.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <deque>
#include <functional>
#include <utility>
#include <vector>

#include "bruit/search/aims/strike.h"
#include "bruit/search/other_seeds.h"
#include "bruit/search/subjects/cluster_subject.h"

namespace bruit::workbench::replay_test {
namespace {

using Kind = TestOutcome::Kind;
using Node = std::function<Kind(const HuntCase&)>;

class Machine final : public TestJobs {
 public:
  explicit Machine(Node node) : node_(std::move(node)) {}

  std::size_t width(HuntTime /*time*/) const override { return 3; }
  void start(const HuntCase& test, std::uint64_t ticket) override {
    started.push_back(test);
    TestRecord record;
    if (const Kind kind = node_(test); kind != Kind::passed) {
      const Severity severity = kind == Kind::failed ? Severity::violation : Severity::doubt;
      record.verdict.findings = {{.kind = "bug",
                                  .severity = severity,
                                  .text = {"why"},
                                  .ended_test = kind == Kind::failed}};
    }
    for (int reply = 1; reply <= replies; ++reply) {
      record.seen.clients.successes.push_back({.completed = std::chrono::milliseconds(reply)});
    }
    running_.push_back({ticket, std::move(record)});
  }
  std::optional<Done> wait(std::chrono::milliseconds /*timeout*/) override {
    Done done = std::move(running_.front());
    running_.pop_front();
    if (done.record.verdict.validity() == Validity::invalid) ++failures;
    return done;
  }
  void cancel() override { running_.clear(); }
  std::vector<std::string> command(const HuntCase& /*test*/,
                                   const std::filesystem::path& /*schedule*/,
                                   bool /*is_finding*/) const override {
    return {};
  }

  ReplayedTests replay(const SavedFinding& finding) {
    Trials trials(limits, *this, no_progress_);
    return replay_tests(finding, plan(), trials);
  }
  std::uint32_t measure() {
    limits.counts_other_seeds = true;
    Trials trials(limits, *this, no_progress_);
    return count_failing_seeds(trials, {.time = HuntTime::virtual_time}, {.failures = {{"bug"}}});
  }
  static HuntPlan plan() {
    return {.faults = {FaultKind::kill, FaultKind::power_cut}, .virtual_time = true};
  }

  HuntLimits limits{.search_is_over = {}, .stop = {}};
  int replies = 8;
  std::size_t failures = 0;  // that have ended
  std::vector<HuntCase> started;

 private:
  Node node_;
  std::deque<Done> running_;
  std::function<void(const HuntProgress&)> no_progress_;
};

// The shrunk test has one node and the seed 100, and the original has three and the seed 1000.
SavedFinding finding_with(std::uint32_t original_fails) {
  return {.test = {.seed = 100},
          .trace = "abf7d4b02e515358",
          .found_after = 7,
          .original = {.nodes = 3, .clients = 3, .seed = 1000},
          .original_fails = original_fails};
}

Node fails_with_seed(std::uint64_t seed) {
  return [seed](const HuntCase& test) { return test.seed == seed ? Kind::failed : Kind::passed; };
}

TEST(Replay, StopsAtTheFirstFailureOfItsSteps) {
  for (const auto& [seed, step, runs] :
       {std::tuple(100U, ReplayStep::own_test, 1U), std::tuple(120U, ReplayStep::other_seeds, 21U),
        std::tuple(1050U, ReplayStep::original, 71U)}) {
    const ReplayedTests tests = Machine(fails_with_seed(seed)).replay(finding_with(4));
    ASSERT_TRUE(tests.failure.has_value());
    EXPECT_EQ(tests.failure.value_or(ReplayedTests::Failure()).step, step);
    EXPECT_EQ(tests.summary.runs, runs);
  }
  EXPECT_FALSE(Machine(fails_with_seed(1051)).replay(finding_with(4)).failure);
}

TEST(Replay, RepeatsATestThatWasNotRepeatable) {
  SavedFinding finding = finding_with(20);
  finding.trace.clear();
  EXPECT_EQ(Machine(fails_with_seed(0)).replay(finding).own_test.runs, 10U);
}

TEST(Replay, NeedsALongSearchUnlessTheOriginalCouldHaveFailed) {
  const auto needed = [](std::uint32_t fails, std::uint64_t verdicts) {
    Machine machine([=](const HuntCase& test) {
      return test.seed > 1000 + verdicts ? Kind::undecided : Kind::passed;
    });
    return search_tests_needed(finding_with(fails), machine.replay(finding_with(fails)));
  };
  EXPECT_EQ(needed(20, 5), 0U);
  EXPECT_EQ(needed(20, 4), 140U);
  EXPECT_EQ(needed(0, 20), 140U);
}

SavedFinding aimed_finding() {
  SavedFinding finding = finding_with(0);
  const HuntPlan plan = Machine::plan();
  const auto subject = make_subject(plan);
  Random random(1, 1);
  const Aim aim{FaultKind::power_cut, {StrikePlace::reply, "n"}, young_changes};
  finding.original = strike(*subject, subject->survey(subject->draw_pilot(1), {}), aim,
                            {std::chrono::milliseconds(1), {0}}, random);
  return finding;
}

TEST(Replay, StrikesTheTargetOfAnAimedFindingAfterNewPilots) {
  const SavedFinding finding = aimed_finding();
  Machine machine([](const HuntCase&) { return Kind::passed; });
  const ReplayedTests tests = machine.replay(finding);
  EXPECT_EQ(tests.pilots.runs, 3U);
  EXPECT_EQ(tests.other_seeds.runs, 0U);
  EXPECT_EQ(std::ranges::count(machine.started, finding.original.aims, &HuntCase::aims), 20);
  for (const HuntCase& test : std::span(machine.started).subspan(1)) {
    EXPECT_EQ(test.nodes, finding.original.nodes);
    EXPECT_EQ(has_power_cut(test.scenario), has_power_cut(finding.original.scenario));
  }
  EXPECT_EQ(search_tests_needed(finding, tests), 0U);
}

TEST(Replay, ATargetThatIsGoneIsNoEvidence) {
  Machine machine([](const HuntCase&) { return Kind::passed; });
  machine.replies = 0;
  EXPECT_EQ(search_tests_needed(aimed_finding(), machine.replay(aimed_finding())), 140U);
}

// The fourth test crashes at the moment of an interrupt, or so many tests before it.
TEST(Findings, ACrashThatOnlyAnInterruptCanHaveCausedIsDoubtful) {
  for (const std::size_t further_tests : {0U, 30U}) {
    std::size_t started = 0;
    Machine machine([&](const HuntCase&) { return ++started < 4 ? Kind::passed : Kind::failed; });
    machine.limits.search_is_over = [] { return false; };
    machine.limits.stop = [&] { return machine.failures > further_tests; };
    const HuntResult result = hunt({.faults = {}}, machine.limits, machine);
    ASSERT_TRUE(result.find.has_value());
    EXPECT_EQ(result.find.value_or(HuntFind()).is_doubtful, further_tests == 0);
  }
}

Node fails_every(std::uint64_t period) {
  return [period](const HuntCase& test) {
    return test.seed % period == 0 ? Kind::failed : Kind::passed;
  };
}

TEST(OtherSeeds, TheCountStopsAtTheFifthFailureAndIsScaled) {
  Machine often(fails_every(2));
  EXPECT_EQ(often.measure(), 10U);
  EXPECT_EQ(Machine(fails_every(1)).measure(), 20U);
  EXPECT_EQ(Machine(fails_every(7)).measure(), 2U);
}

TEST(OtherSeeds, TakeAtMostAQuarterOfTheBudgetAndThenAreNotScaled) {
  Machine machine(fails_every(1));
  machine.limits.shrinking_tests_max = 8;
  EXPECT_EQ(machine.measure(), 2U);
  machine.limits.shrinking_tests_max.reset();
  machine.limits.shrinking_time = {};
  EXPECT_EQ(machine.measure(), 0U);
  EXPECT_EQ(machine.started.size(), 2U);
}

TEST(OtherSeeds, TheOriginalKeepsTheCheckOfRecoveryOnlyIfThatFailed) {
  FailedTest found{.test = {.recovery = std::chrono::seconds(3),
                            .expected_recovery = {{std::chrono::seconds(60), 3}}},
                   .outcome = {}};
  EXPECT_FALSE(original_of(found).expected_recovery);
  EXPECT_EQ(original_of(found).recovery, quiet_period);
  found.outcome.failures = {{"no-recovery"}};
  EXPECT_TRUE(original_of(found).expected_recovery);
}

}  // namespace
}  // namespace bruit::workbench::replay_test

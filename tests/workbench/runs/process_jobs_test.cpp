// What a hunt makes of a test's results. A script takes the place of `bruit test`.
#include "bruit/workbench/runs/process_jobs.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <signal.h>
#include <stdlib.h>

#include <fstream>
#include <stdexcept>
#include <string>

#include "bruit/platform/processes.h"

namespace bruit::workbench::process_jobs_test {
namespace {

namespace fs = std::filesystem;
using Kind = TestOutcome::Kind;

const HuntCase usual{.workload = Workload::kafka};

class ProcessJobsTest : public testing::Test {
 protected:
  ProcessJobsTest() {
    std::string name = (fs::temp_directory_path() / "bruit-jobs-XXXXXX").string();
    folder_ = ::mkdtemp(name.data());
  }
  ~ProcessJobsTest() override { fs::remove_all(folder_); }

  // Of a test that ends with 1 and leaves these results.
  TestOutcome outcome_of(const std::string& results, const HuntCase& test = usual) {
    fs::remove_all(folder_ / "jobs");
    ProcessJobs jobs(options(write_script(
        "mkdir \"$4/run\"\n: > \"$4/run/history.edn\"\nln -s run \"$4/latest\"\necho '" + results +
        "' > \"$4/run/results.edn\"\nexit 1")));
    return run(jobs, test);
  }
  static TestOutcome run(ProcessJobs& jobs, const HuntCase& test = usual) {
    jobs.start(test, 0);
    while (true) {
      if (auto done = jobs.wait(std::chrono::seconds(1))) return done->outcome;
    }
  }

  const fs::path& folder() const { return folder_; }
  fs::path write_script(const std::string& lines) const {
    const fs::path script = folder_ / "test";
    std::ofstream(script) << "#!/bin/sh\n" + lines + "\n";
    fs::permissions(script, fs::perms::owner_all);
    return script;
  }
  ProcessJobOptions options(const fs::path& script) const {
    return {.bruit = script,
            .flags = {},
            .program = "node",
            .arguments = {},
            .folder = folder_ / "jobs",
            .width = 1};
  }
  Kind outcome(const std::string& results, const HuntCase& test = usual) {
    return outcome_of(results, test).kind;
  }

 private:
  fs::path folder_;
};

TEST_F(ProcessJobsTest, TakeAWrongHistoryForAMistake) {
  EXPECT_EQ(outcome(R"({:stats {:count 3},
                        :workload {:valid? false, :anomaly-types (:G1a)}})"),
            Kind::failed);
}

TEST_F(ProcessJobsTest, DoNotBlameANodeWhenThereWasNothingToJudge) {
  EXPECT_EQ(outcome(R"({:stats {:count 3},
                        :workload {:valid? false,
                                   :anomaly-types (:empty-transaction-graph)}})"),
            Kind::undecided);
  EXPECT_EQ(outcome(R"({:stats {:count 3},
                        :workload {:valid? false,
                                   :bad-error-types (:empty-transaction-graph)}})"),
            Kind::undecided);
}

TEST_F(ProcessJobsTest, DoNotBlameAFrozenNodeForNotAnswering) {
  HuntCase test{.workload = Workload::echo};
  const std::string unanswered =
      R"({:stats {:count 2, :info-count 1}, :workload {:valid? false, :errors [[]]}})";
  EXPECT_EQ(outcome(unanswered, test), Kind::failed);
  test.scenario.faults = {{{}, Pause{0}}};
  EXPECT_EQ(outcome(unanswered, test), Kind::undecided);
  EXPECT_EQ(outcome(R"({:stats {:count 2, :info-count 1},
                        :workload {:valid? false, :errors [[], []]}})",
                    test),
            Kind::failed);
}

TEST_F(ProcessJobsTest, TellWhetherNodesCountOnTime) {
  const std::string failed = R"({:stats {:count 3}, :workload {:valid? false},)";
  EXPECT_TRUE(outcome_of(failed + R"(:waited-for-timers 1.5})").has_timers());
  EXPECT_FALSE(outcome_of(failed + R"(:waited-for-timers 0.04})").has_timers());
}

TEST_F(ProcessJobsTest, DoNotBlameANodeThatWasAskedNothing) {
  const TestOutcome found = outcome_of(R"({:stats {:count 0}, :early-end {:valid? false}})");
  EXPECT_EQ(found.kind, Kind::undecided);
  EXPECT_TRUE(found.never_began);
}

TEST_F(ProcessJobsTest, FindWhatIsOnlyAWarningWithoutStrict) {
  const std::string warned = R"({:stats {:count 3}, :workload {:valid? true},
      :verdict {:why ["With --strict a warning makes a test invalid."],
                :warnings ["n0 listed 3 twice"]},
      :warnings {:list [{:kind :duplicate}])";
  EXPECT_EQ(outcome(warned + "}}"), Kind::undecided);
  const TestOutcome strict = outcome_of(warned + R"(, :valid? false}})");
  EXPECT_EQ(strict.kind, Kind::failed);
  EXPECT_EQ(strict.why, "With --strict a warning makes a test invalid.\nn0 listed 3 twice");
  EXPECT_THAT(strict.mistakes, testing::ElementsAre("duplicate"));
}

TEST_F(ProcessJobsTest, TellMistakesApart) {
  const auto mistakes = [this](const std::string& rest) {
    return outcome_of(R"({:stats {:count 3}, )" + rest + "}").mistakes;
  };
  EXPECT_THAT(mistakes(R"(:workload {:valid? false, :anomaly-types (:G1a :G-single :G2-item)})"),
              testing::ElementsAre("G1a", "cycle"));
  EXPECT_THAT(mistakes(R"(:workload {:valid? false})"), testing::ElementsAre("wrong history"));
  EXPECT_THAT(mistakes(R"(:workload {:valid? false}, :early-end {:valid? false})"),
              testing::ElementsAre("early end"));
  const std::string strict = R"(, :warnings {:valid? false, :list [{:kind :duplicate}]})";
  EXPECT_THAT(mistakes(R"(:workload {:valid? false})" + strict),
              testing::ElementsAre("duplicate", "wrong history"));
  EXPECT_THAT(mistakes(R"(:workload {:valid? false,
                                     :anomaly-types (:empty-transaction-graph)})" +
                       strict),
              testing::ElementsAre("duplicate"))
      << "that there was nothing to judge is none";
}

TEST_F(ProcessJobsTest, TellWhichMessagesMetWhichFaults) {
  const MessageFates fates =
      outcome_of(R"({:valid? true, :message-types {"gossip" {:sent 24, :cut 2}}})").fates;
  ASSERT_TRUE(fates.contains("gossip"));
  EXPECT_EQ(fates.at("gossip").sent, 24U);
  EXPECT_EQ(fates.at("gossip").of(Fate::cut), 2U);
  EXPECT_EQ(fates.at("gossip").of(Fate::loss), 0U);
}

// A test that is killed has no time to end what its nodes have left to themselves.
TEST_F(ProcessJobsTest, LeaveNoProcessBehindWhenTheyAreCancelled) {
  const fs::path script = write_script("setsid sleep 4321 &\necho $! > \"$4/pid\"\nwait");
  ProcessJobs jobs(options(script));
  jobs.start(usual, 0);
  const fs::path file = folder() / "jobs/0/pid";
  pid_t sleeper = 0;
  while (!(std::ifstream(file) >> sleeper)) jobs.wait(std::chrono::milliseconds(10));
  ASSERT_EQ(::kill(sleeper, 0), 0);
  jobs.cancel();
  // Without adoption, it is the init process that reaps the sleeper.
  for (int i = 0; i < 2000 && !platform::can_adopt_orphans() && ::kill(sleeper, 0) == 0; ++i) {
    ::usleep(10'000);
  }
  EXPECT_NE(::kill(sleeper, 0), 0);
}

TEST_F(ProcessJobsTest, GoOnWhenATestCannotBeRunAnyMore) {
  const fs::path script = write_script(
      "[ \"$4\" = \"${4%/1}\" ] || { echo no memory >&2; exit 255; }\nmkdir \"$4/run\"\n"
      "ln -s run \"$4/latest\"\necho '{:valid? true}' > \"$4/run/results.edn\"");
  ProcessJobs jobs(options(script));
  EXPECT_EQ(run(jobs).kind, Kind::passed);
  const TestOutcome broken = run(jobs);
  EXPECT_EQ(broken.kind, Kind::undecided);
  EXPECT_EQ(broken.why, "it exited with status 255: no memory");
  ProcessJobs others(options(write_script("exit 255")));
  EXPECT_THROW(run(others), std::runtime_error) << "none has ever run";
}

}  // namespace
}  // namespace bruit::workbench::process_jobs_test

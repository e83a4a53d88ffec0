// What a hunt makes of a test's results. A script takes the place of `bruit run-test`.
#include "bruit/search/jobs/process_jobs.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <signal.h>
#include <stdlib.h>

#include <fstream>
#include <stdexcept>
#include <string>

#include "bruit/platform/processes.h"
#include "bruit/search/classify.h"
#include "bruit/workbench/record/record_file.h"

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

  static TestOutcome classify_done(const TestJobs::Done& done) { return classify(done.record, done.folder, usual, {}); }
  static TestOutcome run(ProcessJobs& jobs) {
    jobs.start(usual, 0);
    while (true) {
      if (auto done = jobs.wait(std::chrono::seconds(1))) return classify_done(*done);
    }
  }

  const fs::path& folder() const { return folder_; }
  // The lines find the request in $request, and its store in $store.
  fs::path write_script(const std::string& lines) const {
    const fs::path script = folder_ / "test";
    std::ofstream(script) << "#!/bin/sh\nread -r request\n"
                          << R"(store=$(printf %s "$request" | sed 's/.*"store":"//; s/".*//'))"
                          << "\n"
                          << lines << "\n";
    fs::permissions(script, fs::perms::owner_all);
    return script;
  }
  ProcessJobOptions options(const fs::path& script) const {
    return {.bruit = script, .settings = {.path = "node"}, .folder = folder_ / "jobs", .width = 1};
  }

 private:
  fs::path folder_;
};

std::string record_with(std::vector<Verdict::Finding> findings) {
  return to_complete_json(TestRecord{.verdict = {.findings = std::move(findings)}});
}

// A test that is killed has no time to end what its nodes have left to themselves.
TEST_F(ProcessJobsTest, LeaveNoProcessBehindWhenTheyAreCancelled) {
  const fs::path script = write_script("setsid sleep 4321 &\necho $! > \"$store/pid\"\nwait");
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

TEST_F(ProcessJobsTest, KeepATestThatTheyHaveInterrupted) {
  const std::string results = record_with(
      {{.kind = "interrupted", .severity = Severity::doubt, .text = {"Ended."}, .ended_test = true},
       {.kind = "runaway", .severity = Severity::doubt, .text = {"Beats multiply."}}});
  std::ofstream(folder() / "record.json") << results;
  ProcessJobOptions patient = options(write_script(
      "trap 'mkdir \"$store/run\"; cat \"$store/../../record.json\"; ln -s run \"$store/latest\"; "
      "exit 2' TERM\n: > \"$store/ready\"\nwhile :; do sleep 0.01; done"));
  patient.stops_slow_tests = false;
  ProcessJobs jobs(patient);
  jobs.start({.time = HuntTime::virtual_time}, 0);
  while (!fs::exists(folder() / "jobs/0/ready")) jobs.wait(std::chrono::milliseconds(10));
  jobs.interrupt();
  const TestOutcome outcome = classify_done(jobs.wait(std::chrono::minutes(1)).value());
  EXPECT_TRUE(outcome.is_runaway());
  EXPECT_EQ(outcome.why, "Beats multiply.");
  EXPECT_EQ(outcome.folder, fs::canonical(folder() / "jobs/0/run"));
}

TEST_F(ProcessJobsTest, GoOnWhenATestCannotBeRunAnyMore) {
  const fs::path script = write_script(
      "[ \"$store\" = \"${store%/1}\" ] || { echo no memory >&2; exit 255; }\nmkdir "
      "\"$store/run\"\n"
      "ln -s run \"$store/latest\"\necho '" +
      record_with({}) + "' | head -n 1");
  ProcessJobs jobs(options(script));
  EXPECT_EQ(run(jobs).kind, Kind::passed);
  const TestOutcome broken = run(jobs);
  EXPECT_EQ(broken.kind, Kind::undecided);
  EXPECT_EQ(broken.why, "it exited with status 255: no memory");
  fs::remove_all(folder() / "jobs");
  ProcessJobs others(options(write_script("exit 255")));
  EXPECT_THROW(run(others), std::runtime_error) << "none has ever run";
}

HuntCase with_long_schedule() {
  constexpr std::size_t beyond_a_pipe = 5000;
  return {.scenario = {.faults = {}, .operations = std::vector<TimedOperation>(beyond_a_pipe)}};
}

TEST_F(ProcessJobsTest, SendARequestThatExceedsThePipe) {
  ProcessJobs jobs(options(write_script(R"(printf %s "$request" > "$store/request"; exit 254)")));
  jobs.start(with_long_schedule(), 0);
  EXPECT_THROW(jobs.wait(std::chrono::minutes(1)), std::runtime_error);
  std::string line;
  std::getline(std::ifstream(folder() / "jobs/0/request"), line);
  EXPECT_EQ(parse_test_request(line).schedule, schedule_of(with_long_schedule()));
}

TEST_F(ProcessJobsTest, ReportTheErrorOfAChildThatHasNotReadItsRequest) {
  const fs::path script = write_script("");
  std::ofstream(script) << "#!/bin/sh\nexec <&-\nprintf %s '" << to_error_reply("no such node")
                        << "'\nsleep 0.1\nexit 254\n";
  ProcessJobs jobs(options(script));
  jobs.start(with_long_schedule(), 0);
  EXPECT_THAT([&] { jobs.wait(std::chrono::minutes(1)); },
              testing::ThrowsMessage<std::runtime_error>("a test could not be run: no such node"));
}

}  // namespace
}  // namespace bruit::workbench::process_jobs_test

// ProcessJobs: the tests of a hunt as processes of `bruit test`, so that a test that is found is
// run again by the very command that found it, and none disturbs another.
#pragma once

#include <cstdint>
#include <filesystem>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "bruit/workbench/hunt/test_jobs.h"
#include "bruit/workbench/nodes/processes/child_process.h"
#include "bruit/workbench/nodes/processes/descendants.h"
#include "bruit/workbench/nodes/processes/guardian.h"
#include "bruit/workbench/runs/job_pace.h"

namespace bruit::workbench {

struct ProcessJobOptions {
  std::filesystem::path bruit;         // the command itself
  std::vector<std::string> flags;      // of `bruit test`, for every test
  std::string program;                 // --bin, absolute
  std::vector<std::string> arguments;  // of the program
  std::filesystem::path folder;        // absolute; each test gets a folder in it
  std::size_t width = 1;               // most at once; fewer on a machine that is busy
  bool skips_waiting = false;          // `flags` say so
  bool has_sockets = false;            // likewise
};

class ProcessJobs final : public TestJobs {
 public:
  explicit ProcessJobs(ProcessJobOptions options);
  ~ProcessJobs() override;
  ProcessJobs(const ProcessJobs&) = delete;
  ProcessJobs& operator=(const ProcessJobs&) = delete;

  std::size_t width() const override;
  std::size_t undisturbed_width() const override;
  void start(const HuntCase& test, std::uint64_t ticket) override;
  std::optional<Done> wait(std::chrono::milliseconds timeout) override;
  // With all that their nodes have started.
  void cancel() override;
  std::vector<std::string> command(const HuntCase& test,
                                   const std::filesystem::path& schedule) const override;

 private:
  struct Job {
    ChildProcess process;
    std::filesystem::path folder;
    HuntCase test;
    JobPace::Clock::time_point began;
    JobPace::Clock::duration planned{};
    std::string said;  // on stderr
  };
  TestOutcome outcome_of(Job& job);
  static bool is_slower_than_real_time(const Job& job);
  bool is_job(pid_t process) const;
  void end_job(std::uint64_t ticket);

  ProcessJobOptions options_;
  AdoptOrphans adopt_orphans_;  // of tests that are killed
  Guardian guardian_;           // kills the tests if this process dies
  std::set<pid_t> not_ours_;    // children that this process had before
  JobPace pace_;
  std::map<std::uint64_t, Job> running_;  // by ticket
  std::uint64_t started_ = 0;
  JobPace::Clock::duration last_waited_{};  // the test that ended last, for time to pass
  bool is_virtual_ = false;                 // the test that was started last
  bool has_run_ = false;                    // some test, and left results
};

}  // namespace bruit::workbench

// ProcessJobs: the tests of a search as child processes, so that none disturbs another. Each gets a
// TestRequest, and returns its record.
#pragma once

#include <cstdint>
#include <filesystem>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "bruit/search/jobs/job_pace.h"
#include "bruit/search/jobs/program_settings.h"
#include "bruit/search/jobs/warm_starts.h"
#include "bruit/search/test_jobs.h"
#include "bruit/workbench/nodes/processes/child_process.h"
#include "bruit/workbench/nodes/processes/descendants.h"
#include "bruit/workbench/nodes/processes/guardian.h"

namespace bruit::workbench {

struct ProcessJobOptions {
  std::filesystem::path bruit{};  // runs in place of this build, if it is set
  ProgramSettings settings{};
  std::filesystem::path folder{};  // absolute; each test gets a directory in it
  std::size_t width = 1;           // the most tests at once; fewer run on a busy machine
  // A test in virtual time is stopped once it has taken longer than it would in real time.
  bool stops_slow_tests = true;
  bool has_warm_starts = false;
};

class ProcessJobs final : public TestJobs {
 public:
  explicit ProcessJobs(ProcessJobOptions options);
  ~ProcessJobs() override;
  ProcessJobs(const ProcessJobs&) = delete;
  ProcessJobs& operator=(const ProcessJobs&) = delete;

  std::size_t width(HuntTime time) const override;
  std::size_t undisturbed_width(HuntTime time) const override;
  void start(const HuntCase& test, std::uint64_t ticket) override;
  std::optional<Done> wait(std::chrono::milliseconds timeout) override;
  void discard(const std::filesystem::path& folder) override;
  void interrupt() override;
  // With all that their nodes have started.
  void cancel() override;
  std::vector<std::string> command(const HuntCase& test, const std::filesystem::path& schedule,
                                   bool is_finding) const override;

 private:
  struct Job {
    ChildProcess process;
    std::filesystem::path folder;
    HuntCase test;
    JobPace::Clock::time_point began;
    JobPace::Clock::duration planned{};
    std::string unsent{};  // the rest of its request
    std::string output{};  // on stdout
    std::string said{};    // on stderr
    bool is_output_open = true;
    std::optional<JobPace::Clock::time_point> found_slow{};
    bool was_stopped = false;
  };
  static void send_request(Job& job);
  void wait_for_pipes() const;
  Done read_reply(std::uint64_t ticket, Job& job);
  bool has_sockets(const HuntCase& test) const;
  bool is_slower_than_real_time(const Job& job) const;
  static void ask_to_stop(Job& job);
  // Stops the job if it is too slow. Returns whether it has not reacted to that.
  bool stop_if_slow(Job& job) const;
  Done finish(std::uint64_t ticket, Job& job);
  SearchCache cache_of(const HuntCase& test) const;
  bool is_job(pid_t process) const;
  void end_job(std::uint64_t ticket);

  ProcessJobOptions options_;
  AdoptOrphans adopt_orphans_;  // of tests that are killed
  Guardian guardian_;           // kills the tests if this process dies
  std::set<pid_t> not_ours_;    // children that this process had before
  JobPace pace_;
  WarmStarts warm_starts_;
  std::map<std::uint64_t, Job> running_;  // by ticket
  std::uint64_t started_ = 0;
  JobPace::Clock::duration last_waited_{};  // the test that ended last, for time to pass
  bool has_run_ = false;                    // some test, and left results
};

}  // namespace bruit::workbench

// Runs a test in virtual time up to a moment, and hands it to a user.
//
// Where a failure shows, and whether a run is that of a finding, is known only at the end of the
// run. A survey therefore runs the whole test first. The second run stops, and is compared with the
// survey up to that step.
#pragma once

#include <atomic>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "bruit/workbench/nodes/processes/host_inspector.h"
#include "bruit/workbench/runs/moment.h"
#include "bruit/workbench/runs/test_run.h"

namespace bruit::workbench {

// The references outlive the calls that get it.
struct InspectedTest {
  const TestOptions& options;
  const Program& program;
  std::filesystem::path folder;  // It exists, and the caller deletes it afterwards.
  std::function<void(const Progress&)> on_progress;
  const std::atomic<bool>& interrupted;
};

struct RunSurvey {
  TestRun run;
  Time load_began{};
  // The hash of the messages and packets after each number of steps, from zero to all.
  std::vector<std::uint64_t> hashes{};
  // The steps and the time that precede the first fault, apart from the faults of segments.
  std::optional<std::size_t> steps_before_fault{};
  Time time_of_fault{};
  std::optional<std::size_t> steps_before_last_crash{};
};

RunSurvey survey_test(const InspectedTest& test);
bool needs_survey(const TestMoment& moment);

struct StoppedRun {
  TestMoment::Kind kind{};  // which is never `failure`
  bool is_in_load = false;
  Duration time{};  // since the start of the load, or else of the run
  std::optional<bool> equals_survey{};
  std::vector<std::string> active_faults{};  // as a schedule has them
  std::filesystem::path logs{};
  HostInspector& hosts;
  // Ends the active faults of an application, and lets its services start.
  std::function<void()> heal{};
};

inline constexpr std::chrono::seconds healing_time(1);

// Calls `visit` at the moment, unless the test is interrupted. `survey` may be null unless the
// moment needs one. Throws std::invalid_argument if the moment never comes, and otherwise what
// run_test() or `visit` throws.
void run_until(const InspectedTest& test, const TestMoment& moment, const RunSurvey* survey,
               const std::function<void(StoppedRun&)>& visit);

}  // namespace bruit::workbench

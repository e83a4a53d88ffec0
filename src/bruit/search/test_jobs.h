// TestJobs: who runs the tests of a hunt, several at once.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "bruit/search/hunt_case.h"
#include "bruit/workbench/record/test_record.h"

namespace bruit::workbench {

// In the directory of a search, it has the schedule of the test that the search keeps.
inline constexpr std::string_view schedule_file_name = "schedule.txt";
// The directory beside it with what `prepare` has made. The jobs delete it when they end.
inline constexpr std::string_view prepared_files_name = "prepared";

class TestJobs {
 public:
  virtual ~TestJobs() = default;

  // How many tests with this kind of time can run at once. At least one.
  virtual std::size_t width(HuntTime time) const = 0;
  // Most at once, 1 to width(), if each is to run as it would alone on the machine.
  virtual std::size_t undisturbed_width(HuntTime time) const { return width(time); }
  // Fewer than width() tests with its kind of time are running.
  virtual void start(const HuntCase& test, std::uint64_t ticket) = 0;
  struct Done {
    std::uint64_t ticket = 0;
    TestRecord record;
    std::filesystem::path folder{};  // of its files; it may have none
  };
  // One that has ended; nothing if none does for `timeout`. Throws std::runtime_error with a
  // message for people if a test cannot be run at all.
  virtual std::optional<Done> wait(std::chrono::milliseconds timeout) = 0;
  // Deletes the files of a test, whose Done::folder this is.
  virtual void discard(const std::filesystem::path& /*folder*/) {}
  // The running tests in virtual time end soon, and wait() returns what they have shown so far.
  virtual void interrupt() {}
  // Those that are running end without an outcome.
  virtual void cancel() = 0;

  // The words after `bruit` with which a user runs a test again whose schedule is in this file. The
  // command reads a finding even if its schedule is empty, to compare the two runs.
  virtual std::vector<std::string> command(const HuntCase& test,
                                           const std::filesystem::path& schedule,
                                           bool is_finding) const = 0;
};

}  // namespace bruit::workbench

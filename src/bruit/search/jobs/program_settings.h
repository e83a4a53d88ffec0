// ProgramSettings: what all tests of a search in a program or an application have in common. With a
// HuntCase they give a request for a child process, and a command with which a user runs the same
// test.
#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "bruit/search/hunt_case.h"
#include "bruit/search/jobs/test_request.h"
#include "bruit/workbench/options/sandbox_request.h"

namespace bruit::workbench {

struct ProgramSettings {
  std::string path{};  // of the program, which is absolute, or of the application's file
  std::vector<std::string> arguments{};
  SandboxRequest sandbox{};
  std::string consistency_models{};  // empty for the default
  bool needs_total_availability = false;
  bool strict = false;
  bool complete = true;
  std::vector<std::string> fails_on{};         // in addition to the policy of each test
  bool skips_waiting = false;                  // in the tests with HuntTime::usual
  std::optional<std::uint64_t> event_limit{};  // instead of the default for the test's cluster
};

// The request lacks the cache, the store and the command line.
TestRequest request_for(const HuntCase& test, const ProgramSettings& settings);
// The words after `bruit`. They have no --schedule if `schedule` is empty.
std::vector<std::string> command_for(const HuntCase& test, const ProgramSettings& settings,
                                     const std::filesystem::path& schedule);

}  // namespace bruit::workbench

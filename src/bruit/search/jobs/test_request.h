// TestRequest: one test of a program or an application, as a search sends it to a child process.
//
// The child is `bruit run-test`. It reads the request as one line of JSON from stdin. The last line
// of its stdout is its complete record (record/record_file.h), or else an error. Both processes are
// the same build, so the lines have no version.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "bruit/workbench/options/application.h"
#include "bruit/workbench/options/test_options.h"

namespace bruit::workbench {

inline constexpr std::string_view test_request_command = "run-test";

struct TestRequest {
  // It has no scenario, no application and no table of latencies. The child adds the first two.
  TestOptions options{};
  std::string schedule{};  // as a file of --schedule has it; empty if the test has none
  // The path of the program, or of the application's file. The child reads that file itself, so the
  // request has none of the secrets to which the file refers.
  std::string path{};
  std::vector<std::string> arguments{};  // of the program
  ApplicationFlags application{};
  SearchCache cache{};
  std::string store{};
  std::string command_line{};  // with which a user can run the same test, for jepsen.log
};

std::string to_json(const TestRequest& request);
// Throws std::invalid_argument.
TestRequest parse_test_request(std::string_view line);

// The reply of a child that could not run its test.
std::string to_error_reply(const std::string& why);
// Returns nothing for any other line.
std::optional<std::string> parse_error_reply(std::string_view line);

}  // namespace bruit::workbench

// FailedTests: the failed tests that a test runner reports, each with its reason and its source.
//
// It knows the layouts of unittest, pytest, `go test` with testify, TAP, node:test, Jest, Vitest,
// Playwright, Mocha, JUnit 4, Surefire, Gradle, RSpec, Minitest and Rust. Only the wording of a
// verdict and the identity of a failure depend on it. The exit status alone decides whether a
// command has failed.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "bruit/workbench/nodes/applications/failing_source.h"
#include "bruit/workbench/record/application_records.h"

namespace bruit::workbench {

class FailedTests {
 public:
  static constexpr std::size_t reported_max = 20;

  // `is_error`: the line names an exception or an error. Returns whether it names a failed test.
  bool add_line(std::string_view line, bool is_error);

  // In the order of the output. Their texts are fit to be shown. The origin of the last one also
  // has all tests beyond `reported_max`, so that ignoring it hides none of those.
  std::vector<CommandFailure> failures() const;

 private:
  enum class Awaited : std::uint8_t {
    nothing,
    name,           // in the next line
    next_line,      // as the reason
    reason_of_tap,  // in the next line, whatever that looks like
    error,          // the next line that looks like one
    pytest_error    // the next line that begins with E
  };
  struct Test {
    std::string name{};      // empty if the line that tells of the failure has no known form
    std::string headline{};  // empty for pytest, whose reason stands alone
    std::string reason{};
    FailingSource source{};
    // Go prints a failure like any other entry of a test's log, and the test goes on.
    std::string last_log{};
    std::set<std::string> log_shapes{};  // of the entries between `reason` and `last_log`
    Awaited awaited = Awaited::error;
    bool has_failed = true;
    bool is_summarised = false;  // by node:test, which names a failed test twice
    bool is_group = false;       // It has failed, at least in part, because a test within it has.
  };

  bool begin_test(std::string_view text);
  bool begin_test_of_go(std::string_view text);
  bool begin_test_of_pytest(std::string_view text);
  bool begin_test_of_rust(std::string_view text);
  bool begin_nested_test(std::string_view text);
  bool begin_numbered_test(std::string_view text);
  // Makes the test the current one. One of the same name continues if `may_continue`.
  Test& begin(std::string_view name, std::string_view headline, Awaited awaited,
              bool may_continue = false);
  void add_log_of_go(std::string_view text);
  static void add_detail(Test& test, std::string_view text, bool is_error);

  std::vector<Test> tests_;
  std::optional<std::size_t> current_;         // in `tests_`
  std::string previous_;                       // the previous line, without its indentation
  std::string running_;                        // the test that `go test -v` has last announced
  std::size_t indentation_ = 0;                // of the present line
  std::map<std::size_t, std::string> groups_;  // open ones of TAP and node:test, by indentation
  bool is_in_node_summary_ = false;
  bool is_in_rust_list_ = false;
  bool is_in_pytest_report_ = false;
  bool is_in_numbered_list_ = false;
};

}  // namespace bruit::workbench

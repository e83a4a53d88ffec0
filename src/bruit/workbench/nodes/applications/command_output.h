// CommandOutput: what a verdict quotes of the output of one run of a command.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <string>
#include <string_view>
#include <vector>

#include "bruit/core/time.h"
#include "bruit/workbench/nodes/applications/failed_tests.h"
#include "bruit/workbench/nodes/applications/failing_source.h"

namespace bruit::workbench {

class CommandOutput {
 public:
  static constexpr std::size_t quoted_lines_max = 20;
  // Test runners print the reason a few lines below the name of the failed test.
  static constexpr std::size_t failure_lines_max = 10;
  static constexpr std::size_t short_lines_max = 8;

  // Of a step, whose first error is the one that matters.
  void add_line(std::string_view written);
  // Of a service, which survives most of its errors. Only its last words can name the fatal one.
  void add_service_line(std::string_view line, core::Time now);
  // As message(), for a service that has ended now. It is empty if its last words are too old.
  std::string last_words(core::Time now) const;

  // The first failed test with its reason, or else the first line that names a failure, or else the
  // last line. It is fit to be shown.
  std::string message() const;
  // Of message(), and of last_words() if that is not empty. The context of a step has the lines of
  // a Makefile that have failed. If neither a test nor any code is known, it has all last lines.
  FailureOrigin origin() const;
  // The failed tests after the first.
  std::vector<CommandFailure> further_failures() const;
  // As CommandRun::quote. If the message precedes the last lines, the quote begins with it.
  std::string quote() const;
  // As CommandRun::short_quote: the message and what follows it, or the error that follows a long
  // traceback, or else the last lines.
  std::string short_quote() const;

 private:
  void add(std::string_view line, int rank, bool replaces_equal);
  std::string context(bool is_unplaced) const;

  std::deque<std::string> last_lines_;
  std::deque<std::string> context_lines_;  // more of the last lines of a step
  std::uint64_t line_count_ = 0;
  std::vector<std::string> failure_lines_;  // the line that names a failure, and those after it
  int failure_rank_ = 0;                    // Only a line of a higher rank replaces them.
  std::uint64_t failure_number_ = 0;        // from 1
  bool is_in_traceback_ = false;
  bool is_of_service_ = false;
  FailedTests tests_;
  FailingSource source_;
  std::string fatal_source_;   // of a service: `source_` at the line that names its failure
  core::Time failure_time_{};  // These two concern a service.
  core::Time last_time_{};
};

}  // namespace bruit::workbench

// CommandOutput: what a verdict quotes of the output of one run of a command.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <string>
#include <string_view>
#include <vector>

#include "bruit/core/time.h"

namespace bruit::workbench {

class CommandOutput {
 public:
  static constexpr std::size_t quoted_lines_max = 20;
  // Test runners print the reason a few lines below the name of the failed test.
  static constexpr std::size_t failure_lines_max = 10;
  static constexpr std::size_t short_lines_max = 8;

  // Of a step, whose first error is the one that matters.
  void add_line(std::string_view line);
  // Of a service, which survives most of its errors. Only its last words can name the fatal one.
  void add_service_line(std::string_view line, core::Time now);
  // As message(), for a service that has ended now. It is empty if its last words are too old.
  std::string last_words(core::Time now) const;

  // The first line that names a failure, or else the last line. Test runners end with statistics,
  // so the last line alone would rarely tell two failures apart. A line that only names a failed
  // test gets its reason appended, because one test can fail in many ways. It is fit to be shown.
  std::string message() const;
  // As CommandRun::quote. If the message precedes the last lines, the quote begins with it.
  std::string quote() const;
  // As CommandRun::short_quote: the message and what follows it, or the error that follows a long
  // traceback, or else the last lines.
  std::string short_quote() const;

 private:
  enum class Reason : std::uint8_t { not_sought, sought, in_next_line };

  void add(std::string_view line, int rank, bool replaces_equal);
  void look_for_reason(std::string_view text, int rank);

  std::deque<std::string> last_lines_;
  std::uint64_t line_count_ = 0;
  std::vector<std::string> failure_lines_;  // the line that names a failure, and those after it
  int failure_rank_ = 0;                    // Only a line of a higher rank replaces them.
  std::uint64_t failure_number_ = 0;        // from 1
  bool is_in_traceback_ = false;
  Reason reason_state_ = Reason::not_sought;
  std::string reason_;         // as message() appends it
  std::string line_of_go_;     // `go test -v` prints the reason before the name.
  core::Time failure_time_{};  // These two concern a service.
  core::Time last_time_{};
};

}  // namespace bruit::workbench

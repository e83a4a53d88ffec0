// FailingSource: the lines of the user's own code that an error report quotes, without their
// numbers.
//
// It knows the tracebacks of Python and of pytest, the excerpts of Jest and of Bats, and the lines
// that Node.js prints above an uncaught error and below a failed assert(). The lines of libraries
// do not count, because one bug takes many paths through them.
#pragma once

#include <string>
#include <string_view>

namespace bruit::workbench {

class FailingSource {
 public:
  // With its indentation, and not blank.
  void add_line(std::string_view line);

  // From the outermost call to the innermost, each line with a line break. Of several tracebacks,
  // it has only the last, because a program survives the earlier ones.
  const std::string& text() const { return text_; }

 private:
  void take(std::string_view code);

  std::string text_;
  std::string previous_;
  std::string marked_;  // by pytest, which names the file only below the code
  bool awaits_code_ = false;
};

}  // namespace bruit::workbench

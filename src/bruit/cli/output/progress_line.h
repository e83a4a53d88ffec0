// ProgressLine: how far a test is, on a status line.
#pragma once

#include <string>
#include <string_view>

#include "bruit/cli/output/status_line.h"
#include "bruit/workbench/engine/engine.h"

namespace bruit::cli {

class ProgressLine {
 public:
  // `label` begins the line. What may soon be over shows nothing at once.
  explicit ProgressLine(std::string label, StatusLine::First first = StatusLine::First::at_once);

  void show(const workbench::Progress& progress);
  // The same for an application, whose steps have no fixed length.
  void show_step(const workbench::Progress& progress);
  // Prints whole lines that stay.
  void print_above(std::string_view lines) const { line_.print_above(lines); }

 private:
  std::string label_;
  StatusLine line_;
};

}  // namespace bruit::cli

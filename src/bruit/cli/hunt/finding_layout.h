// A failure as a terminal shows it: the evidence under labels, and at the end, where it does not
// scroll away, the headline and the next command.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "bruit/cli/hunt/kept_run.h"
#include "bruit/search/classify.h"
#include "bruit/terminal/screen.h"

namespace bruit::cli {

struct FindingLayout {
  struct Row {
    std::string_view label;
    std::string text;          // Without any, the row is omitted.
    bool is_verbatim = false;  // A command or a path is never wrapped, so that it can be copied.
  };

  std::string course{};  // whole lines that come first
  std::vector<Row> rows{};
  std::string remarks{};  // whole lines below the rows
  std::string headline{};
  terminal::Tone tone = terminal::Tone::bad;
  std::string doubt{};  // why the headline may be wrong
  Row next{};
  std::string inspect_command{};  // It may be empty.
};

// The first line of TestOutcome::why.
std::string_view headline_in(std::string_view why);

// All that `outcome.why` has after its headline. The sentences on a fault may refer to the
// headline, as "that packet" does. So it precedes them, unless it is the one that was `announced`
// above.
std::vector<FindingLayout::Row> evidence_of(const workbench::TestOutcome& outcome,
                                            const workbench::HuntCase& test,
                                            std::string_view announced = {});
std::vector<FindingLayout::Row> files_of(const KeptRun& kept);

std::string lay_out(const FindingLayout& finding, const terminal::Screen& screen);

}  // namespace bruit::cli

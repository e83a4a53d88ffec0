// The parts of Maelstrom's output that scripts search for (jepsen/core.clj, log-results).
#pragma once

#include <chrono>
#include <string>
#include <string_view>

#include "bruit/checkers/history/edn.h"
#include "bruit/checkers/validity.h"

namespace bruit::workbench {

// Returns the line with which Maelstrom ends a test, such as "Everything looks good! ...".
std::string_view closing_line(Validity validity);

// Returns the contents of jepsen.log: the command line (unless it is empty), the result map and the
// closing line.
std::string jepsen_log(std::string_view command_line, const Edn& results, Validity validity,
                       std::chrono::system_clock::time_point began,
                       std::chrono::system_clock::time_point ended);

}  // namespace bruit::workbench

// Conclusion: what a checker found in the history of one object.
#pragma once

#include <string>
#include <vector>

#include "bruit/workbench/history/edn.h"
#include "bruit/workbench/history/history.h"

namespace bruit::workbench::jepsen {

struct Conclusion {
  Edn map;                             // the results, with :valid?
  std::vector<std::string> reasons{};  // why the verdict is not valid
  std::vector<std::string> notes{};    // anomalies that the checker allows
};

// "process 3 (index 12)"
inline std::string who(const Op& op) {
  return "process " + std::to_string(op.process.id) + " (index " + std::to_string(op.index) + ")";
}

}  // namespace bruit::workbench::jepsen
